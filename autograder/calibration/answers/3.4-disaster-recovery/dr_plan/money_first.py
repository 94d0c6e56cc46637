"""Uses warm standbys only where needed, and commits to the maximum RTOs and RPOs."""

DR_PLAN = {
    "components": {
        "app": {"way": "warm", "rto": "0:15:00"},
        "database": {"way": "warm", "rto": "15 min", "rpo": "60 s", "copies": "45 min"},
        "payment": {"way": "warm", "rto": "15 min", "rpo": "60 s", "copies": "45 min"},
        "sessions": {"way": "pilot", "rto": "1 h", "rpo": "1 h", "copies": "40 min"},
        "files": {"way": "pilot", "rto": "1 h", "rpo": "1 h", "copies": "40 min"},
        "notification": {"way": "backup", "rto": "4 h", "rpo": "1 h", "copies": "40 min"},
        "analytics": {"way": "backup", "rto": "1 day", "rpo": "1 day", "copies": "20 h"},
    },
    "region": {"ready": 0.5, "ttl": "60 s"},
    "runbook": [
        {"do": "notice"},
        {"do": "decide", "who": "Ana", "after": ["notice"]},
        {"do": "start", "who": "Ben", "after": ["notice"]},
        {"do": "fence", "who": "dba", "after": ["decide"]},
        {"do": "promote", "who": "dba", "after": ["fence"]},
        {"do": "redirect", "who": "Emil", "after": ["promote", "start"]},
        {"do": "check", "who": "Ben", "after": ["redirect"]},
        {"do": "tell", "who": "Chen", "after": ["decide"]},
    ],
    "practice": {"failover": "90 days", "restore": "1 month"},
}
