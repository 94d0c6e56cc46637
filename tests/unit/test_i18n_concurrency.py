"""`speaking` belongs to one thread or task, and `use_language` to the whole process."""

import asyncio
import contextvars
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from autograder.batch.local import Processes
from faultlab.i18n import language, speaking, use_language
from faultlab.sim.limit import TimeLimit

WAIT_S = 30


def in_a_thread(function, *arguments):
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(function, *arguments).result()


def test_overlapping_threads_keep_their_own_languages_and_leave_nothing_behind():
    first_in, second_in, first_out = threading.Event(), threading.Event(), threading.Event()

    def first():
        with speaking("ru"):
            first_in.set()
            assert second_in.wait(WAIT_S)
            seen = language()
        first_out.set()
        return seen

    def second():
        assert first_in.wait(WAIT_S)
        before = language()
        with speaking("en"):
            second_in.set()
            assert first_out.wait(WAIT_S)
            return before, language()

    with ThreadPoolExecutor(2) as pool:
        results = [pool.submit(first), pool.submit(second)]
    assert [result.result() for result in results] == ["ru", ("en", "en")]
    assert language() == "en"


def test_overlapping_tasks_keep_their_own_languages_and_pass_them_to_their_threads():
    async def speak(name, barrier):
        with speaking(name):
            await barrier.wait()
            seen = language(), await asyncio.to_thread(language)
            await barrier.wait()
        return seen

    async def both():
        barrier = asyncio.Barrier(2)
        return await asyncio.gather(speak("ru", barrier), speak("en", barrier))

    assert asyncio.run(both()) == [("ru", "ru"), ("en", "en")]
    assert language() == "en"


def test_a_language_chosen_in_one_cell_reaches_callbacks_in_other_contexts_and_threads():
    callback_context = contextvars.copy_context()
    contextvars.Context().run(use_language, "ru")
    assert (callback_context.run(language), in_a_thread(language)) == ("ru", "ru")


def test_the_end_of_a_block_does_not_undo_another_threads_choice():
    with speaking("en"):
        in_a_thread(use_language, "ru")
        assert language() == "en"
    assert language() == "ru"


@pytest.mark.parametrize("name", ["en", None])
def test_a_language_chosen_inside_a_block_lasts_until_the_block_ends(name):
    with speaking(name):
        use_language("ru")
        with speaking(None):
            assert language() == "ru"
        assert in_a_thread(language) == "en"
    assert language() == "en"


def test_a_task_that_outlives_its_block_keeps_the_language_and_can_still_change_the_processs():
    with speaking("ru"):
        task = contextvars.copy_context()
    assert task.run(language) == "ru"
    task.run(use_language, "en")
    assert task.run(language) == "en"
    task.run(use_language, "ru")
    assert language() == "ru"


def test_a_block_with_an_unknown_language_raises_and_changes_nothing():
    with pytest.raises(ValueError, match="'de'"), speaking("de"):
        pass
    use_language("ru")
    assert in_a_thread(language) == "ru"


def test_code_under_a_time_limit_speaks_its_callers_language():
    def limited():
        with speaking("ru"):
            return TimeLimit().run(language)

    # Outside the main thread, the limit runs its function in yet another thread.
    assert in_a_thread(limited) == "ru"


def test_a_graders_pool_thread_speaks_the_language_of_each_caller(monkeypatch):
    monkeypatch.setattr(Processes, "run", lambda self, jobs: language())
    judges = Processes(1)
    try:
        with speaking("ru"):
            russian = judges.submit([])
        assert (russian.result(), judges.submit([]).result()) == ("ru", "en")
    finally:
        judges.close()
