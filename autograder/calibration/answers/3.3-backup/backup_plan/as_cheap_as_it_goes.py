"""Uses the cheapest storage class that's fast enough for each dataset."""

NAMES = ["transactions", "profiles", "documents", "audit_log"]
BACKUP_PLAN = {
    "backups": {
        "transactions": [
            {"kind": "standby", "location": "other_region"},
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "1 day",
                "retention": "7 years",
                "storage_class": "instant",
                "immutable": True,
            },
            {
                "kind": "incremental",
                "location": "other_zone",
                "interval": "1 day",
                "retention": "30 days",
                "storage_class": "instant",
            },
            {
                "kind": "log",
                "location": "other_region",
                "interval": "1 min",
                "retention": "30 days",
                "storage_class": "instant",
                "immutable": True,
            },
        ],
        "profiles": [
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "3 h",
                "retention": "7 years",
                "storage_class": "instant",
                "immutable": True,
            },
            {
                "kind": "incremental",
                "location": "other_zone",
                "interval": "1 day",
                "retention": "30 days",
                "storage_class": "instant",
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
                "interval": "3 h",
                "retention": "90 days",
                "storage_class": "instant",
                "immutable": True,
            },
            {
                "kind": "incremental",
                "location": "other_zone",
                "interval": "3 h",
                "retention": "90 days",
                "storage_class": "instant",
            },
        ],
        "audit_log": [
            {
                "kind": "incremental",
                "location": "other_region",
                "interval": "12 h",
                "retention": "7 years",
                "storage_class": "deep",
                "immutable": True,
            },
            {
                "kind": "incremental",
                "location": "other_zone",
                "interval": "12 h",
                "retention": "90 days",
                "storage_class": "instant",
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
    "alerts": {"transactions": "1 h", "profiles": "1.5 days", "documents": "12 h", "audit_log": "1 day"},
}
SECOND_CHAIN = {"kind": "incremental", "location": "other_zone", "interval": "30 days", "retention": "7 years"}
for name in NAMES:
    BACKUP_PLAN["backups"][name].append(SECOND_CHAIN | {"storage_class": "deep"})
