"""The repository's public address, and the links that depend on it: the course site, Binder, and `git clone`.

The address is `[tool.faultlab] repository` in pyproject.toml, and it's empty until someone publishes the course. Pages
don't spell it out. Each has a block that `make set-repository URL=...` regenerates, so an unpublished copy has no dead
links:

    <!-- links: readme en -->
    <!-- /links -->
"""

import argparse
import importlib.metadata
import os
import re
import sys
import tomllib
from pathlib import Path
from urllib.parse import quote, urlsplit

from faultlab.i18n import N_, _, speaking

ROOT = Path(__file__).resolve().parents[3]

READMES = {"README.md": "en", "README.ru.md": "ru"}
INDEX = "course/src/index.md"
# mybinder.org's provider codes. Any other host uses its generic `git` provider.
PROVIDERS = {"github.com": "gh", "gitlab.com": "gl"}
SITES = {"github.com": "github.io", "gitlab.com": "gitlab.io"}  # the domain of each host's static sites
BINDER_BADGE = "https://mybinder.org/badge_logo.svg"

BLOCK = re.compile(r"^<!-- links: (\w+) (\w+) -->\n.*?^<!-- /links -->$", re.DOTALL | re.MULTILINE)
_CLONE = re.compile(r"git clone (?:<repository URL>|https://\S+)")
# What each kind of block says once there's an address, and what it says until then.
PUBLISHED = {
    "readme": N_(
        "**[Open the course in your browser]({site})** · [![Launch on Binder]({badge})]({binder}) · "
        "`git clone {address}`"
    ),
    "index": N_("Open [the course site]({site}), launch [Binder]({binder}), or clone [the repository]({address})."),
    "site": N_(
        "You're on the course site now. You can also launch [Binder]({binder}) or clone [the repository]({address})."
    ),
    "pip": N_('To install without a checkout, pass pip `"faultlab[lab] @ git+{address}"` instead of the path.'),
}
UNPUBLISHED = {
    "index": N_(
        "The site and Binder need a published copy of the course. To publish one, see `docs/publishing.md`. In a "
        "class, ask your instructor for a link."
    ),
    "site": N_("You're on the course site now."),
}


def repository(root: Path = ROOT) -> str:
    """Return the public address in pyproject.toml, or "" if the course isn't published."""
    return tomllib.loads((root / "pyproject.toml").read_text(encoding="utf-8"))["tool"]["faultlab"]["repository"]


def public_address() -> str:
    try:
        return repository()
    except OSError:  # an installed wheel has no pyproject.toml, but its metadata has the address
        urls = importlib.metadata.metadata("faultlab").get_all("Project-URL") or []
        return next((url.partition(", ")[2] for url in urls if url.startswith("Repository, ")), "")


def launch_url(address: str, language: str) -> str:
    parts = urlsplit(address)
    provider = PROVIDERS.get(parts.netloc, "git")
    project = address if provider == "git" else parts.path.strip("/").removesuffix(".git")
    # Only the GitHub provider takes the project's slashes unescaped.
    spec = project if provider == "gh" else quote(project, safe="")
    return f"https://mybinder.org/v2/{provider}/{spec}/HEAD?urlpath=lab/tree/course/{language}/index.ipynb"


def site_url(address: str) -> str:
    parts = urlsplit(address)
    if parts.netloc not in SITES:
        return f"{address}/"
    owner, _slash, project = parts.path.strip("/").removesuffix(".git").partition("/")
    host = f"{owner}.{SITES[parts.netloc]}"
    # A repository that's named after its owner's domain is served at the root.
    return f"https://{host}/" if project.lower() == host.lower() else f"https://{host}/{project}/"


def with_links(text: str, address: str, kind: str | None = None) -> str:
    """Regenerate the link blocks and clone commands in Markdown. `kind` overrides the kind that each block names."""

    def regenerate(match: re.Match[str]) -> str:
        block_kind, language = match.groups()
        line = (PUBLISHED if address else UNPUBLISHED).get(kind or block_kind, "")
        links = {"site": site_url(address), "binder": launch_url(address, language), "badge": BINDER_BADGE}
        with speaking(language):
            body = f"\n{_(line, address=address, **links)}\n\n" if line else ""
        return f"<!-- links: {block_kind} {language} -->\n{body}<!-- /links -->"

    return BLOCK.sub(regenerate, _CLONE.sub(f"git clone {address or '<repository URL>'}", text))


def site_repository() -> str:
    """Return the address for the static site to link to. GitHub Actions supplies it, so forks link to themselves."""
    server, name = os.environ.get("GITHUB_SERVER_URL"), os.environ.get("GITHUB_REPOSITORY")
    return f"{server}/{name}" if server and name else repository()


def with_site_links(text: str) -> str:
    return with_links(text, site_repository(), "site")


def _with_address(pyproject: str, address: str) -> str:
    pyproject = re.sub(r'(?m)^repository = ".*"$', f'repository = "{address}"', pyproject)
    urls = f'[project.urls]\nRepository = "{address}"\n'
    return re.sub(r'(?m)^\[project\.urls\]\n(?:Repository = ".*"\n)?', urls, pyproject)


def set_repository(address: str, root: Path = ROOT) -> list[str]:
    """Record the address and regenerate every link to it. Returns the names of the files that changed."""
    # The address goes into TOML, Markdown, and shell commands, so it can't contain anything that they'd interpret.
    if not re.fullmatch(r"https://[\w.-]+(?::\d+)?(?:/[\w.~%+-]+)+/?", address):
        raise ValueError(f"{address!r} is not the https address of a repository. Use URL=https://github.com/you/repo.")
    address = address.rstrip("/").removesuffix(".git")
    changed = []
    pages = [*sorted(root.glob("*.md")), root / INDEX, *sorted(root.glob("docs/*.md"))]
    for path in (root / "pyproject.toml", *pages):
        name = path.relative_to(root).as_posix()
        text = path.read_text(encoding="utf-8")
        updated = _with_address(text, address) if name == "pyproject.toml" else with_links(text, address)
        if updated != text:
            path.write_text(updated, encoding="utf-8")
            changed.append(name)
    return changed


def main(arguments: list[str] | None = None) -> int:
    description = "Set the repository's address."
    parser = argparse.ArgumentParser(prog="python -m faultlab.authoring.badge", description=description)
    parser.add_argument("url", help="such as https://github.com/owner/repository")
    try:
        changed = set_repository(parser.parse_args(arguments).url)
    except ValueError as error:
        print(error, file=sys.stderr)
        return 1
    print(f"Updated {', '.join(changed)}." if changed else "The address is already set; nothing changed.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
