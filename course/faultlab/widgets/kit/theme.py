"""The colours of every panel.

1. The hues are based on those of Okabe and Ito (2008), which stay apart for every common kind of colour blindness.
2. A hue is never used raw as a thin mark: `mark_colour` darkens it on a light ground and lightens it on a dark one
   until its contrast with the ground is at least 3 (WCAG 2.2, 1.4.11). Filled areas may use the raw hue, because
   their outline carries the contrast.
3. A meaning has a shape and a word first, and a colour second.
4. Ground, text and borders are JupyterLab's own variables, so that a panel follows the theme; `LIGHT` and `DARK` repeat
   the ground, against which contrast is measured.

Source: M. Okabe, K. Ito, "Color Universal Design", 2008; W3C, WCAG 2.2, definitions of relative luminance and
contrast ratio.
"""

from __future__ import annotations

from faultlab._compat import retired_names

__getattr__ = retired_names(__name__)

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

# What a meaning is drawn in. Refused calls never left the caller: they are neutral, in the colour of secondary text.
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

# On a dark ground sky stands in for blue, which would have to be bleached to be seen.
ROLES_DARK = ROLES | {"accent": "sky", "a": "sky"}


LIGHT = {"ground": "#FFFFFF", "text": "#212121", "text_2": "#5F5F5F", "line": "#BDBDBD"}
DARK = {"ground": "#212121", "text": "#F0F0F0", "text_2": "#BDBDBD", "line": "#616161"}

CONTRAST_MARK_MIN = 3.0
CONTRAST_TEXT_MIN = 4.5
# By whether the theme is dark: the tinted background on which a hue has the least contrast.
_TINTED_GROUND = {False: "#F4F6F9", True: "#383838"}


def rgb(colour: str) -> tuple[int, int, int]:
    """`#RRGGBB` as three numbers from 0 to 255."""
    return int(colour[1:3], 16), int(colour[3:5], 16), int(colour[5:7], 16)


def luminance(colour: str) -> float:
    """Relative luminance of `#RRGGBB`, 0 for black and 1 for white (WCAG 2.2)."""
    channels = [c / 255 for c in rgb(colour)]
    red, green, blue = (c / 12.92 if c <= 0.04045 else ((c + 0.055) / 1.055) ** 2.4 for c in channels)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


def contrast(one: str, other: str) -> float:
    """Contrast ratio of two colours, from 1 (the same) to 21 (black on white)."""
    lighter, darker = sorted((luminance(one), luminance(other)), reverse=True)
    return (lighter + 0.05) / (darker + 0.05)


def blend(colour: str, towards: str, share: float) -> str:
    """`colour` moved towards another one by `share` (0 to 1)."""
    mixed = (round(a + (b - a) * share) for a, b in zip(rgb(colour), rgb(towards), strict=True))
    return "#" + "".join(f"{c:02X}" for c in mixed)


def readable(colour: str, ground: str, contrast_min: float) -> str:
    """`colour`, moved towards black or white only as far as it must to reach `contrast_min` on `ground`."""
    towards = "#000000" if luminance(ground) > 0.18 else "#FFFFFF"
    for percent in range(0, 101, 2):
        candidate = blend(colour, towards, percent / 100)
        if contrast(candidate, ground) >= contrast_min:
            return candidate
    return towards


def mark_colour(name: str, dark: bool = False) -> str:
    """A hue of Okabe and Ito (or a role) as a line or mark that can be seen on the light or the dark ground."""
    hue = OKABE_ITO[(ROLES_DARK if dark else ROLES).get(name, name)]
    return readable(hue, (DARK if dark else LIGHT)["ground"], CONTRAST_MARK_MIN)


def text_colour(name: str, dark: bool = False) -> str:
    """The same hue for words: contrast of at least 4.5."""
    hue = OKABE_ITO[(ROLES_DARK if dark else ROLES).get(name, name)]
    return readable(hue, (DARK if dark else LIGHT)["ground"], CONTRAST_TEXT_MIN)


def css_variables(scope: str = ".fl-panel") -> str:
    """The hues and roles as CSS variables (`--fl-blue`, `--fl-failed`, ...), for JupyterLab's light and dark themes."""
    blocks = []
    for selector, dark in ((scope, False), (f'[data-jp-theme-light="false"] {scope}', True)):
        lines = [f"  --fl-fill-{name}: {hue};" for name, hue in _HUES.items()]
        for name in (*_HUES, *ROLES):
            hue = _HUES[(ROLES_DARK if dark else ROLES).get(name, name)]
            lines.append(f"  --fl-{name}: {readable(hue, _TINTED_GROUND[dark], CONTRAST_MARK_MIN)};")
            lines.append(f"  --fl-{name}-text: {readable(hue, _TINTED_GROUND[dark], CONTRAST_TEXT_MIN)};")
        blocks.append(selector + " {\n" + "\n".join(lines) + "\n}")
    return "\n".join(blocks) + "\n"
