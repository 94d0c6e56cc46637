"""Start Firefox or WebKit through Selenium. The other browser tests use Chromium, through Playwright.

    with firefox(downloads) as driver:
        driver.get(address)

WebKitGTK has Safari's engine, but it isn't Safari. It has no headless mode, so it gets a virtual display.
"""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from shutil import which

from selenium import webdriver
from selenium.webdriver.remote.webdriver import WebDriver
from selenium.webdriver.webkitgtk.service import Service as WebKitService

from faultlab.live import conda

# Selenium would otherwise download drivers and report usage.
os.environ |= {"SE_OFFLINE": "true", "SE_AVOID_STATS": "true"}

# Everything that Firefox would contact on its own.
BACKGROUND_SERVICES = (
    "app.normandy.enabled",
    "app.update.enabled",
    "browser.safebrowsing.downloads.enabled",
    "browser.safebrowsing.malware.enabled",
    "browser.safebrowsing.phishing.enabled",
    "datareporting.healthreport.uploadEnabled",
    "datareporting.policy.dataSubmissionEnabled",
    "extensions.update.enabled",
    "network.captive-portal-service.enabled",
    "network.connectivity-service.enabled",
    "toolkit.telemetry.enabled",
)


class MissingBrowserError(Exception):
    """The browser isn't installed. The message says how to install it."""


@contextmanager
def firefox(downloads: Path) -> Iterator[WebDriver]:
    """Headless Firefox with a new profile, which saves files in `downloads`."""
    program = which("firefox-esr") or which("firefox")
    if not program:
        raise MissingBrowserError("Firefox isn't on the PATH. On Debian, install firefox-esr.")
    options = webdriver.FirefoxOptions()
    options.binary_location = program
    options.add_argument("-headless")
    for name in BACKGROUND_SERVICES:
        options.set_preference(name, False)
    options.set_preference("services.settings.server", "data:,#remote-settings-dummy/v1")
    # Without a GPU, drawing is expensive, and spare processes would only wait for tabs that never open.
    options.set_preference("layout.frame_rate", 10)
    options.set_preference("dom.ipc.processPrelaunch.enabled", False)
    options.set_preference("browser.download.folderList", 2)
    options.set_preference("browser.download.dir", str(downloads))
    geckodriver = which("geckodriver") or str(conda.install("geckodriver", ["geckodriver >=0.36"]) / "geckodriver")
    service = webdriver.FirefoxService(geckodriver, env={**os.environ, "MOZ_REMOTE_SETTINGS_DEVTOOLS": "1"})
    with webdriver.Firefox(options=options, service=service) as driver:
        yield driver


@contextmanager
def webkit(downloads: Path) -> Iterator[WebDriver]:
    """WebKitGTK with a new profile, which saves files in `downloads`."""
    program = next(Path("/usr/lib").glob("*/webkit2gtk-4.1/MiniBrowser"), None)
    if not (program and which("WebKitWebDriver") and which("Xvfb")):
        raise MissingBrowserError("WebKitGTK isn't installed. On Debian, install webkit2gtk-driver and xvfb.")
    options = webdriver.WebKitGTKOptions()
    options.binary_location = str(program)
    options.add_argument("--automation")
    with virtual_display() as display:
        environment = {**os.environ, "DISPLAY": display, "HOME": str(downloads)}
        service = WebKitService(which("WebKitWebDriver"), env=environment)
        with webdriver.WebKitGTK(options=options, service=service) as driver:
            yield driver


@contextmanager
def virtual_display() -> Iterator[str]:
    """An X display that no other process is using."""
    command = ["Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "1400x1000x24"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as server:
        try:
            yield f":{server.stdout.readline().strip()}"
        finally:
            server.terminate()
