"""What four ways to prepare for the loss of a region achieve, against AWS's ranges and against what a formula says."""

from __future__ import annotations

import pytest

from faultlab.models import region_loss as model
from faultlab.models.region_loss import ACTIVE, BACKUP, PILOT, WARM, Preparation, Service, compared, lose_region

HOUR_MIN = 60.0
# AWS Well-Architected, "Planning for disaster recovery", as minutes: lost work, and time until the service is back.
AWS = {
    BACKUP: ((HOUR_MIN, 24 * HOUR_MIN), (HOUR_MIN, 24 * HOUR_MIN)),  # "hours", "24 hours or less"
    PILOT: ((0, 10), (10, HOUR_MIN)),  # "minutes", "tens of minutes"
    WARM: ((0, 1), (1, 30)),  # "seconds", "minutes"
    ACTIVE: ((0, 1), (0, 2)),  # "near zero", "potentially zero"
}


@pytest.mark.parametrize("way", model.WAYS)
def test_lost_work_and_time_away_lie_in_the_ranges_of_aws(way):
    outage = compared(Preparation(WARM))[way]
    (loss_from, loss_to), (back_from, back_to) = AWS[way]
    assert loss_from <= outage.loss_min <= loss_to
    assert back_from <= outage.until(0.9) <= back_to


def test_what_is_prepared_is_no_phase_any_more():
    names = {way: [phase.name for phase in outage.phases] for way, outage in compared(Preparation(WARM)).items()}
    assert names == {
        BACKUP: ["notice", "decide", "build", "load the data", "start servers", "check"],
        PILOT: ["notice", "decide", "promote", "start servers", "check"],
        WARM: ["notice", "decide", "promote"],
        ACTIVE: ["notice"],
    }


def test_phases_follow_one_another_and_data_take_their_time_to_load():
    small, large = (lose_region(Preparation(BACKUP), Service(data_gb=gb)) for gb in (300, 3000))
    assert all(a.end_min == b.begin_min for a, b in zip(large.phases, large.phases[1:], strict=False))
    assert large.back_min - small.back_min == pytest.approx(2700 / model.LOAD_GB_MIN)


def test_a_region_that_sheds_serves_what_it_can_until_new_servers_are_there():
    outage = lose_region(Preparation(ACTIVE, ready=0.8, ttl_min=0.1, start_min=7))
    assert [outage.served(minute) for minute in (-1, 0, 3, 6.9, 7)] == pytest.approx([1, 0.5, 0.8, 0.8, 1])


def test_a_region_that_refuses_nothing_serves_nobody_as_soon_as_its_queue_outlasts_patience():
    load, capacity = 1.0, 0.8
    formula_min = model.PATIENCE_MIN * capacity / (load - capacity)
    assert model.drowned_min(lambda _minute: load, capacity, 3, 20) == pytest.approx(3 + formula_min, abs=0.1)
    outage = lose_region(Preparation(ACTIVE, ready=0.8, ttl_min=0.1, sheds=False))
    assert [outage.served(minute) for minute in (2, 5, 9.9, 10)] == pytest.approx([0.8, 0, 0, 1])


def test_with_room_for_everybody_it_makes_no_difference_whether_a_region_sheds():
    outages = [lose_region(Preparation(ACTIVE, ready=1.0, sheds=sheds)) for sheds in (True, False)]
    assert outages[0].missed_hours() == outages[1].missed_hours()


def test_half_of_the_clients_of_two_active_regions_wait_until_their_cached_addresses_run_out():
    outage = lose_region(Preparation(ACTIVE, ready=1.0, ttl_min=60))
    assert outage.served(0.4) == 0.5
    assert 45 < outage.until(0.9) < 60


def test_missing_hours_are_the_area_between_all_requests_and_those_served():
    outage = lose_region(Preparation(PILOT, ttl_min=1e-6))
    assert outage.missed_hours() == pytest.approx(outage.back_min / 60, rel=0.01)
    lost_hours, lost_work = outage.lost_usd(6000)
    assert lost_hours == pytest.approx(100 * outage.back_min, rel=0.01)
    assert lost_work == pytest.approx(100 * outage.loss_min)


def test_two_regions_that_carry_half_of_the_load_each_need_no_more_servers_than_one():
    service = Service()
    half, whole = (lose_region(Preparation(ACTIVE, ready=ready), service).usd_month for ready in (0.5, 1.0))
    assert half == service.data_usd_month
    assert whole == service.data_usd_month + service.servers_usd_month


def test_an_unknown_way_is_refused_by_name():
    with pytest.raises(ValueError, match="Unknown DR strategy 'hope'"):
        lose_region(Preparation("hope"))
