"""Measures and wraps text without a browser, so that a diagram can be laid out in Python.

The widths approximate Arial and Helvetica, in thousandths of the font size. A browser may substitute another font, so
each line also sets `textLength`, which makes the browser fit it to the width that we measured.
"""

from faultlab.html_tags import tag

FONT = "Arial, Helvetica, 'Liberation Sans', sans-serif"
WIDTHS = {
    222: "'`ijl|",
    278: " !,./:;I[]ft",
    333: "()-r“”„",
    365: "г",
    449: "кзтхсу",
    500: "Jcksvxyzэ",
    584: "+<=>~ГТ",
    667: "&ABEKPSVXYАБВЕКЗРСУХЧЪЬЭ",
    722: "CDHNRUwДИЙЛНОПЦЯыш",
    778: "GOQфющ",
    861: "MmМжФ%м",
    1000: "W@ШЩЮЖЫ—…→",
}
BY_LETTER = {letter: width for width, letters in WIDTHS.items() for letter in letters}
OTHERS = 556  # the width of any other character
BOLD = 1.07  # how much wider bold text is


def width_px(text: str, size_px: float, bold: bool = False) -> float:
    width = sum(BY_LETTER.get(letter, OTHERS) for letter in text) * size_px / 1000
    return width * BOLD if bold else width


def wrap(text: str, size_px: float, room_px: float, bold: bool = False) -> list[str]:
    """Wrap text into lines at most `room_px` wide, breaking any word that doesn't fit on a line by itself."""
    lines: list[str] = []
    line = ""
    for word in text.split():
        extended = f"{line} {word}".strip()
        if width_px(extended, size_px, bold) <= room_px:
            line = extended
            continue
        if line:
            lines.append(line)
        line = word
        while len(line) > 1 and width_px(line, size_px, bold) > room_px:
            fitting_letters = 1
            while width_px(line[: fitting_letters + 1], size_px, bold) <= room_px:
                fitting_letters += 1
            lines.append(line[:fitting_letters])
            line = line[fitting_letters:]
    return [*lines, line] if line else lines


def clipped(text: str, size_px: float, room_px: float) -> str:
    """Cut text down to one line, ending with an ellipsis if it doesn't all fit."""
    lines = wrap(text, size_px, room_px - size_px)  # the ellipsis is as wide as the font size
    return f"{lines[0]}…" if len(lines) > 1 else text


def line_svg(text: str, x: float, y: float, size_px: float, bold: bool = False, soft: bool = False) -> str:
    """Return a `<text>` element for one line. `soft` makes it slightly transparent."""
    length = {"textLength": width_px(text, size_px, bold), "lengthAdjust": "spacingAndGlyphs"}
    emphasis = {"font_weight": 700 if bold else None, "fill_opacity": 0.72 if soft else None}
    return str(tag("text", text, x=x, y=y, font_size=size_px, **length, **emphasis))
