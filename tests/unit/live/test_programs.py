"""Installing programs from a conda channel. Most tests use a tiny channel on loopback, so they need no network."""

from __future__ import annotations

import hashlib
import io
import json
import os
import random
import resource
import signal
import socket
import subprocess
import sys
import tarfile
import threading
from collections.abc import Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest

from faultlab.i18n import use_language
from faultlab.live import RedisServer, conda, etcd_lock, postgres_lab, programs, sentinel_failover
from faultlab.live.etcd_cluster import etcd_program
from faultlab.live.postgres import binaries
from faultlab.live.programs import ETCD, POSTGRESQL, VALKEY, Package, redis_program
from faultlab.live.programs.__main__ import main
from faultlab.live.progress import ProgressLine
from tests.servers import require

pytestmark = pytest.mark.slow

SPECS = ["tool >=1,<3"]
INSTALL = [sys.executable, "-c", f"from faultlab.live.conda import install; print(install('tool', {SPECS}))"]
PLACEHOLDER = "/opt/anaconda1anaconda2anaconda3"
PAYLOAD = random.Random(0).randbytes(100_000)


class Channel(ThreadingHTTPServer):
    """A conda channel. While `resume` is clear, package downloads stop halfway and set `paused`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.archives: dict[str, bytes] = {}
        self.records: dict[str, dict[str, Any]] = {}
        self.requests: list[str] = []
        self.paused, self.resume = threading.Event(), threading.Event()
        self.resume.set()

    def publish(self, name: str, version: str, says: str = "") -> dict[str, str]:
        """Add a package whose program prints `says`, or else its version and prefix. Return its pin."""
        index = {"name": name, "version": version, "build": "0", "build_number": 0, "subdir": "noarch"}
        paths = [
            {"_path": f"bin/{name}", "path_type": "hardlink", "file_mode": "text", "prefix_placeholder": PLACEHOLDER},
            {"_path": "payload", "path_type": "hardlink"},
        ]
        files = {
            "info/index.json": json.dumps(index).encode(),
            "info/paths.json": json.dumps({"paths_version": 1, "paths": paths}).encode(),
            f"bin/{name}": f"#!/bin/sh\necho '{says or f'{version} {PLACEHOLDER}'}'\n".encode(),
            "payload": PAYLOAD,
        }
        buffer = io.BytesIO()
        with tarfile.open(fileobj=buffer, mode="w:bz2") as archive:
            for path, content in files.items():
                entry = tarfile.TarInfo(path)
                entry.size, entry.mode = len(content), 0o755
                archive.addfile(entry, io.BytesIO(content))
        file_name, data = f"{name}-{version}-0.tar.bz2", buffer.getvalue()
        self.archives[file_name] = data
        self.records[file_name] = {**index, "size": len(data), "sha256": hashlib.sha256(data).hexdigest()}
        return {file_name: self.records[file_name]["sha256"]}

    def repodata(self) -> bytes:
        return json.dumps({"info": {"subdir": "noarch"}, "packages": self.records}).encode()

    def downloads(self) -> list[str]:
        return [name for name in self.requests if name in self.archives]


class Handler(BaseHTTPRequestHandler):
    server: Channel

    def do_GET(self) -> None:
        channel, name = self.server, urlsplit(self.path).path.removeprefix("/noarch/")
        channel.requests.append(name)
        body = channel.repodata() if name == "repodata.json" else channel.archives.get(name)
        if body is None:
            return self.send_error(404)
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        with suppress(ConnectionError):
            self.wfile.write(body[: len(body) // 2])
            if name in channel.archives and not channel.resume.is_set():
                channel.paused.set()
                channel.resume.wait()
            self.wfile.write(body[len(body) // 2 :])

    def log_message(self, *args: Any) -> None:
        pass


@pytest.fixture
def cache(tmp_path, monkeypatch) -> Path:
    monkeypatch.setenv("FAULTLAB_PROGRAMS", str(tmp_path / "cache"))
    for name in list(os.environ):
        if name.lower().endswith("_proxy") or name == "FAULTLAB_DOWNLOADS":
            monkeypatch.delenv(name)
    return conda.cache_folder()


@pytest.fixture
def channel(cache, monkeypatch) -> Iterator[Channel]:
    with Channel() as server:
        server.publish("tool", "1.0")
        monkeypatch.setenv("FAULTLAB_CONDA_MIRROR", server.url)
        monkeypatch.setattr(type(ETCD), "pins", {})  # it has none of the real builds
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.resume.set()
        server.shutdown()


@pytest.fixture
def closed_port(cache, monkeypatch) -> Iterator[socket.socket]:
    """A mirror that refuses connections. After `listen()`, it accepts them but never responds."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        monkeypatch.setenv("FAULTLAB_CONDA_MIRROR", f"http://ada:secret@127.0.0.1:{held.getsockname()[1]}")
        yield held


