"""A service's instances behave like processes: they share no Python state, and nothing outlives their run."""

import _thread
import time

import pytest

from faultlab.checks.exercises.ledger.scheduler import Call
from faultlab.checks.judging.subject import LocalChannel, Subject, SubjectLost
from tests.services import postgres, start  # noqa: F401

pytestmark = pytest.mark.usefixtures("postgres")

PRELUDE = """
import collections, contextlib, dataclasses, enum, functools, hashlib, itertools, queue, threading, time

class Base:
    schema = "CREATE TABLE log (n int)"
    def __init__(self, db, processor):
        self.db = db
    def run(self):
        self.db.execute("SELECT 1")
        return self.count()
"""
COUNTERS = {
    "global": "N = 0\ndef count(self):\n global N\n N += 1\n return N",
    "new global": "def count(self):\n global N\n N = globals().get('N', 0) + 1\n return N",
    "class attribute": "def count(self):\n Base.n = getattr(Base, 'n', 0) + 1\n return Base.n",
    "aliases": "A = {'seen': []}\nB = A['seen']\ndef count(self):\n B.append(1)\n return len(A['seen'])",
    "default": "def count(self, seen=[]):\n seen.append(1)\n return len(seen)",
    "closure": "def make(n):\n def count(self):\n  nonlocal n\n  n += 1\n  return n\n return count\ncount = make(0)",
    "function attribute": "def count(self):\n count.n += 1\n return count.n\ncount.n = 0",
    "object": "@dataclasses.dataclass\nclass Box:\n n: int = 0\nB = Box()\ndef count(self):\n B.n += 1\n return B.n",
    "cache": "@functools.cache\ndef seen(): return []\ndef count(self):\n seen().append(1)\n return len(seen())",
    "counter": "IDS = itertools.count(1)\ndef count(self): return next(IDS)",
    "queue": "Q = queue.Queue()\ndef count(self):\n Q.put(1)\n return Q.qsize()",
    "decorated": "S = []\n@contextlib.contextmanager\ndef add():\n S.append(1)\n yield len(S)\n"
    "def count(self):\n with add() as n: return n",
}
SPIN = "while True: TICKS()"
STUBBORN = "while True:\n  try:\n   while True: TICKS()\n  except {}: pass"


def load(code, **names):
    names["__name__"] = "notebook"
    exec(f"{PRELUDE}\n{code}\nclass Service(Base):\n count = count", names)
    return names


@pytest.mark.parametrize("code", COUNTERS.values(), ids=COUNTERS)
def test_state_is_private_to_an_instance_and_lost_in_a_crash(code):
    names = load(code)
    with start(names["Service"]) as run:
        assert [run.call(Call("run"), instance=index).value for index in (0, 0, 1)] == [1, 2, 1]
        assert [outcome.value for outcome in run.race(Call("run"), Call("run"), [0, 1]).outcomes] == [3, 2]
        run.call(Call("run"), crash_after=1)
        assert [run.call(Call("run"), instance=index).value for index in (0, 1)] == [1, 3]
    assert names["Service"](None, None).count() == 1, "the notebook's own state must be untouched"


def test_sentinels_and_enums_keep_their_identity():
    code = (
        "class Kind(enum.Enum):\n A = 1\nNONE = object()\nTABLE = {Kind.A: NONE}\n"
        "def count(self, missing=NONE): return TABLE[Kind(1)] is missing is NONE and isinstance(self, Base)"
    )
    with start(load(code)["Service"]) as run:
        assert run.call(Call("run")).value is True


def test_instances_hash_strings_differently():
    with start(load("def count(self): return hash(('k', 1)), hash(7)")["Service"]) as run:
        first, again, other = (run.call(Call("run"), instance=index).value for index in (0, 0, 1))
    assert first == again and first[0] != other[0] and first[1] == other[1] == 7


def impatient(names):
    return Subject(LocalChannel(names), answer_timeout_s=1.5)


def assert_stopped(ticks):
    before = ticks.count
    time.sleep(0.05)
    assert ticks.count == before > 0


class Ticks:
    count = 0

    def __call__(self):
        self.count += 1


@pytest.mark.slow
@pytest.mark.parametrize(
    "code",
    [
        f"def count(self):\n {SPIN}",
        f"def count(self):\n {STUBBORN.format('BaseException')}",
        pytest.param(f"def count(self):\n {STUBBORN.format('Exception')}", marks=pytest.mark.thorough),
        pytest.param(f"def count(self, *_):\n {SPIN}\nBase.__init__ = count", marks=pytest.mark.thorough),
        pytest.param(
            f"def count(self, *_):\n {SPIN}\nBase.__init__ = count\nBase.schema = ''", marks=pytest.mark.thorough
        ),
    ],
)
def test_an_endless_loop_ends_with_its_run(code):
    with pytest.raises(SubjectLost, match="did not return"):
        with start(impatient(load(code, TICKS=(ticks := Ticks())))) as run:
            run.race(Call("run"), Call("run"), [0, 1])
    assert_stopped(ticks)


@pytest.mark.filterwarnings("ignore::pytest.PytestUnhandledThreadExceptionWarning")  # Python ignores SystemExit.
def test_a_loop_after_a_crash_and_a_background_thread_end_with_their_run():
    code = (
        f"def spin():\n {SPIN}\n"
        "def count(self):\n threading.Thread(target=spin, daemon=True).start()\n"
        " try: self.db.execute('SELECT 2')\n finally: spin()"
    )
    with start(load(code, TICKS=(ticks := Ticks()))["Service"]) as run:
        assert run.call(Call("run"), crash_after=2).crashed
    assert_stopped(ticks)


@pytest.mark.slow
def test_interrupting_the_kernel_stops_the_loop_and_restores_the_variables(interruptible):
    code = f"N = 0\ndef count(self):\n global N\n N = 1\n INTERRUPT()\n {STUBBORN.format('BaseException')}"
    names = load(code, TICKS=(ticks := Ticks()), INTERRUPT=_thread.interrupt_main)
    with pytest.raises(KeyboardInterrupt), start(impatient(names)) as run:
        run.call(Call("run"))
    assert_stopped(ticks)
    assert names["N"] == 0
