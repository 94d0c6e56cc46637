"""Four ways to keep three copies under the same clients: what each of them pays with."""

import pytest

from faultlab.models import approaches
from faultlab.models.approaches import MAJORITY_ONE, ONE, QUORUM, SEVERAL, WAYS, compare


@pytest.fixture(scope="module")
def found():
    return {way: compare(way, seeds=2) for way in WAYS}


def test_who_answers_at_once_loses_what_was_written_during_a_cut(found):
    assert found[ONE].missing > 0 and found[ONE].answer_ms == 0
    assert found[MAJORITY_ONE].missing == 0 and found[MAJORITY_ONE].answer_ms > 50


def test_a_change_of_the_primary_is_the_only_long_pause(found):
    # Three questions a second apart, and the fourth second in which the next would be due.
    assert 3 < found[MAJORITY_ONE].pause_s < 6
    assert max(found[way].pause_s for way in (SEVERAL, QUORUM)) < 1


def test_a_quorum_reads_nothing_old_and_loses_updates_all_the_same(found):
    assert found[QUORUM].stale == 0 and found[QUORUM].missing > 0
    assert found[SEVERAL].stale > 0.1


def test_without_an_outage_one_primary_loses_nothing():
    assert compare(ONE, seeds=1, outage=False).missing == 0


def test_several_primaries_converge_after_the_partition_heals():
    final = approaches._run(SEVERAL, seed=1, outage=True).at(approaches.UNTIL_S)
    assert final["A"]["items"] == final["B"]["items"] == final["C"]["items"] != []
