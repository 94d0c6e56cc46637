"""Plans that earn full credit, for tests to vary."""

from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named

POOLS = {"web": 60, "mobile": 85, "cash": 15, "calls": 10, "payments": 120, "credit": 25, "reports": 85}
GUARD = {"timeout": "500 ms", "breaker": True, "fallback": "defer"}
BULKHEADS = {"pools": POOLS, "services": {"fraud": GUARD, "bureau": GUARD | {"timeout": "1 s"}}}
LEDGER = {"standby": True, "backup_interval": "1 day", "wal_archive": True}
STORES = {
    "accounts": LEDGER,
    "transactions": LEDGER,
    "sessions": {"backup_interval": "5 min"},
    "configuration": {"backup_interval": "30 min"},
    "analytics": {"backup_interval": "12 h"},
}
TAKEOVER = {"check_interval": "5 s", "failure_threshold": 6, "trigger": "automatic", "fence": True, "redirect": "proxy"}
REGION = TAKEOVER | {"check_interval": "10 s", "witness": True}
RECOVERY = {"server": TAKEOVER, "region": REGION, "sync_standby": "either", "reconcile": True}
CONSISTENCY = {
    "withdrawal": "primary",
    "credit limit": "primary",
    "displayed balance": "session",
    "profile": "session",
    "offers": "any",
    "statistics": "any",
}


def verdict_on(check, *answers):
    objects = {f"answer_{n}": answer for n, answer in enumerate(answers)}
    subject = Subject(LocalChannel(objects), answer_timeout_s=10.0)
    return judging.judge(judging.find(check), subject, list(map(named, objects)), shorten=False)
