"""One learner's visit to the site in Firefox and WebKit. The other tests cover the details in Chromium."""

from __future__ import annotations

import os

import pytest
from selenium.common.exceptions import JavascriptException
from selenium.webdriver import ActionChains, Keys
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait

from tests import engines
from tests.browser.test_site_notebooks import ANSWER, EXERCISE, READY, RUN, STORED, TASK, WRITE
from tests.site import entry

PATIENCE_S = 180
FOCUS_TASK = f"""() => {{
  const {{ content }} = jupyterapp.shell.currentWidget;
  content.activeCellIndex = content.widgets.findIndex((cell) => cell.model.sharedModel === {TASK});
  content.mode = "edit";
  return Boolean(document.activeElement.closest(".jp-mod-active .cm-editor"));
}}"""
# What Safari does after a week.
EVICT = """async () => {
  localStorage.clear();
  const { name } = (await indexedDB.databases()).find((one) => one.name.startsWith("JupyterLite"));
  await new Promise((resolve) => { indexedDB.deleteDatabase(name).onsuccess = resolve; });
}"""


class Visitor:
    def __init__(self, driver):
        self.driver = driver
        self.wait = WebDriverWait(driver, PATIENCE_S, poll_frequency=0.1, ignored_exceptions=[JavascriptException])
        driver.set_script_timeout(PATIENCE_S)
        driver.set_window_size(1200, 950)

    def call(self, function, *arguments):
        return self.driver.execute_script(f"return ({function})(...arguments)", *arguments)

    def until(self, function, *arguments):
        return self.wait.until(lambda _driver: self.call(function, *arguments), message=function)

    def find(self, selector):
        """The first visible match, scrolled clear of the sticky header."""
        script = "(selector) => [...document.querySelectorAll(selector)].find((one) => one.checkVisibility())"
        element = self.until(script, selector)
        self.call("(element) => element.scrollIntoView({ block: 'center' })", element)
        return element


@pytest.fixture(params=[engines.firefox, pytest.param(engines.webkit, marks=pytest.mark.thorough)])
def visitor(request, tmp_path):
    try:
        with request.param(tmp_path) as driver:
            yield Visitor(driver)
    except engines.MissingBrowserError as error:
        (pytest.fail if os.environ.get("CI") else pytest.skip)(str(error))


def test_a_learner_finds_a_chapter_solves_a_task_and_restores_it_from_a_backup(visitor, site, tmp_path):
    search_and_predict(visitor, site)
    answer = solve_a_task(visitor, site)

    visitor.driver.get(f"{site}/en/work.html")
    visitor.find("#files a")
    visitor.find("#download").click()
    backup = visitor.wait.until(
        lambda _driver: [one for one in tmp_path.rglob("faultlab-work*.json") if one.stat().st_size]
    )
    visitor.call(EVICT)
    visitor.driver.refresh()
    visitor.find("#empty")
    visitor.driver.find_element(By.ID, "backup").send_keys(str(backup[0]))
    visitor.find("#result:not(:empty, [data-failed])")
    assert visitor.call("() => " + entry("faultlab/progress/check/3.2-resilience/breaker.threshold"))
    visitor.find("#files a").click()
    assert visitor.until(f"() => jupyterapp.shell.currentWidget.context.isReady && {TASK}.source") == answer


def search_and_predict(visitor, site):
    visitor.driver.get(f"{site}/")
    visitor.find(".hero .fl-node")
    visitor.find(".open-search").click()
    visitor.find(".search input").send_keys("bulkhead")
    visitor.find(".search li a[href*='3.2-resilience.html']").click()

    visitor.find("button.fl-option").click()
    visitor.find("[data-action=explore]").click()
    predicted = visitor.find(".fl-finding").text
    # No recording has this setting, so the answer is Python's.
    visitor.find(".fl-slider input[type=range]").send_keys(Keys.ARROW_LEFT)
    visitor.until("() => document.querySelector('.fl-panel').dataset.seq > 0")
    assert visitor.find(".fl-finding").text != predicted
    assert visitor.call("() => document.querySelector('.python').dataset.state") in ("ready", "working")


def solve_a_task(visitor, site):
    visitor.driver.get(f"{site}/notebooks/index.html?path={EXERCISE}")
    visitor.until(READY)
    visitor.call(WRITE, "")
    visitor.until(FOCUS_TASK)
    keys = ActionChains(visitor.driver).send_keys("while 1: pass")
    keys.key_down(Keys.CONTROL).send_keys(Keys.ENTER).key_up(Keys.CONTROL).perform()
    # The cells above run first, and Interrupt has nothing to stop between two of them.
    visitor.until("() => jupyterapp.shell.currentWidget.model.sharedModel.cells.some((c) => c.execution_count >= 3)")
    visitor.until("() => jupyterapp.shell.currentWidget.sessionContext.session.kernel.status === 'busy'")
    visitor.wait.until(lambda _driver: visitor.call(STORED, EXERCISE) == "while 1: pass")
    visitor.find("[data-command='notebook:interrupt-kernel']").click()
    visitor.find(".jp-Dialog .jp-mod-warn").click()
    visitor.until(READY)

    answer = ANSWER.read_text("utf-8")
    visitor.call(WRITE, answer)
    assert visitor.call(RUN, 'check("breaker.threshold"') == []
    visitor.wait.until(lambda _driver: visitor.call(STORED, EXERCISE) == answer)
    visitor.until("() => !jupyterapp.status.isDirty")
    return answer
