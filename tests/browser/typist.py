"""A learner who types numbered words into a notebook while things go wrong, and the places where it's stored."""

import contextlib
import json
import random
import shutil
import sys
import time
from collections import defaultdict

from faultlab.atomic import atomic_write
from faultlab.authoring.build import ROOT
from tests.browser.conftest import TOKEN, free_port, running
from tests.journeys import PATIENCE_MS
from tests.waiting import until

NAME = "3.2-resilience"
NOTEBOOK = "jupyterapp.shell.currentWidget"
# An exercise moves the cursor once, when its results have loaded.
IS_OPEN = """(path) => {
  const panel = window.jupyterapp?.shell.currentWidget;
  if (panel?.context?.path !== path || document.getElementById("jupyterlab-splash")) return false;
  return Boolean(panel.node.querySelector(".fx-loading[hidden], [data-fx-status]:is(.fx-reading *)"));
}"""
PLACE_CURSOR = f"""(id) => {{
  const notebook = {NOTEBOOK}.content;
  const cell = notebook.widgets.find(({{ model }}) => model.id === id);
  if (notebook.activeCell === cell && cell.editor?.hasFocus()) {{
    cell.editor.setCursorPosition(cell.editor.getPositionAt(cell.model.sharedModel.source.length));
    return true;
  }}
  notebook.activeCellIndex = notebook.widgets.indexOf(cell);
  {NOTEBOOK}.node.querySelector(".fx-gate [data-key=skip]")?.click();
  cell.inputHidden = false;
  cell.node.scrollIntoView();
  notebook.mode = "edit";
  cell.editor?.focus();
  return false;
}}"""
SOURCES = f"Object.fromEntries({NOTEBOOK}.model.sharedModel.cells.map((cell) => [cell.id, cell.source]))"
STORED_FILES = "async () => [...(await (await import('../assets-current/storage.js')).withFiles()).values()]"


def sources(notebook):
    return {cell["id"]: "".join(cell["source"]) for cell in notebook["cells"]}


def with_word(notebook, cell_id, word):
    cells = [c | {"source": "".join(c["source"]) + word} if c["id"] == cell_id else c for c in notebook["cells"]]
    return notebook | {"cells": cells}


def wait_for(page, condition, patience_s=PATIENCE_MS / 1000):
    """Returns whether the condition came true."""
    deadline = time.monotonic() + patience_s
    while not (result := condition()) and time.monotonic() < deadline:
        page.wait_for_timeout(100)
    return result


class Server(contextlib.ExitStack):
    """A clone whose JupyterLab can be stopped and started again at the same address."""

    def __init__(self, folder, path):
        super().__init__()
        self.root, self.home, self.path, self.port = folder / "clone", folder / "home", path, free_port()
        self.home.mkdir()
        # With more exercises, the server would keep a core busy preparing them.
        for name in ("course/en", "course/src", f"exercises/en/{NAME}"):
            shutil.copytree(ROOT / name, self.root / name)
        (self.root / "solutions").mkdir()
        shutil.copy(ROOT / "solutions" / f"{NAME}.md", self.root / "solutions")
        shutil.copytree(ROOT / "exercises/en" / NAME, self.root / "work" / NAME)
        self.address = f"http://127.0.0.1:{self.port}/lab/tree/{path}?token={TOKEN}"
        self.start()

    def start(self):
        self.enter_context(
            running([sys.executable, "-m", "autograder.cli", "lab"], self.root, self.home, port=self.port)
        )

    @property
    def file(self):
        own_copy = self.root / "work" / self.path
        return own_copy if own_copy.exists() else self.root / self.path

    def read(self, _page=None):
        return json.loads(self.file.read_bytes())

    def write(self, notebook):
        atomic_write(self.file, json.dumps(notebook))

    def copies(self, _page=None):
        return [json.loads(path.read_bytes()) for path in (self.root / "work/kept").glob("*.ipynb")]


class Site:
    path = f"exercises/en/{NAME}/{NAME}.ipynb"

    def __init__(self, address):
        self.address = f"{address}/notebooks/index.html?path={self.path}"

    @classmethod
    def original(cls):
        return json.loads((ROOT / cls.path).read_bytes())

    def read(self, page):
        stored = [file["content"] for file in page.evaluate(STORED_FILES) if file["path"] == self.path]
        return stored[0] if stored else self.original()

    def copies(self, page):
        files = page.evaluate(STORED_FILES)
        return [file["content"] for file in files if file["type"] == "notebook" and file["path"] != self.path]


class Typist:
    """Each writer has a cell of their own, and there's one that they all share."""

    def __init__(self, browser_context, place, cell_ids, seed):
        self.context, self.place, self.random = browser_context, place, random.Random(seed)
        *own_cells, self.shared_cell = cell_ids
        self.own_cells = dict(zip(("first tab", "second tab", "editor"), own_cells, strict=True))
        self.words = defaultdict(list)  # by cell
        self.writers = defaultdict(set)  # by cell
        self.tabs = {}
        self.go_to("first tab")

    def load(self):
        self.page.goto(self.place.address)
        until(self.page, IS_OPEN, arg=self.place.path)
        self.page.wait_for_timeout(500)

    def go_to(self, tab):
        self.tab = tab
        if tab in self.tabs:
            self.page = self.tabs[tab]
            self.page.bring_to_front()
        else:
            self.page = self.tabs[tab] = self.context.new_page()
            self.page.on("dialog", lambda prompt: prompt.accept())  # "Leave site?"
            self.load()
        self.pick_cell()

    def cell_for(self, writer):
        return self.shared_cell if self.random.random() < 0.25 else self.own_cells[writer]

    def pick_cell(self):
        self.cell = self.cell_for(self.tab)
        until(self.page, PLACE_CURSOR, arg=self.cell)

    def next_word(self, writer, cell):
        word = f" #w{sum(map(len, self.words.values())):03}"
        self.words[cell].append(word)
        self.writers[cell].add(writer)
        return word

    def type(self):
        """Nothing here puts the cursor back, so whatever takes the focus also takes the next words."""
        for _ in range(self.random.randint(2, 4)):
            self.page.wait_for_timeout(self.random.choice([0, 0, 100, 450, 900]))
            word = self.next_word(self.tab, self.cell)
            if self.cell == self.shared_cell:
                # Another writer's text could arrive in the middle of a word.
                self.page.keyboard.insert_text(word)
            else:
                self.page.keyboard.type(word, delay=10)
        assert not self.page.locator(".jp-Dialog").count(), self.page.locator(".jp-Dialog").all_inner_texts()

    def missing(self):
        saved = sources(self.place.read(self.page))
        copies = [sources(copy) for copy in self.place.copies(self.page)]
        missing = []
        for cell, words in self.words.items():
            if len(self.writers[cell]) > 1:
                missing += [word for word in words if all(word not in version[cell] for version in [saved, *copies])]
            elif saved[cell].count(" #w") != len(words) or not saved[cell].endswith("".join(words)):
                missing.append(f"{cell} should end with {''.join(words)!r}, not {saved[cell][-6 * len(words) :]!r}")
        return missing

    def wait_until_saved(self):
        wait_for(self.page, lambda: not self.missing(), patience_s=30)
        assert self.missing() == []

    def check(self):
        self.wait_until_saved()
        for page in self.tabs.values():
            assert wait_for(page, lambda page=page: page.evaluate(SOURCES) == sources(self.place.read(page)), 30)
        assert self.missing() == []
        if len(self.writers[self.shared_cell]) < 2:
            assert self.place.copies(self.page) == []
