"""Modules under the names they had."""

import importlib
import pickle
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType

import pytest

from faultlab.legacy import moved

FILES = {
    "shop/__init__.py": "from faultlab.legacy.moved import old_names\n"
    "old_names({'shop.till': 'shop.front.till', 'shop.attic': 'shop.cellar', 'shop.sign': 'shop.front.sign'})\n",
    "shop/front/__init__.py": "",
    "shop/front/till.py": "class Coin: pass\ncoins = []\nif __name__ == '__main__': print('ran', __spec__.name)\n",
    "shop/front/sign.py": "import pathlib\nprint(pathlib.Path(__file__).parent.name)\n",
    "shop/office/__init__.py": "from faultlab.legacy.moved import old_attributes\n"
    "__getattr__ = old_attributes(__name__, 'shop.office.desk')\n",
    "shop/office/desk.py": "from typing import Any\nfrom math import pi as pi\npens = []\n_key = 1\n",
    "shop/office/safe.py": "",
    "shop/cellar/__init__.py": "",
    "shop/cellar/__main__.py": "print('ran the package')\n",
    "shop/cellar/wine.py": "bottles = []\n",
}


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(moved._OLD_NAMES, "new", dict(moved._OLD_NAMES.new))
    yield tmp_path
    for name in [n for n in sys.modules if n.partition(".")[0] == "shop"]:
        del sys.modules[name]


def imported(name: str) -> ModuleType:
    return importlib.import_module(name)


@pytest.mark.parametrize("first", ["shop.till", "shop.front.till"])
def test_an_old_name_is_the_same_module_whichever_is_imported_first(shop: Path, first: str) -> None:
    imported(first)
    assert imported("shop.till") is imported("shop.front.till")
    assert imported("shop").till is imported("shop.front").till
    now = imported("shop.till")
    assert (now.__name__, now.__spec__.name) == ("shop.front.till", "shop.front.till")


def test_every_form_of_import_knows_an_old_name(shop: Path) -> None:
    seen: dict = {}
    exec("import shop.till\nimport shop.till as a\nfrom shop import till as b\nfrom shop.till import coins", seen)
    assert seen["a"] is seen["b"] is seen["shop"].till is imported("shop.front.till")
    assert seen["coins"] is seen["a"].coins


def test_a_patch_by_the_old_name_holds_under_the_new_one(shop: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shop.till.coins", [5])
    assert imported("shop.front.till").coins == [5]


def test_a_module_in_a_package_that_moved_is_loaded_once(shop: Path) -> None:
    assert imported("shop.attic.wine") is imported("shop.cellar.wine")


def test_what_was_pickled_under_an_old_name_opens_as_todays_class(shop: Path) -> None:
    coin = imported("shop.front.till").Coin()
    old = pickle.dumps(coin, protocol=0).replace(b"shop.front.till", b"shop.till")
    assert b"shop.till" in old
    assert type(pickle.loads(old)) is type(coin)


@pytest.mark.parametrize(
    ("name", "said"), [("shop.till", "ran shop.till"), ("shop.attic", "ran the package"), ("shop.sign", "front")]
)
def test_an_old_name_runs_as_a_program(shop: Path, name: str, said: str) -> None:
    done = subprocess.run([sys.executable, "-m", name], cwd=shop, capture_output=True, text=True)
    assert (done.stdout.strip(), done.stderr) == (said, "")


def test_a_name_that_leads_nowhere_is_named_with_what_it_was(shop: Path) -> None:
    imported("shop")
    moved.old_names({"shop.stall": "shop.market"})
    with pytest.raises(ModuleNotFoundError, match=r"'shop\.market', which was 'shop\.stall'") as caught:
        imported("shop.stall")
    assert caught.value.name == "shop.stall"


def test_a_module_cannot_stand_for_one_inside_itself() -> None:
    with pytest.raises(ValueError, match=r"'shop' cannot stand for 'shop\.till'"):
        moved.old_names({"shop": "shop.till"})


def test_a_module_that_never_was_is_missing_as_ever(shop: Path) -> None:
    with pytest.raises(ModuleNotFoundError, match=r"No module named 'shop\.door'"):
        imported("shop.door")


def test_a_module_that_became_a_package_keeps_its_public_names(shop):
    star = {}
    exec("from shop.office import *", star)
    assert star["pens"] is imported("shop.office").pens is imported("shop.office.desk").pens
    assert not hasattr(imported("shop.office"), "_key")
    with pytest.raises(ImportError, match="cannot import name 'ink'"):
        exec("from shop.office import ink")


def test_a_star_import_gives_what_is_defined_or_reexported_but_no_other_import(shop):
    assert imported("shop.office").__all__ == ["pens", "pi"]


def test_importing_a_submodule_does_not_load_the_old_names(shop):
    exec("from shop.office import safe")
    assert "shop.office.desk" not in sys.modules
