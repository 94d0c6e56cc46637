"""Two people are enough. They fence only once west is ready, and spend the slack on capacity and frequent backups."""

DR_PLAN = {
    "components": {
        "app": {"strategy": "warm_standby", "rto": "15 min"},
        "database": {"strategy": "warm_standby", "rto": "15 min", "rpo": "1 min", "backups": "15 min"},
        "payment": {"strategy": "warm_standby", "rto": "15 min", "rpo": "1 min", "backups": "15 min"},
        "sessions": {"strategy": "pilot_light", "rto": "30 min", "backups": "30 min"},
        "files": {"strategy": "warm_standby", "rto": "20 min", "rpo": "5 min", "backups": "30 min"},
        "notification": {"strategy": "backup_restore", "rto": "2 h", "rpo": "1 h", "backups": "30 min"},
        "analytics": {"strategy": "pilot_light", "rto": "1 h", "rpo": "1 h", "backups": "12 h"},
    },
    "region": {"capacity": "52%", "ttl": "1 min"},
    "runbook": [
        {"step": "detect"},
        {"step": "decide", "owner": "Ana (incident commander)", "after": ["detect"]},
        {"step": "notify", "owner": "Ana (incident commander)", "after": ["decide"]},
        {"step": "scale_up", "owner": "Chen", "after": ["detect"]},
        {"step": "fence", "owner": "Chen", "after": ["decide", "scale_up"]},
        {"step": "promote", "owner": "Chen", "after": ["fence"]},
        {"step": "redirect", "owner": "Chen", "after": ["promote"]},
        {"step": "verify", "owner": "Chen", "after": ["redirect"]},
    ],
    "testing": {"drills": "quarterly", "restore_tests": "monthly"},
}
