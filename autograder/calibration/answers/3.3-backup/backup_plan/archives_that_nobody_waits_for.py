"""The cold archives are fresher, but the team restores the backups that meet the RTO."""

NAMES = ["transactions", "profiles", "documents", "audit_log"]
AT_HAND = {
    "kind": "incremental",
    "location": "other_region",
    "interval": "3 h",
    "retention": "30 days",
    "storage_class": "instant",
    "immutable": True,
}
ARCHIVE = {**AT_HAND, "interval": "1 h", "retention": "7 years", "storage_class": "deep"}
LOG = {**AT_HAND, "kind": "log", "interval": "1 min"}
COPIES = {
    name: [AT_HAND, {**AT_HAND, "location": "other_zone"}, ARCHIVE, {**ARCHIVE, "location": "other_zone"}]
    for name in NAMES
}
COPIES["transactions"] += [{"kind": "standby", "location": "other_region"}, LOG]
COPIES["profiles"] += [{**LOG, "storage_class": "deep"}]
BACKUP_PLAN = {
    "backups": COPIES,
    "first_action": {
        "zone": "failover",
        "region": "failover",
        "deletion": "restore",
        "corruption": "restore",
        "ransomware": "restore",
    },
    "restore_tests": dict.fromkeys(NAMES, "1 week"),
    "alerts": dict.fromkeys(NAMES, "6 h"),
}
