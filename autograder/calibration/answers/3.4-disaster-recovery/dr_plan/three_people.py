"""Three people who drill every month. The lead notifies customers and then redirects them."""

DR_PLAN = {
    "components": {
        "app": {"strategy": "warm_standby", "rto": "15 min"},
        "database": {"strategy": "warm_standby", "rto": "14 min", "rpo": "1 min", "backups": "15 min"},
        "payment": {"strategy": "warm_standby", "rto": "14 min", "rpo": "1 min", "backups": "15 min"},
        "sessions": {"strategy": "pilot_light", "rto": "45 min", "backups": "1 h"},
        "files": {"strategy": "pilot_light", "rto": "1 h", "rpo": "1 h", "backups": "1 h"},
        "notification": {"strategy": "pilot_light", "rto": "45 min", "rpo": "5 min", "backups": "1 h"},
        "analytics": {"strategy": "backup_restore", "rto": "12 h", "rpo": "1 day", "backups": "1 day"},
    },
    "region": {"capacity": "50%", "ttl": "1 min"},
    "runbook": [
        {"step": "detect"},
        {"step": "decide", "owner": "lead", "after": ["detect"]},
        {"step": "scale_up", "owner": "ops", "after": ["detect"]},
        {"step": "fence", "owner": "dba", "after": ["decide"]},
        {"step": "promote", "owner": "dba", "after": ["fence"]},
        {"step": "redirect", "owner": "lead", "after": ["promote", "scale_up"]},
        {"step": "verify", "owner": "ops", "after": ["redirect"]},
        {"step": "notify", "owner": "lead", "after": ["decide"]},
    ],
    "testing": {"drills": "monthly", "restore_tests": "2 weeks"},
}
