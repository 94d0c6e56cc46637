"""Written in Russian, with a log archive also for the profiles."""

NAMES = ["transactions", "profiles", "documents", "audit_log"]
BACKUP_PLAN = {
    "backups": {
        "transactions": [
            {"kind": "standby", "location": "other_region"},
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "раз в сутки",
                "retention": "35 дней",
                "immutable": True,
            },
            {
                "kind": "full",
                "location": "other_zone",
                "interval": "1 неделя",
                "retention": "35 дней",
                "storage_class": "infrequent",
                "immutable": True,
            },
            {"kind": "log", "location": "other_region", "interval": "30 с", "retention": "35 дней", "immutable": True},
            {
                "kind": "full",
                "location": "other_region",
                "interval": "ежемесячно",
                "retention": "7 лет",
                "storage_class": "deep",
                "immutable": True,
            },
        ],
        "profiles": [
            {"kind": "log", "location": "other_region", "interval": "15 мин", "retention": "35 дней"},
            {"kind": "full", "location": "other_region", "interval": "24 ч", "retention": "16 дней", "immutable": True},
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "1 сут",
                "retention": "7 лет",
                "storage_class": "deep",
                "immutable": True,
            },
        ],
        "documents": [
            {
                "kind": "incremental",
                "location": "other_zone",
                "interval": "30 дней",
                "retention": "7 лет",
                "storage_class": "deep",
            },
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "1 ч",
                "retention": "90 дней",
                "storage_class": "instant",
                "immutable": True,
            },
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "3 ч",
                "retention": "90 дн",
                "storage_class": "instant",
            },
        ],
        "audit_log": [
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "6 ч",
                "retention": "7 лет",
                "storage_class": "deep",
                "immutable": True,
            },
            {
                "kind": "full",
                "location": "other_zone",
                "interval": "1 нед",
                "retention": "3 недели",
                "storage_class": "infrequent",
            },
            {"kind": "log", "location": "other_zone", "interval": "1 ч", "retention": "30 дней"},
        ],
    },
    "first_action": {
        "zone": "failover",
        "region": "failover",
        "deletion": "restore",
        "corruption": "restore",
        "ransomware": "restore",
    },
    "restore_tests": dict.fromkeys(NAMES, "1 неделя"),
    "alerts": {"transactions": "10 мин", "profiles": "1 час", "documents": "3 ч", "audit_log": "12 ч"},
}
SECOND_CHAIN = {"kind": "incremental", "location": "other_zone", "interval": "30 days", "retention": "7 years"}
for name in NAMES[1:]:
    BACKUP_PLAN["backups"][name].append(SECOND_CHAIN | {"storage_class": "deep"})
