"""Has an asynchronous remote standby and archives the log every five minutes."""

NAMES = ["transactions", "profiles", "documents", "audit_log"]
BACKUP_PLAN = {
    "backups": {
        "transactions": [
            {"kind": "standby", "location": "other_region"},
            {"kind": "full", "location": "other_region", "interval": "2 d", "retention": "21 days", "immutable": True},
            {"kind": "log", "location": "other_region", "interval": "5 min", "retention": "21 days", "immutable": True},
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "1 month",
                "retention": "7 years",
                "storage_class": "deep",
                "immutable": True,
            },
        ],
        "profiles": [
            {"kind": "full", "location": "other_region", "interval": "1 d", "retention": "16 days", "immutable": True},
            {"kind": "log", "location": "other_region", "interval": "3 h", "retention": "16 days"},
            {
                "kind": "full",
                "location": "other_region",
                "interval": "monthly",
                "retention": "7 years",
                "storage_class": "deep",
                "immutable": True,
            },
        ],
        "documents": [
            {
                "kind": "incremental",
                "location": "other_zone",
                "interval": "30 days",
                "retention": "7 years",
                "storage_class": "deep",
            },
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "2 h",
                "retention": "90 days",
                "storage_class": "instant",
                "immutable": True,
            },
            {
                "kind": "incremental",
                "location": "other_zone",
                "interval": "2 h",
                "retention": "30 days",
                "storage_class": "instant",
            },
        ],
        "audit_log": [
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "8 h",
                "retention": "7 years",
                "storage_class": "deep",
                "immutable": True,
            },
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "8 h",
                "retention": "7 years",
                "storage_class": "deep",
                "immutable": True,
            },
        ],
    },
    "first_action": {
        "zone": "failover",
        "region": "failover",
        "deletion": "restore",
        "corruption": "restore",
        "ransomware": "restore",
    },
    "restore_tests": dict.fromkeys(NAMES, "1 week"),
    "alerts": {"transactions": "30 min", "profiles": "12 h", "documents": "12 h", "audit_log": "1 day"},
}
SECOND_CHAIN = {"kind": "incremental", "location": "other_zone", "interval": "30 days", "retention": "7 years"}
for name in ("transactions", "documents"):
    BACKUP_PLAN["backups"][name].append(SECOND_CHAIN | {"storage_class": "deep"})
