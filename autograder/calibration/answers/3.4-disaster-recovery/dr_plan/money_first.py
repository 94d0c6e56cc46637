"""Uses warm standbys only where needed, and commits to the maximum RTOs and RPOs."""

DR_PLAN = {
    "components": {
        "app": {"way": "warm", "rto": "0:15:00"},
        "database": {"way": "warm", "rto": "15 min", "rpo": "60 s", "copies": "hourly"},
        "payment": {"way": "warm", "rto": "15 min", "rpo": "60 s", "copies": "hourly"},
        "sessions": {"way": "pilot", "rto": "1 h", "rpo": "1 h", "copies": "1 h"},
        "files": {"way": "pilot", "rto": "1 h", "rpo": "1 h", "copies": "1 h"},
        "notification": {"way": "backup", "rto": "4 h", "rpo": "1 h", "copies": "1 h"},
        "analytics": {"way": "backup", "rto": "1 day", "rpo": "1 day", "copies": "1 day"},
    },
    "region": {"ready": 0.5, "ttl": "60 s"},
    "runbook": [
        {"do": "notice"},
        {"do": "decide", "who": "lead", "after": ["notice"]},
        {"do": "start", "who": "ops", "after": ["notice"]},
        {"do": "fence", "who": "dba", "after": ["decide"]},
        {"do": "promote", "who": "dba", "after": ["fence"]},
        {"do": "redirect", "who": "net", "after": ["promote", "start"]},
        {"do": "check", "who": "ops", "after": ["redirect"]},
        {"do": "tell", "who": "press", "after": ["decide"]},
    ],
    "practice": {"failover": "90 days", "restore": "1 month"},
}
