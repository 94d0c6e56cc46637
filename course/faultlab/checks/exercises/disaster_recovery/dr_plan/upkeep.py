"""What it costs to keep a disaster recovery plan ready."""

from faultlab.models.dr_plan import Plan
from faultlab.quantities import MINUTE_S

DRILL_USD = 2400  # per drill
RESTORE_TEST_USD = 100  # per test
DNS_USD_AT_1_MIN = 300  # a month of DNS queries with a TTL of one minute
DAYS_PER_MONTH = 30


def upkeep_usd_month(plan: Plan) -> float:
    """Return the cost of DNS queries, drills, and restore tests. A TTL below a second is priced as one second."""
    dns_usd = DNS_USD_AT_1_MIN / max(plan.ttl_min, 1 / MINUTE_S)
    return dns_usd + DAYS_PER_MONTH * (DRILL_USD / plan.drill_d + RESTORE_TEST_USD / plan.restore_d)