@pytest.fixture
def nothing_installed(monkeypatch) -> Iterator[None]:
    monkeypatch.setattr("shutil.which", lambda name: None)
    monkeypatch.setattr(binaries, "_candidates", list)
    binaries.programs.cache_clear()
    yield
    binaries.programs.cache_clear()


def run_tool(folder: Path) -> list[str]:
    return subprocess.check_output([folder / "tool"], text=True).split()


def contents(cache: Path) -> list[str]:
    return [path.name for path in cache.iterdir() if path.suffix != ".lock"]


def assert_install_works(cache: Path) -> None:
    folder = conda.install("tool", SPECS)
    assert run_tool(folder) == ["1.0", str(folder.parent)]
    assert (folder.parent / "payload").read_bytes() == PAYLOAD
    assert contents(cache) == [folder.parent.name]


def test_a_program_is_downloaded_once_and_then_works_with_downloads_off(channel, cache, monkeypatch):
    assert_install_works(cache)
    requests = len(channel.requests)
    monkeypatch.setenv("FAULTLAB_DOWNLOADS", "0")
    assert_install_works(cache)
    with pytest.raises(OSError, match="other isn't installed, and downloads are off"):
        conda.install("other", ["other"])
    assert len(channel.requests) == requests


def test_a_pin_is_installed_instead_of_the_newest_build_in_range(channel):
    pin = channel.publish("tool", "1.5")
    channel.publish("tool", "2.0")
    channel.publish("tool", "3.0")
    assert run_tool(conda.install("tool", SPECS, pin))[0] == "1.5"
    assert run_tool(conda.install("tool", SPECS))[0] == "2.0"


@pytest.mark.parametrize("file_name", ["tool-1.0-0.tar.bz2", "tool-1.7-0.tar.bz2"], ids=["changed", "missing"])
def test_nothing_takes_the_place_of_a_pinned_build(channel, cache, file_name):
    with pytest.raises(OSError, match=f"FAULTLAB_CONDA_MIRROR has no {file_name} with the expected checksum"):
        conda.install("tool", SPECS, {file_name: "0" * 64})
    assert channel.downloads() == contents(cache) == []


def test_a_download_that_does_not_match_its_digest_is_rejected(channel, cache):
    channel.records["tool-1.0-0.tar.bz2"]["sha256"] = "0" * 64
    with pytest.raises(OSError, match=r"tool couldn't be installed in .*hash"):
        conda.install("tool", SPECS)
    assert contents(cache) == []


def test_a_missing_build_is_reported(channel):
    with pytest.raises(OSError, match="has no build for this platform"):
        conda.install("tool", ["tool >=2"])


def test_an_unusable_cache_folder_is_reported(channel, cache):
    cache.write_text("a file")
    with pytest.raises(OSError, match=f"tool couldn't be installed in {cache}"):
        conda.install("tool", SPECS)


def test_the_proxy_setting_is_used(channel, closed_port, cache, monkeypatch):
    monkeypatch.setenv("http_proxy", channel.url)
    assert_install_works(cache)


