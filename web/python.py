"""Build the reader's Python: Pyodide, the course, and the packages that it needs, as files next to the pages.

    build(Path("build/site"))       writes build/site/python/

| In `python/`                    | What it is                                                                        |
|---------------------------------|-----------------------------------------------------------------------------------|
| `pyodide*`, `python_stdlib.zip` | Pyodide's npm package                                                             |
| `*.whl`                         | downloaded on import; matplotlib and others come from Pyodide's CDN instead       |
| `VERSION/`                      | the scripts in `runtime/`, the archives (`archives.py`), and the memory snapshots |
| `start.mjs`, `kernel.mjs`       | entry points, which re-export the scripts in `VERSION/`                           |
| `runtime.json`                  | what a page downloads from `VERSION/`                                             |

VERSION is a hash of the folder's inputs, under which the build caches the snapshots. The snapshots and archives are
gzipped. They aren't named `.gz`, because some servers would declare that as a content encoding.
"""

import hashlib
import json
import re
import shutil
import tarfile
import tempfile
import tomllib
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from faultlab.atomic import atomic_folder
from faultlab.authoring.build import ROOT
from web import archives, tools
from web.archives import CACHE, NODE_SCRIPTS
from web.tools import HERE, SiteError, copy, write_json

RUNTIME = HERE / "runtime"
WHEELS = HERE / "wheels.txt"
CORE_FILES = ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "python_stdlib.zip")
# The checksum of the `pyodide` npm package, at the version in pyproject.toml.
CORE_SHA256 = "9a52704e0ae5b07aaacb8e4fed9f1658e8024694a078695ea45ac79dee4cefcb"

PAGE_PACKAGES = {"babel", "markupsafe", "traitlets"}  # the packages that a page starts with; a notebook gets more
ON_DEMAND = {"networkx", "urllib3"}  # these stay separate wheels, which are downloaded when a cell imports them
# MarkupSafe publishes no pure wheel, but each of its wheels has a pure-Python fallback. We pick a rare platform so that
# the other packages still resolve to their pure wheels, and `archives.useful_files` drops the compiled extension.
_PLATFORMS = ("--platform=any", "--platform=manylinux_2_31_riscv64")
KERNEL_WHEELS = ("ipykernel", "piplite", "pyodide_kernel")  # the wheels that come with JupyterLite's kernel extension


def build(target: Path) -> None:
    folder = target / "python"
    shutil.rmtree(folder, ignore_errors=True)
    core = fetch_pyodide()
    wheels = fetch_wheels()
    copy([core / name for name in CORE_FILES], folder)
    lockfile = rewrite_lockfile(json.loads((core / "pyodide-lock.json").read_text("utf-8")), wheels)
    write_json(folder / "pyodide-lock.json", lockfile)
    # Pyodide also downloads the wheels that other packages depend on, as matplotlib does on `packaging`.
    entries = [package for name, package in lockfile["packages"].items() if not name.endswith("-tests")]
    dependencies = {name for package in entries for name in package["depends"]}
    copy([wheel for wheel in wheels if package_name(wheel) in ON_DEMAND | dependencies], folder)

    inputs = [*sorted(RUNTIME.glob("*.mjs")), *archives.compile_archives(archive_contents(wheels), core)]
    imports = archives.chapter_imports()
    version = tools.digest(NODE_SCRIPTS / "freeze.mjs", Path(__file__), imports.encode(), *inputs)[:12]
    copy(inputs, folder / version)
    copy(snapshots(folder / version, imports), folder / version)
    for name in ("start.mjs", "kernel.mjs"):
        tools.write(folder / name, f'export * from "./{version}/{name}";\n')
    write_json(folder / "runtime.json", {"page": [f"{version}/page.snapshot", f"{version}/chapters.archive"]})


def archive_contents(wheels: list[Path]) -> dict[str, archives.Files]:
    files = {"course": archives.course_files(), "grader": archives.grader_files(), "page": {}, "notebook": {}}
    for wheel in wheels:
        if package_name(wheel) not in ON_DEMAND:
            files["page" if package_name(wheel) in PAGE_PACKAGES else "notebook"] |= archives.useful_files(wheel)
    return files


