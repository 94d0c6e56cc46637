"""The SRE starts the servers and redirects clients, and the slack in the budget buys capacity and pilot lights."""

DR_PLAN = {
    "components": {
        "app": {"strategy": "warm_standby", "rto": "15 min"},
        "database": {"strategy": "warm_standby", "rto": "15 min", "rpo": "1 min", "backups": "30 min"},
        "payment": {"strategy": "warm_standby", "rto": "15 min", "rpo": "1 min", "backups": "30 min"},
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
        {"step": "fence", "owner": "Emil", "after": ["decide"]},
        {"step": "promote", "owner": "Dina", "after": ["fence"]},
        {"step": "redirect", "owner": "Chen", "after": ["promote", "scale_up"]},
        {"step": "verify", "owner": "Emil", "after": ["redirect"]},
    ],
    "testing": {"drills": "quarterly", "restore_tests": "monthly"},
}
