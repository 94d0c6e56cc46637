"""Puts the site's version in the names of its script folders, as in `assets-3f9a0c1b77de/`.

Browsers cache each file separately, for as long as the host lets them, which can be years. With fixed names, a reader
who returned after a deployment would get old and new scripts that don't work together.

The rest of the build uses the plain names. An address is renamed if it's relative and starts a string, as in
"../assets/page.css", so don't assemble one from parts.
"""

import re
import shutil
from pathlib import Path

from web import tools

FOLDERS = ("assets", "build", "extensions", "python")
DIGITS = 12
ADDRESS = re.compile(rf"""(["`](?:(?:\.\.?/)+|\{{root\}})(?:{"|".join(FOLDERS)}))(?:-[0-9a-f]{{{DIGITS}}})?(?=[/"])""")
# Only our own files need rewriting. JupyterLite's scripts get these addresses from the page.
REFERRERS = ("*.html", "*/*.html", "assets/*.js", "extensions/faultlab*/**/*.js", "python/first.mjs")


def remove_version(site: Path) -> None:
    """Give an earlier build's folders their plain names, so that the next build updates them."""
    for name in FOLDERS:
        for folder in site.glob(f"{name}-{'[0-9a-f]' * DIGITS}"):
            shutil.rmtree(site / name, ignore_errors=True)
            folder.rename(site / name)


def add_version(site: Path) -> None:
    folders = [site / name for name in FOLDERS if (site / name).is_dir()]
    files = sorted(path for folder in folders for path in folder.rglob("*") if path.is_file())
    version = tools.digest(*files)[:DIGITS]
    for pattern in REFERRERS:
        for path in site.glob(pattern):
            tools.write(path, ADDRESS.sub(rf"\1-{version}", path.read_text("utf-8")))
    for folder in folders:
        folder.rename(site / f"{folder.name}-{version}")
