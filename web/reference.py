"""Build the API reference from `docs/reference` with Sphinx. Any warning, such as a broken link, fails the build.

Sphinx reads a temporary copy of the sources. That lets the Markdown pages keep links that work in the repository, and
lets the reference include the guides that it depends on, even if the repository isn't published.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from faultlab.authoring.badge import site_repository
from faultlab.authoring.build import ROOT
from web import tools

SOURCES = ROOT / "docs" / "reference"
GUIDES = tuple(ROOT / "docs" / f"{name}.md" for name in ("test-client", "real-cluster", "writing-checks"))
# Code comes first in the pattern so that `handlers[0](ctx)` isn't taken for a link.
CODE_OR_LINK = re.compile(
    r"^```.*?^```|`[^`\n]*`|\[(?P<text>[^\]]+)\]\((?!https?://)(?P<path>[^)#\s]+)(?P<fragment>#[^)\s]*)?\)",
    re.DOTALL | re.MULTILINE,
)
CHAPTER_LINK = re.compile(r"(?<=\]\()\.\./\.\./(?P<path>docs/[^)#\s]+)")
TRANSLATION_LINK = re.compile(r"^\[Русский\]\(.*\)\n", re.MULTILINE)


def build(target: Path) -> None:
    packages = tools.install("reference.txt", tools.BUILD / "reference-tools")
    environment = os.environ | {"PYTHONPATH": str(packages), "FAULTLAB_LANGUAGE": "en"}
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary).resolve()
        sources = work / "sources"
        shutil.copytree(SOURCES, sources, ignore=shutil.ignore_patterns(".ipynb_checkpoints"))
        shutil.copyfile(tools.HERE / "page" / "icon.svg", sources / "icon.svg")
        for page in (*SOURCES.glob("*.md"), *GUIDES):
            (sources / page.name).write_text(with_site_links(page, site_repository()), encoding="utf-8")
        command = [sys.executable, "-m", "sphinx", "--quiet", "--no-color", "--nitpicky", "--fail-on-warning"]
        command += ["--doctree-dir", str(work / "doctrees"), str(sources), str(work / "html")]
        result = subprocess.run(command, env=environment, capture_output=True, text=True)
        if result.returncode:
            warnings = result.stderr.replace(str(sources), "docs/reference").strip()
            raise tools.SiteError(f"The API reference didn't build:\n{warnings}")
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(work / "html", target)


def with_reference_links(source: str) -> str:
    """Return a chapter's Markdown with its links to the docs pointed at the site's copy, which is in English."""

    def rewrite_link(match: re.Match[str]) -> str:
        file = ROOT / match["path"].replace(".ru.md", ".md")
        if file.parent != SOURCES and file not in GUIDES:
            raise tools.SiteError(f"A chapter links to {match['path']}, so add it to GUIDES in web/reference.py.")
        return f"../reference/{file.stem}.html"

    return CHAPTER_LINK.sub(rewrite_link, source)


def with_site_links(page: Path, repository: str) -> str:
    """Return a Markdown page with its links pointed at the reference's own pages, or else at `repository`."""

    def rewrite_link(match: re.Match[str]) -> str:
        if match["path"] is None:  # code, not a link
            return match[0]
        text, fragment = match["text"], match["fragment"] or ""
        file = (page.parent / match["path"]).resolve()
        if not file.exists():
            raise tools.SiteError(f"{page.name} links to {match['path']}, which doesn't exist.")
        if file.parent == SOURCES or file in GUIDES:
            return f"[{text}]({file.name}{fragment})"
        if file == ROOT:
            return f"[{text}]({repository})" if repository else text
        path = file.relative_to(ROOT).as_posix()
        if repository:
            return f"[{text}]({repository}/blob/HEAD/{path}{fragment})"
        return f"{text} (`{path}` in the repository)"

    return CODE_OR_LINK.sub(rewrite_link, TRANSLATION_LINK.sub("", page.read_text("utf-8")))
