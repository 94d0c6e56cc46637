"""What the button says when the server can't start its worker."""

import asyncio
from types import SimpleNamespace

import pytest

from autograder.lab import jobs


@pytest.mark.parametrize(("platform", "advice"), [("win32", "grade it in WSL"), ("darwin", "try again")])
def test_the_advice_fits_the_platform(tmp_path, monkeypatch, platform, advice):
    async def unsupported(*_arguments, **_options):
        raise NotImplementedError

    async def click():
        queue = jobs.Jobs(tmp_path)
        queue.start("grade", "counter")
        while (status := queue.status("counter"))["running"]:
            await asyncio.sleep(0)
        return queue.status("counter", status["job"])["events"]

    monkeypatch.setattr(asyncio, "create_subprocess_exec", unsupported)
    monkeypatch.setattr(jobs, "sys", SimpleNamespace(platform=platform))
    (event,) = asyncio.run(click())
    assert event["end"] == "failed" and advice in event["message"]
