"""Draw a sequence diagram: one lifeline for each participant, with time running downward."""

from collections import defaultdict
from collections.abc import Sequence

from markupsafe import Markup

from faultlab.html_tags import tag
from faultlab.i18n import _
from faultlab.plots.charts import _NARROW_PX, WIDTH_PX, _Rendered
from faultlab.plots.shapes import arrowhead, polyline, text, text_size, wrap

Step = str | tuple[str, str] | tuple[str, str, str] | tuple[str, str, str, int]
CHAR_PX = 8.4  # the character width that's assumed when wrapping a label
GAP_PX = 10
DELAYED_LABEL_PX = 64  # the furthest that a delayed message's label sits from its sender
OUTCOMES = {"✓": "success", "✗": "failure"}
CSS = """
.fl-sequence { color: var(--fl-text-2); stroke: currentColor; stroke-width: 1.5; text-anchor: middle; }
.fl-sequence text { fill: var(--fl-text); stroke: none; }
.fl-sequence rect { fill: color-mix(in srgb, currentColor 13%, var(--fl-ground)); }
.fl-sequence [data-kind=lifeline], .fl-sequence [data-kind=event] { color: var(--fl-line); }
.fl-sequence [data-kind=participant] { color: var(--fl-accent-text); }
.fl-sequence [data-kind=success] { color: var(--fl-green); }
.fl-sequence [data-kind=failure] { color: var(--fl-vermillion); }
.fl-sequence [data-kind=label] rect { fill: var(--fl-ground); stroke: none; }
"""


def draw_sequence(participants: Sequence[str], title: str, steps: Sequence[Step]) -> None:
    """Display a sequence diagram with a `title`, a lifeline for each of the `participants`, and `steps` in order.

    A step is a message, `(sender, receiver, label)`; an event, `(participant, label)`; or a string, which labels a
    dashed line across the diagram. An event that starts with ✓ is green, and one that starts with ✗ is vermillion.
    To delay a message, add a fourth item: the number of steps that happen before it arrives. If there are fewer,
    it never arrives, and has no arrow."""
    from IPython.display import display

    drawings = []
    for width_px in (WIDTH_PX, _NARROW_PX):
        diagram = _Diagram(participants, width_px)
        for step in steps:
            diagram.add(step)
        drawings.append((_screen_reader_text(steps) + diagram.markup(), diagram.y))
    display(_Rendered(title, drawings, CSS))


def _delay(step: Step) -> int:
    return step[3] if not isinstance(step, str) and len(step) == 4 else 0


def _screen_reader_text(steps: Sequence[Step]) -> Markup:
    """List the steps, because a screen reader sees only one image. A delayed message is listed where it arrives."""
    rows = sorted(range(len(steps)), key=lambda row: (row + _delay(steps[row]), _delay(steps[row])))
    lines = []
    for step in (steps[row] for row in rows):
        if isinstance(step, str):
            lines.append(step)
        else:
            *names, label = map(str, step[:3])
            lines.append(f"{' → '.join(names)}: {label}")
    return tag("desc", ". ".join(lines))


def _arrow(start: complex, end: complex) -> Markup:
    return tag("path", fill="currentColor", d=polyline([start, *arrowhead(start, end), end]))


class _Diagram:
    """A drawing that grows downward. Each step gets its own row, so labels can't overlap."""

    def __init__(self, participants: Sequence[str], width_px: float) -> None:
        self.width_px = width_px
        self.lane_px = width_px / max(len(participants), 1)
        self.x = {name: (lane + 0.5) * self.lane_px for lane, name in enumerate(participants)}
        self.parts: list[Markup] = []
        # Each delayed message's starting point and its receiver's x, by the row after which it arrives.
        self.in_flight: dict[int, list[tuple[complex, float]]] = defaultdict(list)
        self.row = 0
        self.y = 2.0
        heights = [self._draw_box("participant", name, x, self.lane_px) for name, x in self.x.items()]
        self.y += max(heights, default=0) + GAP_PX

    def add(self, step: Step) -> None:
        match step:
            case str():
                self.parts.append(tag("path", stroke_dasharray="5 5", d=f"M0 {self.y + 12}H{self.width_px}"))
                self.y += self._draw_box("label", step, self.width_px / 2, 0.85 * self.width_px)
            case (name, label) if name in self.x:
                kind = OUTCOMES.get(str(label)[:1], "event")
                self.y += self._draw_box(kind, label, self.x[name], 1.2 * self.lane_px)
            case (sender, receiver, label) | (sender, receiver, label, int()) if self._can_send(sender, receiver):
                self._draw_message(self.x[sender], self.x[receiver], label, _delay(step))
            case _:
                message = _(
                    "step {step} needs a label after one participant or two different ones; choose from {known}",
                    step=repr(step),
                    known=", ".join(map(repr, self.x)),
                )
                raise ValueError(message)
        for start, receiver_x in self.in_flight.pop(self.row, []):
            self.y += 3 * GAP_PX
            # Drawn first, so that it passes behind the steps that overtook it.
            self.parts.insert(0, _arrow(start, complex(receiver_x, self.y)))
        self.row += 1
        self.y += GAP_PX

    def markup(self) -> Markup:
        lifelines = "".join(f"M{x:.1f} 4V{self.y}" for x in self.x.values())
        return tag("g", tag("path", data_kind="lifeline", d=lifelines), self.parts, class_="fl-sequence")

    def _can_send(self, sender: str, receiver: str) -> bool:
        return sender in self.x and receiver in self.x and sender != receiver

    def _draw_message(self, sender_x: float, receiver_x: float, label: str, delay: int) -> None:
        offset = (receiver_x - sender_x) / 2
        if delay > 0:
            offset = max(-DELAYED_LABEL_PX, min(offset, DELAYED_LABEL_PX))  # a slanted arrow drops away from its label
        self.y += self._draw_box("label", label, sender_x + offset, abs(receiver_x - sender_x) - 12)
        if delay > 0:
            self.in_flight[self.row + delay].append((complex(sender_x, self.y), receiver_x))
        else:
            self.parts.append(_arrow(complex(sender_x, self.y), complex(receiver_x, self.y)))

    def _draw_box(self, kind: str, label: str, x: float, room_px: float) -> float:
        """Draw a label in the current row, as near to `x` as the margins allow, and return its height."""
        lines = wrap(label, max(1, int(room_px / CHAR_PX) - 1))
        size = text_size(lines)
        width, height = size.real + 12, size.imag + 8
        left = max(1, min(x - width / 2, self.width_px - width - 1))
        outline = tag("rect", x=left, y=self.y, width=width, height=height, rx=5)
        center = complex(left + width / 2, self.y + height / 2)
        self.parts.append(tag("g", outline, text(lines, center), data_kind=kind))
        return height