def snapshots(folder: Path, imports: str) -> list[Path]:
    """Return the page and notebook snapshots of the Python in `folder`, and the archive that goes with the page's."""
    cached = CACHE / f"snapshots-{folder.name}"
    if not cached.exists():
        with archives.caching(cached) as staging, ThreadPoolExecutor() as pool:
            notebook = pool.submit(freeze, folder, staging / "notebook.snapshot")
            bytecode = freeze(folder, staging / "page.snapshot", imports)
            files = archives.read(folder / "course.archive") | archives.read(folder / "page.archive")
            archives.pack(archives.for_chapters(files, **bytecode), staging / "chapters.archive")
            notebook.result()
    return sorted(cached.iterdir())


def freeze(folder: Path, snapshot: Path, imports: str = "") -> dict[str, list[str]]:
    """Save a snapshot. Return the loaded bytecode files before ("saved") and after ("imported") running `imports`."""
    script = str(NODE_SCRIPTS / "freeze.mjs")
    return dict(json.loads(tools.node(script, str(folder.resolve()), snapshot.stem, str(snapshot), imports)))


def cdn_address() -> str:
    """Return the CDN address of Pyodide's other packages, which is the only external host that the site uses."""
    return str(tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["tool"]["faultlab"]["pyodide"])


def fetch_pyodide() -> Path:
    """Return the folder with Pyodide's npm package, which is downloaded and verified on first use."""
    folder = CACHE / f"pyodide-{CORE_SHA256[:12]}"
    if folder.exists():
        return folder
    version = re.search(r"/v([\d.]+)/", cdn_address())
    if not version:
        raise SiteError("pyproject.toml: the address of Pyodide does not name its version, as in .../v314.0.6/full/")
    CACHE.mkdir(parents=True, exist_ok=True)
    tools.npm("pack", "--silent", f"pyodide@{version[1]}", folder=CACHE)
    package = CACHE / f"pyodide-{version[1]}.tgz"
    unpack(package, CORE_SHA256, folder)
    package.unlink()
    return folder


def unpack(package: Path, sha256: str, folder: Path) -> None:
    actual = hashlib.sha256(package.read_bytes()).hexdigest()
    if actual != sha256:
        raise SiteError(f"{package.name} is not the file that was checked: its SHA-256 is {actual}, not {sha256}")
    with tarfile.open(package) as archive, tempfile.TemporaryDirectory(dir=folder.parent) as staging:
        archive.extractall(staging)
        Path(staging, "package").rename(folder)


def fetch_wheels() -> list[Path]:
    """Return the wheels in `wheels.txt`, downloading them if that file has changed, and the kernel's own."""
    folder = CACHE / f"wheels-{tools.digest(WHEELS)[:12]}"
    if not folder.exists():
        options = ("--no-deps", "--only-binary=:all:", "--python-version=3.14", *_PLATFORMS)
        with atomic_folder(folder) as staging:
            tools.pip("download", *options, "--require-hashes", "-r", str(WHEELS), "-d", str(staging))
    extension = tools.install() / "share/jupyter/labextensions/@jupyterlite/pyodide-kernel-extension/static/pypi"
    bundled = [path for name in KERNEL_WHEELS for path in extension.glob(f"{name}-*.whl")]
    return sorted(folder.glob("*.whl")) + bundled


def package_name(wheel: Path) -> str:
    return wheel.name.split("-")[0].lower().replace("_", "-")


def rewrite_lockfile(lockfile: dict, wheels: list[Path]) -> dict:
    """Update Pyodide's lock file to serve `wheels` from the site and every other package from the CDN."""
    address = cdn_address()
    for package in lockfile["packages"].values():
        package["file_name"] = address + package["file_name"]
        if package.get("name") == "matplotlib":
            # A notebook's kernel downloads a package when a cell imports one of these names.
            package["imports"].append("faultlab.plots")
    for wheel in wheels:
        name, version = package_name(wheel), wheel.name.split("-")[1]
        with zipfile.ZipFile(wheel) as archive:
            tops = {path.split("/")[0] for path in archive.namelist()}
        lockfile["packages"][name] = {
            "name": name,
            "version": version,
            "file_name": wheel.name,
            "install_dir": "site",
            "package_type": "package",
            "sha256": hashlib.sha256(wheel.read_bytes()).hexdigest(),
            "imports": sorted(top.removesuffix(".py") for top in tops if not top.endswith((".dist-info", ".data"))),
            "depends": [],
            "unvendored_tests": False,
        }
    return lockfile
