"""A stand-in for Pyodide's CDN, which tests can't reach, made of the closest wheels on PyPI.

| Package                | What the stand-in serves                                                            |
|------------------------|-------------------------------------------------------------------------------------|
| Pure Python packages   | The versions in Pyodide's lock file                                                 |
| numpy, contourpy       | Their makers' WebAssembly builds, which are newer than Pyodide's                    |
| matplotlib             | The Python code of Pyodide's version, with `compiled.py` in place of its extensions |
| kiwisolver, pillow     | Empty wheels, because `compiled.py` replaces them too                               |
"""

import hashlib
import io
import zipfile
from pathlib import Path

from web import python, tools
from web.archives import CACHE

WASM = {"numpy": "numpy>=2.6.0rc1,<2.7", "contourpy": "contourpy>=1.4,<1.5"}
EMPTY = ("kiwisolver", "pillow")
PYTHON = "--python-version=3.14"
IN_BROWSER = (PYTHON, "--platform=pyemscripten_2026_0_wasm32")


def download(requirement, *options):
    folder = CACHE / "cdn" / tools.digest(" ".join([requirement, *options]).encode())[:12]
    if not any(folder.glob("*.whl")):
        tools.pip("download", "--no-deps", "--only-binary=:all:", *options, requirement, "-d", str(folder))
    return next(folder.glob("*.whl"))


def packed(files):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return data.getvalue()


def wheel(name, version):
    if name in EMPTY:
        return packed({f"{name}-{version}.dist-info/METADATA": f"Name: {name}\nVersion: {version}\n"})
    if name != "matplotlib":
        return download(WASM.get(name, f"{name}=={version}"), *IN_BROWSER).read_bytes()
    with zipfile.ZipFile(download(f"matplotlib=={version}", PYTHON)) as archive:
        files = {path: archive.read(path) for path in archive.namelist() if not path.endswith((".so", "/"))}
    files["compiled.py"] = Path(__file__).with_name("compiled.py").read_bytes()
    code = files["matplotlib/__init__.py"]
    files["matplotlib/__init__.py"] = b"import compiled\n" + code + b"\ncompiled.replace_layout()\n"
    return packed(files)


def serve(context, site):
    """Answer a browser context's requests for matplotlib and the packages that the site's lock file says it needs."""
    listed = context.request.get(f"{site}/python-current/pyodide-lock.json").json()
    wheels = {}
    needed = ["matplotlib"]
    while needed:
        name = needed.pop()
        package = listed["packages"][name]
        needed += package["depends"]
        if package["file_name"].startswith(python.cdn_address()):
            data = wheels[package["file_name"]] = wheel(name, package["version"])
            package["sha256"] = hashlib.sha256(data).hexdigest()
    headers = {"Access-Control-Allow-Origin": "*"}
    context.route(f"{site}/python-*/pyodide-lock.json", lambda route: route.fulfill(json=listed))
    context.route(
        lambda url: url in wheels, lambda route: route.fulfill(body=wheels[route.request.url], headers=headers)
    )
