"""A kind of runbook step that `dr_plan` treats leniently."""

from faultlab.models.failover import Step


class HarmlessStep(Step):
    """A step that changes nothing for clients, so starting it too early doesn't delay the failover."""
