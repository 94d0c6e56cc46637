"""A read puts its own node's name into the stamp."""

CHECK = "cap_register.cp_reads"
REPLACE = [("return stamp, value", "return (stamp[0], ctx.name), value")]
