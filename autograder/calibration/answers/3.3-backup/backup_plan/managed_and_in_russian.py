"""Written in Russian, with backups and logs in both locations for the transactions."""


def entry(kind, location, interval, retention, storage_class):
    settings = {"interval": interval, "retention": retention, "storage_class": storage_class}
    is_immutable = location == "other_region" or storage_class == "deep"
    return {"kind": kind, "location": location, "immutable": is_immutable, **settings}


BACKUP_PLAN = {
    "backups": {
        "transactions": [
            {"kind": "standby", "location": "other_zone", "synchronous": True},
            {"kind": "standby", "location": "other_region"},
            entry("incremental", "other_zone", "раз в сутки", "12 дней", "standard"),
            entry("log", "other_zone", "30 с", "14 дней", "standard"),
            entry("full", "other_region", "1 сут", "35 дней", "instant"),
            entry("log", "other_region", "2 мин", "35 дней", "instant"),
            entry("full", "other_region", "ежемесячно", "7 лет", "deep"),
        ],
        "profiles": [
            entry("full", "other_region", "1 сут", "60 дней", "instant"),
            entry("log", "other_region", "1 ч", "60 дней", "instant"),
            entry("full", "other_region", "1 неделя", "8 лет", "deep"),
        ],
        "documents": [
            entry("incremental", "other_region", "3 ч", "45 дней", "instant"),
            entry("incremental", "other_zone", "6 ч", "45 дней", "instant"),
            entry("incremental", "other_region", "30 дней", "7 лет", "deep"),
            entry("incremental", "other_zone", "30 дней", "7 лет", "deep"),
        ],
        "audit_log": [
            entry("incremental", "other_region", "8 ч", "90 дней", "flexible"),
            entry("incremental", "other_zone", "1 сут", "90 дней", "instant"),
            entry("full", "other_region", "ежемесячно", "7 лет", "deep"),
        ],
    },
    "first_action": dict.fromkeys(("zone", "region"), "failover")
    | dict.fromkeys(("deletion", "corruption", "ransomware"), "restore"),
    "restore_tests": {
        "transactions": "1 неделя",
        "profiles": "2 недели",
        "documents": "1 месяц",
        "audit_log": "60 дней",
    },
    "alerts": {"transactions": "4,5 мин", "profiles": "2 ч", "documents": "225 мин", "audit_log": "12 ч"},
}