def test_a_mirror_can_be_a_folder(channel, cache, tmp_path, monkeypatch):
    mirror = tmp_path / "my mirror"
    (mirror / "noarch").mkdir(parents=True)
    for name, data in {**channel.archives, "repodata.json": channel.repodata()}.items():
        (mirror / "noarch" / name).write_bytes(data)
    monkeypatch.setenv("FAULTLAB_CONDA_MIRROR", str(mirror))
    assert_install_works(cache)


def test_a_server_that_never_responds_counts_as_unreachable(closed_port, monkeypatch):
    closed_port.listen()
    monkeypatch.setattr(conda, "CONNECT_TIMEOUT_S", 0.1)
    with pytest.raises(OSError, match="unreachable"):
        conda.install("tool", SPECS)


def test_a_stalled_download_times_out(channel, cache, monkeypatch):
    channel.resume.clear()
    monkeypatch.setattr(conda, "STALL_TIMEOUT_S", 0.5)
    with pytest.raises(OSError, match="unreachable"):
        conda.install("tool", SPECS)
    assert contents(cache) == []


@pytest.mark.parametrize("how", [signal.SIGINT, signal.SIGKILL], ids=lambda how: how.name)
def test_an_interrupted_download_does_not_break_the_next_one(channel, cache, how):
    channel.resume.clear()
    # A shell's background jobs inherit an ignored SIGINT.
    with subprocess.Popen(INSTALL, preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as process:
        assert channel.paused.wait(60)
        process.send_signal(how)
    assert not conda.bin_folder("tool", SPECS).exists()
    if how == signal.SIGINT:
        assert contents(cache) == []
    # The worker shares the lock, so this returns only after the worker has exited, too.
    with conda._lock(conda.bin_folder("tool", SPECS).parent):
        channel.resume.set()
    assert_install_works(cache)


def test_a_failed_write_does_not_break_the_next_install(channel, cache):
    def limit_file_size() -> None:  # like a full disk, but needs no privileges
        resource.setrlimit(resource.RLIMIT_FSIZE, (len(PAYLOAD) // 2,) * 2)

    environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": "1"}
    done = subprocess.run(INSTALL, capture_output=True, text=True, env=environment, preexec_fn=limit_file_size)
    assert "File too large" in done.stderr.splitlines()[-1]
    assert contents(cache) == []
    assert_install_works(cache)


def test_concurrent_installs_share_one_download(channel, cache):
    channel.resume.clear()
    processes = [subprocess.Popen(INSTALL, stdout=subprocess.PIPE, text=True) for _ in range(3)]
    assert channel.paused.wait(60)
    channel.resume.set()
    assert {process.communicate()[0] for process in processes} == {f"{conda.bin_folder('tool', SPECS)}\n"}
    assert len(channel.downloads()) == 1
    assert_install_works(cache)


def test_other_users_can_run_the_program_whatever_the_umask(channel, cache):
    subprocess.run(INSTALL, check=True, umask=0o077)
    folder = conda.bin_folder("tool", SPECS)
    assert all(path.stat().st_mode & 0o005 == 0o005 for path in (cache, folder.parent, folder, folder / "tool"))


def test_a_failed_download_is_not_retried_but_a_later_install_is_found(channel):
    package = Package("late", "late")
    with pytest.raises(OSError, match="no build"):
        package.install()
    channel.publish("late", "1.0")
    with pytest.raises(OSError, match="To retry, restart the kernel"):
        package.install()
    assert conda.install("late", ["late"]) == package.install()


@pytest.mark.parametrize(("language", "reason"), [("en", "is unreachable"), ("ru", "недоступен")])
def test_offline_each_lab_explains_its_recording_in_one_line(closed_port, nothing_installed, capsys, language, reason):
    use_language(language)
    assert type(postgres_lab()).__name__ == "RecordedLab"
    assert etcd_lock().recorded and sentinel_failover().recorded
    output = capsys.readouterr()
    assert [reason in line for line in output.out.splitlines()] == [True] * 3
    assert output.err == "" and "secret" not in output.out


def test_the_server_that_checks_use_never_downloads(channel, nothing_installed):
    with RedisServer() as server:
        assert server.kind.startswith("fakeredis")
    assert channel.requests == []


def test_an_installed_server_comes_first_unless_it_is_too_old(channel, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    for name in ("etcd", "valkey-server"):
        (tmp_path / name).write_text("#!/bin/sh\necho etcd Version: 3.5.0\n")
        (tmp_path / name).chmod(0o755)
    assert (etcd_program(), redis_program()) == (tmp_path / "etcd", tmp_path / "valkey-server")
    assert channel.requests == []
    (tmp_path / "etcd").write_text("#!/bin/sh\necho etcd Version: 3.3.25\n")
    channel.publish("etcd", "3.5.1", says="etcd Version: 3.5.1")
    assert etcd_program() == ETCD.folder / "etcd"


def test_the_command_installs_what_it_can_and_reports_the_rest(channel, nothing_installed, capsys):
    channel.publish("valkey-server", "9.0")
    assert main([]) == 1
    output = capsys.readouterr()
    assert output.out == f"{VALKEY.folder / 'valkey-server'}\n"
    assert "PostgreSQL isn't installed" in output.err and "etcd 3.4 or later isn't installed" in output.err


@pytest.mark.parametrize(("language", "warning"), [("en", "Warning: "), ("ru", "Предупреждение: ")])
def test_a_platform_without_an_etcd_build_gets_a_warning(
    channel, nothing_installed, monkeypatch, capsys, language, warning
):
    use_language(language)
    monkeypatch.setattr(binaries, "account", dict)  # `nobody` can't access tmp_path
    channel.publish("valkey-server", "9.0")
    POSTGRESQL.folder.mkdir(parents=True)
    (POSTGRESQL.folder / "postgres").write_text("#!/bin/sh\necho 'postgres (PostgreSQL) 18.1'\n")
    (POSTGRESQL.folder / "postgres").chmod(0o755)
    assert main([]) == 0
    output = capsys.readouterr()
    assert output.out.splitlines() == [str(POSTGRESQL.folder / "postgres"), str(VALKEY.folder / "valkey-server")]
    (line,) = [line for line in output.err.splitlines() if "etcd" in line.replace(str(conda.cache_folder()), "")]
    assert line.startswith(warning) and "`brew install etcd`" in line and "`apt install etcd-server`" in line
    assert etcd_lock().recorded and "`brew install etcd`" in capsys.readouterr().out


def test_updating_the_pins_keeps_other_platforms(channel, tmp_path, monkeypatch):
    path = tmp_path / "pins.json"
    path.write_text('{"other": {}}')
    monkeypatch.setattr("faultlab.live.programs.__main__.PINS", path)
    monkeypatch.setattr("faultlab.live.programs.__main__.PACKAGES", [Package("tool", SPECS[0])])
    pin = channel.publish("tool", "2.0")
    assert main(["--update-pins"]) == 0
    assert json.loads(path.read_text()) == {"other": {}, conda.platform_name(): {"tool": pin}}


def test_nothing_is_downloaded_in_a_browser(channel, monkeypatch):
    monkeypatch.setattr(programs, "IN_BROWSER", True)
    with pytest.raises(OSError, match="etcd can't run in a browser"):
        ETCD.install()
    assert channel.requests == []


def test_the_progress_bar_redraws_one_line_in_a_terminal(capsys, monkeypatch):
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    with ProgressLine("Installing") as progress:
        progress.update(10_000_000, 40_000_000)
        progress.update(10_000_001, 40_000_000)
    bar = "Installing [#####---------------] 10 of 40 MB"
    assert capsys.readouterr().err.split("\r") == ["", "Installing...", bar, " " * len(bar), ""]


@pytest.mark.parametrize(
    ("package", "command"),
    [(POSTGRESQL, "pg_waldump --version"), (ETCD, "etcdctl version"), (VALKEY, "valkey-server --version")],
)
def test_conda_forges_builds_run(package, command):
    program, argument = command.split()
    output = subprocess.check_output([require(package.install) / program, argument], text=True)
    assert package.name.lower() in output.lower()
