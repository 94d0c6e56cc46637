"""The plan that the learner inherits. It counts as not attempted until it's changed."""

from typing import Any

# Some of the objectives are sound, and others come from the best drill on a healthy link.
STARTER: dict[str, Any] = {
    "components": {
        "app": {"strategy": "pilot_light", "rto": "10 min"},
        "database": {"strategy": "warm_standby", "backups": "1 day", "rto": "10 min", "rpo": "6 s"},
        "payment": {"strategy": "backup_restore", "backups": "1 day", "rto": "15 min", "rpo": "6 s"},
        "sessions": {"strategy": "warm_standby", "backups": "1 day", "rto": "1 h"},
        "files": {"strategy": "backup_restore", "backups": "1 day", "rto": "1 h", "rpo": "1 h"},
        "notification": {"strategy": "warm_standby", "backups": "1 day", "rto": "4 h", "rpo": "1 h"},
        "analytics": {"strategy": "warm_standby", "backups": "5 min", "rto": "4 h", "rpo": "1 day"},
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
