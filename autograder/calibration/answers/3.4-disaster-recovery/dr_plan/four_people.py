"""Four people who drill every month. The commander notifies customers herself."""

DR_PLAN = {
    "components": {
        "app": {"strategy": "warm_standby", "rto": "15 min"},
        "database": {"strategy": "warm_standby", "rto": "15 min", "rpo": "1 min", "backups": "30 min"},
        "payment": {"strategy": "warm_standby", "rto": "15 min", "rpo": "1 min", "backups": "30 min"},
        "sessions": {"strategy": "pilot_light", "rto": "45 min", "backups": "30 min"},
        "files": {"strategy": "pilot_light", "rto": "1 h", "rpo": "1 h", "backups": "30 min"},
        "notification": {"strategy": "pilot_light", "rto": "45 min", "rpo": "5 min", "backups": "30 min"},
        "analytics": {"strategy": "backup_restore", "rto": "12 h", "rpo": "1 day", "backups": "12 h"},
    },
    "region": {"capacity": "50%", "ttl": "1 min"},
    "runbook": [
        {"step": "detect"},
        {"step": "decide", "owner": "Ana", "after": ["detect"]},
        {"step": "scale_up", "owner": "Ben", "after": ["detect"]},
        {"step": "fence", "owner": "Dina", "after": ["decide"]},
        {"step": "promote", "owner": "Chen", "after": ["fence"]},
        {"step": "redirect", "owner": "Chen", "after": ["promote", "scale_up"]},
        {"step": "verify", "owner": "Ben", "after": ["redirect"]},
        {"step": "notify", "owner": "Ana", "after": ["decide"]},
    ],
    "testing": {"drills": "monthly", "restore_tests": "monthly"},
}
