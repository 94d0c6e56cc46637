"""The colors of every panel.

1. The hues are based on Okabe and Ito's, which stay distinct under every common kind of color blindness.
2. For thin marks, a hue is darkened or lightened until its contrast with the background is at least 3 (WCAG 2.2,
   1.4.11). Filled areas can use the raw hue, because their outline provides the contrast.
3. Color is never the only cue. Every meaning also has a shape and a label.
4. Backgrounds, text, and borders use JupyterLab's variables, so panels follow its theme. `LIGHT` and `DARK` repeat
   those colors for measuring contrast, with the background as "ground".

Sources: M. Okabe and K. Ito, "Color Universal Design", 2008; W3C, WCAG 2.2, definitions of relative luminance and
contrast ratio.
"""

OKABE_ITO = {
    "blue": "#0072B2",
    "orange": "#E69F00",
    "green": "#009E73",
    "vermillion": "#D55E00",
    "purple": "#CC79A7",
    "sky": "#56B4E9",
    "yellow": "#F0E442",
}

# Tints of the original vermillion look brown, and a shade of its purple looks gray, so both are more saturated here.
_HUES = OKABE_ITO | {"vermillion": "#F2452F", "purple": "#D450B0"}

# The hue for each meaning. Rejected calls have none: they never left the caller, so they use the secondary text color.
ROLES = {
    "accent": "blue",
    "ok": "green",
    "failed": "vermillion",
    "closed": "green",
    "open": "vermillion",
    "half-open": "orange",
    "a": "blue",
    "b": "purple",
}

# Sky replaces blue on a dark background, where blue would have to be washed out to be visible.
ROLES_DARK = ROLES | {"accent": "sky", "a": "sky"}

LIGHT = {"ground": "#FFFFFF", "text": "#212121", "text_2": "#5F5F5F", "line": "#BDBDBD"}
DARK = {"ground": "#212121", "text": "#F0F0F0", "text_2": "#BDBDBD", "line": "#616161"}

CONTRAST_MARK_MIN = 3.0
CONTRAST_TEXT_MIN = 4.5
# The tinted backgrounds on which a hue has the least contrast.
_LIGHT_TINT, _DARK_TINT = "#F4F6F9", "#383838"


def rgb(colour: str) -> tuple[int, int, int]:
    """Parse `#RRGGBB` into three channels from 0 to 255."""
    return int(colour[1:3], 16), int(colour[3:5], 16), int(colour[5:7], 16)


def luminance(colour: str) -> float:
    channels = [c / 255 for c in rgb(colour)]
    red, green, blue = (c / 12.92 if c <= 0.04045 else ((c + 0.055) / 1.055) ** 2.4 for c in channels)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


def contrast(one: str, other: str) -> float:
    """Return the contrast ratio of two colors, from 1 (identical) to 21 (black on white)."""
    lighter, darker = sorted((luminance(one), luminance(other)), reverse=True)
    return (lighter + 0.05) / (darker + 0.05)


def blend(colour: str, towards: str, share: float) -> str:
    """Interpolate between two colors. `share` runs from 0 (`colour`) to 1 (`towards`)."""
    mixed = (round(a + (b - a) * share) for a, b in zip(rgb(colour), rgb(towards), strict=True))
    return "#" + "".join(f"{c:02X}" for c in mixed)


def readable(colour: str, ground: str, contrast_min: float) -> str:
    """Darken or lighten a color just enough to reach `contrast_min` against the background `ground`."""
    towards = "#000000" if luminance(ground) > 0.18 else "#FFFFFF"  # at 0.18, both contrast equally
    for percent in range(0, 101, 2):
        candidate = blend(colour, towards, percent / 100)
        if contrast(candidate, ground) >= contrast_min:
            return candidate
    return towards


def mark_colour(name: str, dark: bool = False) -> str:
    """Return the color for lines and marks in an Okabe-Ito hue or a role."""
    return _readable_hue(name, dark, CONTRAST_MARK_MIN)


def text_colour(name: str, dark: bool = False) -> str:
    """Return the color for text in an Okabe-Ito hue or a role."""
    return _readable_hue(name, dark, CONTRAST_TEXT_MIN)


def _readable_hue(name: str, dark: bool, contrast_min: float) -> str:
    roles, palette = (ROLES_DARK, DARK) if dark else (ROLES, LIGHT)
    return readable(OKABE_ITO[roles.get(name, name)], palette["ground"], contrast_min)


def css_variables(scope: str = ".fl-panel") -> str:
    """Define the hues and roles as CSS variables (`--fl-blue`, `--fl-failed`, ...) for the light and dark themes."""
    themes = [(scope, ROLES, _LIGHT_TINT), (f'[data-jp-theme-light="false"] {scope}', ROLES_DARK, _DARK_TINT)]
    blocks = []
    for selector, roles, background in themes:
        lines = [f"  --fl-fill-{name}: {hue};" for name, hue in _HUES.items()]
        for name in (*_HUES, *ROLES):
            hue = _HUES[roles.get(name, name)]
            lines.append(f"  --fl-{name}: {readable(hue, background, CONTRAST_MARK_MIN)};")
            lines.append(f"  --fl-{name}-text: {readable(hue, background, CONTRAST_TEXT_MIN)};")
        blocks.append(selector + " {\n" + "\n".join(lines) + "\n}")
    return "\n".join(blocks) + "\n"
