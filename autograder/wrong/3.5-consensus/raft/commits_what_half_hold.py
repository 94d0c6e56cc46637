"""Two of four are enough to commit, as with the wrong median."""

CHECK = "raft.replicated"
REPLACE = [("self.is_majority(ctx, holders)", "2 * holders > len(ctx.peers)")]
