"""A long chain is taken for a broken one."""

CHECK = "restore.chain"
REPLACE = [("if link is None or", "if len(names) == 10 or link is None or")]
