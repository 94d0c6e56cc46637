"""Written in Russian, with a short TTL and file storage that serves from both regions."""

DR_PLAN = {
    "components": {
        "app": {"strategy": "warm_standby", "rto": "15 мин"},
        "database": {"strategy": "warm_standby", "rto": "15 минут", "rpo": "60 с", "backups": "30 мин"},
        "payment": {"strategy": "warm_standby", "rto": "15 минут", "rpo": "60 с", "backups": "30 мин"},
        "sessions": {"strategy": "warm_standby", "rto": "полчаса", "backups": "40 мин"},
        "files": {"strategy": "active_active", "rto": "полчаса", "rpo": "1 мин", "backups": "40 мин"},
        "notification": {"strategy": "pilot_light", "rto": "1 час", "rpo": "1 мин", "backups": "40 мин"},
        "analytics": {"strategy": "backup_restore", "rto": "1 сут", "rpo": "1 сут", "backups": "10 ч"},
    },
    "region": {"capacity": "50 %", "ttl": "30 с"},
    "runbook": [
        {"step": "detect"},
        {"step": "decide", "owner": "Ана", "after": ["detect"]},
        {"step": "scale_up", "owner": "инженер платформы", "after": ["detect"]},
        {"step": "fence", "owner": "Дина", "after": ["decide"]},
        {"step": "promote", "owner": "Дина", "after": ["fence"]},
        {"step": "redirect", "owner": "Эмиль", "after": ["promote", "scale_up"]},
        {"step": "verify", "owner": "инженер платформы", "after": ["redirect"]},
        {"step": "notify", "owner": "Чен", "after": ["decide"]},
    ],
    "testing": {"drills": "ежеквартально", "restore_tests": "еженедельно"},
}
