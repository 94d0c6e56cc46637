"""Static HTML pages of panels. The views are computed in advance, so a page needs neither Python nor a network.

    page("Two regions", [record(regions_panel())])
    page(title, recordings, lambda panels: f"<h1>...</h1>{panels[0]}...")

1. A recording holds a panel's opening view and the view of each scenario. Readers can switch scenarios and tabs, play,
   and scrub. Controls that would need Python are read-only.
2. All panels on a page share one copy of the JavaScript, and large recordings are compressed.
3. A recording can contain learners' text, so it's embedded as JSON with "<" escaped, or as base64. As a second defense,
   the Content-Security-Policy allows only this module's two scripts, and no network requests.
4. The page follows the system's light or dark theme. In print, a panel shows its opening frame.

To save a trace as a page, use `player.save_page`.
"""

import gzip
import json
import re
from base64 import b64encode
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path

from markupsafe import Markup, escape

from faultlab.atomic import output_path
from faultlab.html_tags import tag
from faultlab.i18n import _, language
from faultlab.widgets.kit import modules, styles, theme
from faultlab.widgets.kit.panel import HERE, WIDGETS, Json, Panel
from faultlab.widgets.kit.parts import defaults_of

PACKED_FROM_CHARS = 50_000  # longer recordings are compressed


@dataclass(frozen=True)
class Recording:
    """A panel's precomputed data. Each run has `params` and their `view`, and the first is the opening view."""

    picture: Path
    spec: dict[str, Json]
    runs: list[dict[str, Json]]

    def scenarios(self) -> Iterator[tuple[dict[str, Json], dict[str, Json]]]:
        """Yield each scenario with its view."""
        for preset in self.spec["presets"]:
            values = defaults_of(self.spec) | preset["params"]
            yield preset, next(run["view"] for run in self.runs if run["params"] == values)

    def to_json(self) -> str:
        """Serialize the data. `picture` is omitted so that an untrusted recording can't choose which code runs."""
        return json.dumps({"spec": self.spec, "runs": self.runs}, allow_nan=False, separators=(",", ":"))

    @classmethod
    def from_json(cls, text: str, topic: str) -> "Recording":
        """Parse a recording of the `topic` panel. Raises ValueError if `text` isn't one."""
        data = json.loads(text)
        if not isinstance(data, dict) or data.keys() != {"spec", "runs"} or not data["runs"]:
            raise ValueError("this is no recording of a panel")
        return cls(WIDGETS / topic / "picture.js", **data)

    def text(self) -> str:
        """Return the title, questions, and results as plain text, for readers without JavaScript."""
        lines = [self.spec.get("title")]
        for preset, view in list(self.scenarios()) or [({}, self.runs[0]["view"])]:
            question = preset["question"]["text"] if preset.get("question") else ""
            result = view.get("error") or view.get("summary", "")
            lines.append(f"{question} {result}".strip())
        return "\n".join(dict.fromkeys(filter(None, lines)))

    def _placeholder(self) -> Markup:
        """Return the HTML to show until the panel is drawn. Answers to predictions are collapsed."""
        if self.spec.get("reveal") or not self.spec.get("question"):
            return escape(self.text())
        title = self.spec.get("title") or ""
        results = self.text().removeprefix(title).strip()
        return escape(title) + tag("details", tag("summary", _("Questions and results")), results)


def record(panel: Panel, **held: Json) -> Recording:
    """Compute a panel's opening view and all of its scenarios. `held` fixes the values of controls in all of them."""
    if panel.picture is None:
        raise ValueError(f"{type(panel).__name__} has no picture")
    held = {**panel.recorded_with, **held}
    spec = dict(panel.spec)
    controls = spec["controls"]
    spec["controls"] = [control | {"value": held.get(control["name"], control["value"])} for control in controls]
    spec["presets"] = [preset | {"params": preset["params"] | held} for preset in spec["presets"]]
    opening = {name: value for name, value in panel.params.items() if name in defaults_of(spec)} | held
    settings = [opening, *(defaults_of(spec) | preset["params"] for preset in spec["presets"])]
    distinct = [values for i, values in enumerate(settings) if values not in settings[:i]]
    runs = [{"params": values, "view": panel.view_of(values)} for values in distinct]
    return Recording(panel.picture, spec | {"recorded": True}, runs)


