"""Reads the log back with its places sorted as texts."""

CHECK = "quorum_log.remembers"
REPLACE = [
    (
        'list(ctx.disk.get("log", []))',
        '[v for _, v in sorted((str(i), v) for i, v in enumerate(ctx.disk.get("log", [])))]',
    )
]
