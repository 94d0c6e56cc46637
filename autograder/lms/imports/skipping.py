"""Which files an import ignores: hidden files, clutter from operating systems and Python, and virtual environments."""

from collections import defaultdict
from collections.abc import Collection, Iterable

from autograder.submissions.files import ENVIRONMENT_MARKERS, PACKAGE_FOLDERS

LITTER = {"__macosx", "__pycache__", "thumbs.db", "desktop.ini", "venv"}
# What `python -m venv .` adds to a project folder. `lib` isn't listed: learners keep modules there too.
ENVIRONMENT_PARTS = {*ENVIRONMENT_MARKERS, "bin", "scripts", "include", "share", "etc", "lib64"}

Parts = tuple[str, ...]


def is_litter(parts: Parts) -> bool:
    return not parts or parts[-1].endswith(".pyc") or any(p.startswith(".") or p.lower() in LITTER for p in parts)


def is_environment(name: str, children: Collection[str], beside_notebook: bool) -> bool:
    """Whether to skip a whole folder. `beside_notebook` says whether its parent contains a notebook.

    After `python -m venv .`, the project folder is an environment too, so one with the only notebook stays. Folders
    of installed packages never do, and `wanted` has already dropped any that's named `venv`."""
    is_project = has_notebook(children) and not beside_notebook
    has_marker = not ENVIRONMENT_MARKERS.isdisjoint(children)
    return name in PACKAGE_FOLDERS or (has_marker and not is_project)


def has_notebook(names: Iterable[str]) -> bool:
    return any(".ipynb" in name.lower() and not name.startswith(".") for name in names)


def wanted(children: Collection[str]) -> set[str]:
    """Return the entries to import from a folder that isn't skipped."""
    unwanted = set() if ENVIRONMENT_MARKERS.isdisjoint(children) else ENVIRONMENT_PARTS
    if "conda-meta" in children:
        unwanted = unwanted | {"lib"}  # conda puts the whole standard library there
    return {name for name in children if name.lower() not in unwanted and not is_litter((name,))}


class Listing:
    """Applies these rules to an archive, given the paths of all its members."""

    def __init__(self, paths: Iterable[Parts], depth_max: int) -> None:
        self.depth_max = depth_max
        self.environments: set[Parts] = set()
        children: dict[Parts, set[str]] = defaultdict(set)
        for parts in paths:
            for depth, name in enumerate(parts[:depth_max]):
                children[parts[:depth]].add(name)
        with_notebook = {folder for folder, names in children.items() if has_notebook(names)}
        subfolders = children.keys() - {()}
        self._skipped = {sub for sub in subfolders if is_environment(sub[-1], children[sub], sub[:-1] in with_notebook)}
        self._wanted = {folder: wanted(names) for folder, names in children.items()}

    def keeps(self, parts: Parts) -> bool:
        """Return whether to import a file. If it's inside a skipped environment, also add that to `environments`."""
        for depth, name in enumerate(parts[: self.depth_max]):
            if parts[:depth] in self._skipped:
                self.environments.add(parts[:depth])
                return False
            if name not in self._wanted[parts[:depth]]:
                return False
        return not is_litter(parts)
