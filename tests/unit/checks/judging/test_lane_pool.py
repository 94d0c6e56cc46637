"""A test case reuses its threads, but never one that's busy, and leaves none behind."""

import threading

from faultlab.checks.runtime.program import Program


def threads_of(lines):
    """Run a test case, and return the thread of each call."""
    threads = []

    def call(request):
        threads.append(threading.current_thread())
        return request()

    Program({"call": call}, "", 10, 30, 30, 30).run(lines)
    return threads


def test_only_a_finished_call_gives_up_its_thread():
    first, second, third = threads_of(["begin(1, call)", "begin(2, call)", "finish(1, SystemExit())", "begin(3, call)"])
    assert second is not first
    assert third is first


def test_idle_and_paused_threads_end_with_their_case():
    threads = threads_of(["call(int)", "begin(1, call)", "begin(2, call)", "finish(1, 0)"])
    for thread in threads:
        thread.join(30)
    assert [thread.is_alive() for thread in threads] == [False] * 3
