"""Written in Russian, with a short TTL and file storage that serves from both regions."""

DR_PLAN = {
    "components": {
        "app": {"strategy": "warm_standby", "rto": "15 мин"},
        "database": {"strategy": "warm_standby", "rto": "15 минут", "rpo": "60 с", "backups": "30 мин"},
        "payment": {"strategy": "warm_standby", "rto": "15 минут", "rpo": "60 с", "backups": "30 мин"},
        "sessions": {"strategy": "warm_standby", "rto": "полчаса", "backups": "1 ч"},
        "files": {"strategy": "active_active", "rto": "полчаса", "rpo": "1 мин", "backups": "1 ч"},
        "notification": {"strategy": "pilot_light", "rto": "1 час", "rpo": "1 мин", "backups": "1 ч"},
        "analytics": {"strategy": "backup_restore", "rto": "1 сут", "rpo": "1 сут", "backups": "6 ч"},
    },
    "region": {"capacity": "50 %", "ttl": "30 с"},
    "runbook": [
        {"step": "detect"},
        {"step": "decide", "owner": "Вера", "after": ["detect"]},
        {"step": "scale_up", "owner": "Борис", "after": ["detect"]},
        {"step": "fence", "owner": "Анна", "after": ["decide"]},
        {"step": "promote", "owner": "Анна", "after": ["fence"]},
        {"step": "redirect", "owner": "Глеб", "after": ["promote", "scale_up"]},
        {"step": "verify", "owner": "Борис", "after": ["redirect"]},
        {"step": "notify", "owner": "Дарья", "after": ["decide"]},
    ],
    "testing": {"drills": "ежеквартально", "restore_tests": "еженедельно"},
}
