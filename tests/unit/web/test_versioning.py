"""A browser that has cached one deployment's scripts doesn't use them with another's pages."""

import re

from web import tools, versioning

FILES = {
    "en/index.html": '<script src="../assets/page.js"></script><a href="../files/python/a.txt">build/site</a>',
    "lab/index.html": '<script src="../build/lab/bundle.js"></script>{"url": "{root}extensions"}',
    "assets/page.js": "import(`../python/start.mjs`)",
    "build/lab/bundle.js": 'modules["./build/lab/index.js"]',
    "extensions/faultlab/plugin.js": 'import "../../assets/page.js"',
    "python/start.mjs": "",
}


def build(site, files):
    versioning.remove_version(site)
    for name, text in files.items():
        tools.write(site / name, text)
    versioning.add_version(site)
    (assets,) = site.glob("assets*")
    return assets.name.removeprefix("assets")


def read(site):
    return {path.relative_to(site).as_posix(): path.read_text() for path in site.rglob("*.*")}


def test_the_folders_and_our_addresses_of_them_get_the_version(tmp_path):
    version = build(tmp_path, FILES)
    assert re.fullmatch(r"-[0-9a-f]{12}", version)
    assert read(tmp_path) == {
        "en/index.html": FILES["en/index.html"].replace("assets", f"assets{version}"),
        "lab/index.html": re.sub("(build|extensions)", rf"\1{version}", FILES["lab/index.html"]),
        f"assets{version}/page.js": f"import(`../python{version}/start.mjs`)",
        f"build{version}/lab/bundle.js": FILES["build/lab/bundle.js"],
        f"extensions{version}/faultlab/plugin.js": f'import "../../assets{version}/page.js"',
        f"python{version}/start.mjs": "",
    }


def test_the_same_files_get_the_same_version(tmp_path):
    assert build(tmp_path / "first", FILES) == build(tmp_path / "second", FILES)


def test_rebuilding_one_file_moves_the_whole_site_to_a_new_version(tmp_path):
    old_version = build(tmp_path, FILES)
    new_version = build(tmp_path, {"python/start.mjs": "changed"})
    assert new_version != old_version
    assert old_version not in str(read(tmp_path))
    assert f"../assets{new_version}/page.js" in read(tmp_path)["en/index.html"]
