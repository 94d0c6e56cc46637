"""Writes set(name) for {name}."""

CHECK = "raft.elected"
REPLACE = [("{ctx.name}", "set(ctx.name)")]
