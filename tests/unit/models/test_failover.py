"""A runbook in time: owners, the critical path, and how long all of it takes when estimates are only estimates."""

from itertools import pairwise

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from faultlab.models.failover import (
    IN_TURN,
    STRETCHED,
    TOGETHER,
    Step,
    critical_path,
    moved_share,
    runbook_graph,
    schedule,
    spread,
    total,
)
from tests.sampling import examples


@st.composite
def runbooks(draw):
    """Steps that come after earlier ones, done by two people and machines."""
    steps = []
    for n in range(draw(st.integers(1, 8))):
        after = draw(st.sets(st.integers(0, n - 1), max_size=3)) if n else ()
        owner = draw(st.sampled_from(["", "ann", "ben"]))
        steps.append(Step(f"s{n}", draw(st.integers(1, 9)), tuple(f"s{before}" for before in after), owner))
    return draw(st.permutations(steps))


def test_the_runbook_that_is_often_written_takes_fifteen_minutes():
    assert total(schedule(IN_TURN)) == 15
    assert critical_path(schedule(IN_TURN)) == [step.name for step in IN_TURN]


def test_a_person_does_one_thing_at_a_time_and_a_machine_several():
    def both(owner):
        return schedule([Step("a", 2, owner=owner), Step("b", 3, owner=owner)])

    assert total(both("")) == 3
    assert total(both("ann")) == 5
    assert critical_path(both("ann")) == ["a", "b"]  # through the person, though b does not come after a


@settings(max_examples=examples(150), deadline=None)
@given(runbooks())
def test_the_critical_path_is_a_chain_without_a_pause_as_long_as_the_whole(steps):
    timed = schedule(steps)
    path = [timed[name] for name in critical_path(timed)]
    assert path[0].begin == 0 and path[-1].end == total(timed)
    assert all(one.end == other.begin for one, other in pairwise(path))
    assert sum(one.step.minutes for one in path) == total(timed)


@settings(max_examples=examples(150), deadline=None)
@given(runbooks())
def test_nothing_begins_before_what_it_comes_after_and_nobody_does_two_things(steps):
    timed = schedule(steps)
    for one in timed.values():
        assert all(timed[before].end <= one.begin for before in one.step.after)
        others = [other for other in timed.values() if other is not one and other.step.owner == one.step.owner != ""]
        assert all(other.end <= one.begin or one.end <= other.begin for other in others)


@pytest.mark.parametrize(
    ("steps", "why"),
    [
        ([Step("a", 1), Step("a", 2)], "same name"),
        ([Step("a", 1, ("b",))], "'a' depends on unknown step 'b'"),
        ([Step("a", 1, ("b",)), Step("b", 1, ("a",)), Step("c", 1)], r"cycle blocks these steps: a, b\."),
    ],
)
def test_a_runbook_that_cannot_be_followed_is_refused(steps, why):
    with pytest.raises(ValueError, match=why):
        schedule(steps)


def test_likely_durations_add_up_to_less_than_the_likely_whole():
    totals = spread(IN_TURN)
    assert totals[len(totals) // 20] > total(schedule(IN_TURN))


def test_another_duration_of_one_step_deals_nothing_else_anew():
    fixed = Step("decide", 0, best=0, worst=0)
    a, b = (spread([Step("check", 3, ("decide",)), fixed, Step("tell", minutes)], 50) for minutes in (0.01, 0.02))
    assert a == b


def test_clients_follow_within_the_lifetime_of_an_address_apart_from_those_that_stretch_it():
    assert moved_share(-1, 5) == 0
    assert moved_share(0, 0) == 1  # nothing was cached
    assert 1 - STRETCHED < moved_share(5, 5) < 1
    assert moved_share(25, 5) == 1


@settings(max_examples=examples(30), deadline=None)
@given(runbooks())
def test_the_graph_has_no_slack_along_the_critical_path(steps):
    graph, path = runbook_graph(steps), critical_path(schedule(steps))
    assert all(graph.nodes[name]["slack"] == 0 for name in path)
    assert all(graph.edges[edge]["critical"] for edge in pairwise(path))
    assert all(slack >= 0 for _name, slack in graph.nodes(data="slack"))


def test_a_step_can_overrun_by_its_slack_and_no_more():
    minutes = {step.name: step.minutes for step in TOGETHER}
    for name, slack in runbook_graph(TOGETHER).nodes(data="slack"):
        totals = [total(schedule(TOGETHER, minutes | {name: minutes[name] + slack + extra})) for extra in (0, 1)]
        assert totals == [11, 12], name


def test_an_edge_is_dashed_when_steps_only_share_an_owner():
    edges = runbook_graph(TOGETHER).edges(data="dashed")
    assert [(before, after) for before, after, dashed in edges if dashed] == [("compare positions", "fence")]