# This runs in the head, so that the page never flashes the wrong colors. Printing always uses the light theme.
THEME = """
const dark = matchMedia("(prefers-color-scheme: dark)");
const show = (isDark) => { document.documentElement.dataset.jpThemeLight = String(!isDark); };
const follow = () => show(dark.matches);
follow();
dark.addEventListener("change", follow);
addEventListener("beforeprint", () => show(false));
addEventListener("afterprint", follow);
"""

PAGE = """<!doctype html>
<html lang="{language}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="{policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<style>{style}</style>
<script>{theme}</script>
</head>
<body>
{body}
<script>{script}</script>
</body>
</html>
"""


def page(
    title: str, recordings: Sequence[Recording], body: Callable[[list[str]], str] = "\n".join, style: str = ""
) -> str:
    """Return a complete HTML page. `body` lays out the panels' HTML, and `style` is appended to the style sheet."""
    pictures = list(dict.fromkeys(recording.picture for recording in recordings))
    hosts = [host(recording, pictures.index(recording.picture)) for recording in recordings]
    code = script(pictures) if pictures else ""
    return PAGE.format(
        language=language(),
        title=escape(title),
        policy=policy(THEME, code),
        theme=THEME,
        script=code,
        body=body(hosts),
        style=style_of(pictures) + style,
    )


def host(recording: Recording, picture: int) -> str:
    """Return the element that embeds a recording. `picture` is an index into the list that `script` was given."""
    data = recording.to_json()
    escaped = data.replace("<", "\\u003c")
    if len(escaped) > PACKED_FROM_CHARS:
        payload = tag("script", b64encode(gzip.compress(data.encode(), mtime=0)).decode(), type="application/gzip")
    else:
        payload = tag("script", Markup(escaped), type="application/json")
    return str(tag("div", recording._placeholder(), payload, class_="fl-recording", data_picture=picture))


def script(pictures: Sequence[Path]) -> str:
    """Bundle these picture modules with the code that mounts a page's recordings."""
    names = {f"picture{i}": path for i, path in enumerate(pictures)}
    arguments = ", ".join(f"{name}.picture" for name in names)
    source = modules.joined_as({"recorded": HERE / "recorded.js", **names}, f"recorded.mountAll([{arguments}]);")
    # Drop indentation and whole-line comments, to keep the page small.
    code = re.sub(r"^ *(//.*)?", "", source, flags=re.MULTILINE)
    # Escape the sequences that would change where the script element ends.
    return f"(() => {{\n{code}\n}})();".replace("</", "<\\/").replace("<!--", "<\\!--")


def style_of(pictures: Sequence[Path]) -> str:
    sheets = [styles.DESIGN, HERE / "theme.css", *modules.styles(pictures), HERE / "page.css"]
    return "\n".join([theme.css_variables(), *(path.read_text("utf-8") for path in sheets)])


def policy(*scripts: str) -> str:
    """Return a Content-Security-Policy that allows only these scripts, inline styles, and embedded images."""
    digests = [b64encode(sha256(text.encode()).digest()).decode() for text in scripts]
    allowed = " ".join(f"'sha256-{digest}'" for digest in digests)
    rules = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'"
    return f"{rules}; script-src {allowed}"


def save_page(path: str | Path, title: str, *panels: Panel) -> Path:
    """Write a page with these panels, and return its path."""
    target = Path(path)
    with output_path(target) as temporary:
        temporary.write_text(page(title, [record(panel) for panel in panels]), encoding="utf-8", newline="\n")
    return target
