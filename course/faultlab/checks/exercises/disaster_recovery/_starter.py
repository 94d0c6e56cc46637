"""The plan that the learner inherits. From revision 2, it counts as not attempted until it's changed."""

from typing import Any

REVISION_2_STARTER: dict[str, Any] = {
    "components": {
        "app": {"strategy": "pilot_light"},
        "database": {"strategy": "warm_standby", "backups": "1 day"},
        "payment": {"strategy": "backup_restore", "backups": "1 day"},
        "sessions": {"strategy": "warm_standby", "backups": "1 day"},
        "files": {"strategy": "backup_restore", "backups": "1 day"},
        "notification": {"strategy": "warm_standby", "backups": "1 day"},
        "analytics": {"strategy": "warm_standby", "backups": "5 min"},
    },
    "region": {"capacity": "10%", "ttl": "1 h"},
    "runbook": [
        {"step": "detect"},
        {"step": "decide", "owner": "Ana", "after": ["detect"]},
        {"step": "notify", "owner": "Ben", "after": ["decide"]},
        {"step": "scale_up", "owner": "Ben", "after": ["decide"]},
        {"step": "fence", "owner": "Ben", "after": ["decide"]},
        {"step": "promote", "owner": "Ana", "after": ["decide"]},
        {"step": "redirect", "owner": "Ben", "after": ["promote", "scale_up"]},
        {"step": "verify", "owner": "Ana", "after": ["redirect"]},
    ],
    "testing": {"drills": "1 year", "restore_tests": "1 year"},
}

# The inherited objectives. Some are sound, and others come from the best drill on a healthy link.
OBJECTIVES = {
    "app": {"rto": "10 min"},
    "database": {"rto": "10 min", "rpo": "6 s"},
    "payment": {"rto": "15 min", "rpo": "6 s"},
    "sessions": {"rto": "1 h"},
    "files": {"rto": "1 h", "rpo": "1 h"},
    "notification": {"rto": "4 h", "rpo": "1 h"},
    "analytics": {"rto": "4 h", "rpo": "1 day"},
}
STARTER = REVISION_2_STARTER | {
    "components": {name: entry | OBJECTIVES[name] for name, entry in REVISION_2_STARTER["components"].items()}
}
