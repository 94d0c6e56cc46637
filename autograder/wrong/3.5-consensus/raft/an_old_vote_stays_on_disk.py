"""Never saves that it has not voted."""

CHECK = "raft.vote_kept"
REPLACE = [("voted_for=self.voted_for,", 'voted_for=self.voted_for or ctx.disk.get("voted_for"),')]
