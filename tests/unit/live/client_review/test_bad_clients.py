"""A client that can't be tested gets one line, and one that might call a real server isn't called."""

import pickle
import random
import sys
import threading

import httpx
import pytest
import tenacity

from faultlab.live import ClientReviewError, browser, review_client
from faultlab.live.client_review.copying import pickled

MODULE = """
import pathlib, socket, sys, urllib.request

def called(*_arguments, **_options):
    pathlib.Path("called").touch()

def no_url(): called()
def two(url, amount): called()
def url_second(amount=5, url="built in"): called()
def silent(url): pass
def broken(url): raise KeyError("no\\ntoken")
def tls(url): urllib.request.urlopen(url.replace("http", "https"))
number = 5

def elsewhere(url):
    # Only the event that a connection would raise, with an address that's reserved for examples.
    sys.audit("socket.connect", socket.socket(), ("192.0.2.1", 443))
    called()

def picky(url):
    for _attempt in range(3):
        urllib.request.urlopen(url, b"")
    raise ValueError("unexpected response")
"""


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    (tmp_path / "shop.py").write_text(MODULE)
    monkeypatch.chdir(tmp_path)
    yield
    assert not (tmp_path / "called").exists()


def error_of(client, **options):
    with pytest.raises(ClientReviewError) as raised:
        review_client(client, **options)
    assert "\n" not in str(raised.value)
    return str(raised.value)


@pytest.mark.parametrize(
    ("client", "cause"),
    [
        (["touch", "called"], "contains {url}"),
        ("touch called", "contains {url}"),
        ("shop.charge", "shop.payments:charge"),
        ([], "shop.payments:charge"),
        (None, "not None"),
        (["touch", 5, "{url}"], "a function or a command"),
        ("touch '{url}", "quotation mark"),
        (["no-such-program", "{url}"], "program named 'no-such-program'"),
        (["shop.py", "{url}"], "Put its interpreter before it"),
        ("missing.py:charge", "find the file"),
    ],
)
def test_anything_but_a_function_or_a_command_with_a_url_is_rejected(client, cause):
    assert cause in error_of(client)


@pytest.mark.parametrize(
    ("option", "value"),
    [
        *(("deadline_s", value) for value in (0, -1, 601, float("nan"), True, "10", None)),
        *(("key_header", value) for value in ("", "Key: 1", None)),
        ("body", {}),
    ],
)
def test_a_bad_option_is_quoted(option, value):
    assert error_of("shop:called", **{option: value}).endswith(f"not {value!r}.")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("client", "cause"),
    [
        ("shop:no_url", "only argument, but it takes ()"),
        ("shop:two", "takes (url, amount)"),
        ("shop.py:url_second", "takes (amount, url)"),
        ("shop:called", "only argument"),
        ("shop:number", "not a function"),
        ("shop:typo", "has no attribute 'typo'"),
        ("shpo:charge", "No module named 'shpo'"),
        ("shop:silent", "calls the URL that it's given"),
        ("shop:broken", "The client failed: KeyError"),
        ("shop:tls", "without TLS"),
        ("shop:elsewhere", "192.0.2.1, which Faultlab blocked"),
        ("shop:picky", "kept retrying a healthy server"),
        ([sys.executable, "-c", "raise SystemExit('no token')", "{url}"], "exit status 1: no token"),
    ],
)
def test_the_run_stops_unless_the_healthy_call_works(client, cause):
    assert cause in error_of(client)


def test_a_function_that_cannot_be_copied_says_what_to_do():
    numbers = (number for number in range(3))
    assert "'generator' object). Create that object inside" in error_of(lambda url: next(numbers))


def test_a_copy_has_its_own_locks_and_random_numbers():
    used = [httpx.Client(), tenacity.retry(lambda: 1), threading.BoundedSemaphore(3), random.Random(1), random.random]
    first, second = pickle.loads(pickled(used)), pickle.loads(pickled(used))
    assert first[1]() == 1 and first[2].acquire(blocking=False)
    assert first[3].random() != second[3].random() and first[4]() != second[4]()


def test_a_browser_says_that_it_needs_the_installed_course(monkeypatch):
    monkeypatch.setattr(browser, "IN_BROWSER", True)
    assert "installed course" in error_of("shop:silent")
