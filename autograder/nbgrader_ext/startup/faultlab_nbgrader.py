"""Makes nbgrader also look for `nbgrader_config.py` in a subfolder of Jupyter's folders, where we install `config.py`.

nbgrader has no plugins for configuration and no `.d` folder, and the files that it reads belong to the machine's other
courses too. So this folder's files are installed at the top of site-packages, where the `.start` file runs `install`
whenever Python starts. Python 3.14 reads the `.pth` file instead.

Nothing happens until nbgrader is imported. This uses none of our other code, so that a broken install still reaches
`config.py`, which then turns autograding off.

PYTEST_DONT_REWRITE: otherwise, pytest warns that this module was imported before the plugin in the same distribution.
"""

import os
import sys

TYPE_CHECKING = False  # importing `typing` would slow down every program in the environment
if TYPE_CHECKING:
    from collections.abc import Sequence
    from importlib.machinery import ModuleSpec
    from types import ModuleType


def install() -> None:
    if Finder not in sys.meta_path:
        sys.meta_path.insert(0, Finder)


class Finder:
    """Extends the base class of nbgrader's commands and Lab extensions as soon as its module is imported."""

    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        if name != "nbgrader.apps.baseapp":
            return None
        from importlib.machinery import PathFinder, SourceFileLoader

        class Loader(SourceFileLoader):
            def exec_module(self, module: ModuleType) -> None:
                super().exec_module(module)
                module.NbGrader.config_file_paths = _with_our_folders(module.NbGrader.config_file_paths)

        spec = PathFinder.find_spec(name, path, target)
        if spec and spec.origin:
            spec.loader = Loader(name, spec.origin)
        return spec


def _with_our_folders(usual_folders: property) -> property:
    from jupyter_core.paths import jupyter_config_path

    def folders(app: object) -> list[str]:
        ours = [os.path.join(folder, "faultlab_nbgrader") for folder in jupyter_config_path()]
        return [*usual_folders.__get__(app), *ours]

    return property(folders)
