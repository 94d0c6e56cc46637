"""The good response that a debrief compares the learner with: a runbook that sees only what the learner sees.

It gets the graphs, the change log, and the settings, and never the incident.
"""

from faultlab.models.oncall.actions import parse_command
from faultlab.models.oncall.drill import Drill
from faultlab.models.oncall.runbook import Runbook
from faultlab.models.oncall.scenario import Scenario
from faultlab.models.oncall.system import DRILL_S

# A person needs time to read the graphs, and to see what an action did.
DIAGNOSIS_S = 180
RECHECK_S = 30


def good_response(scenario: Scenario) -> Drill:
    drill = Drill(scenario)
    runbook = Runbook(drill.telemetry, drill.bank.controls)
    drill.advance_to(DIAGNOSIS_S)
    while drill.elapsed_s < DRILL_S:
        wait_s = RECHECK_S
        if command := runbook.next_command():
            action = parse_command(command, drill.elapsed_s)
            drill.act(action)
            wait_s += drill.bank.controls.delay_s(action)
        drill.advance_to(drill.elapsed_s + wait_s)
    return drill
