"""The archives are fresher than the copies at hand. These meet the objectives, so people restore them."""

NAMES = ["transactions", "profiles", "documents", "journal"]
AT_HAND = {"kind": "changes", "place": "region", "every": "3 h", "keep": "30 days", "store": "instant", "locked": True}
ARCHIVE = {**AT_HAND, "every": "1 h", "keep": "7 years", "store": "deep"}
LOG = {**AT_HAND, "kind": "log", "every": "1 min"}
COPIES = {name: [AT_HAND, {**AT_HAND, "place": "zone"}, ARCHIVE] for name in NAMES}
COPIES["transactions"] += [{"kind": "standby", "place": "region"}, LOG]
COPIES["profiles"] += [{**LOG, "store": "deep"}]
BACKUP_PLAN = {
    "copies": COPIES,
    "first": {"zone": "switch", "region": "switch", "mistake": "restore", "damage": "restore", "ransom": "restore"},
    "practice": dict.fromkeys(NAMES, "1 month"),
    "alarm": dict.fromkeys(NAMES, "6 h"),
}
