"""Runs in the browser, in place of the compiled code that matplotlib needs to write an SVG.

Coordinates are transformed as usual, but text is measured roughly, paths aren't clipped, and margins are fixed.
"""

import sys
import threading
from unittest.mock import MagicMock

import numpy as np

COMMANDS = {1: "M", 2: "L"}
CLOSE = 79


def affine_transform(points, matrix):
    matrix = np.asarray(matrix)
    return np.asarray(points) @ matrix[:2, :2].T + matrix[:2, 2]


def update_path_extents(path, _transform, box, positive, ignore):
    points = path.vertices[np.isfinite(path.vertices).all(axis=1)]
    if not len(points):
        return box, positive, False
    low, high = points.min(axis=0), points.max(axis=0)
    smallest = np.where(points > 0, points, np.inf).min(axis=0)
    if not ignore:
        low, high, smallest = np.minimum(low, box[0]), np.maximum(high, box[1]), np.minimum(smallest, positive)
    return np.array([low, high]), smallest, True


def get_path_collection_extents(transform, paths, *_options):
    points = affine_transform(np.concatenate([path.vertices for path in paths]), transform)
    return [*points.min(axis=0), *points.max(axis=0)], np.where(points > 0, points, np.inf).min(axis=0)


def cleanup_path(path, transform, *_options):
    points = path.vertices if transform is None else affine_transform(path.vertices, transform)
    codes = path.codes if path.codes is not None else [1] + [2] * (len(points) - 1)
    return points, np.array(codes, dtype=np.uint8)


def convert_to_string(path, transform, *_options):
    steps = zip(*cleanup_path(path, transform), strict=True)
    return " ".join(
        "z" if code == CLOSE else f"{COMMANDS.get(code, 'L')} {x:f} {y:f}" for (x, y), code in steps
    ).encode()


def is_sorted_and_has_non_nan(_values):
    return False


def count_bboxes_overlapping_bbox(_box, _others):
    return 0


def point_in_path(x, y, _radius, path, transform):
    points, _codes = cleanup_path(path, transform)
    return bool((points.min(axis=0) <= (x, y)).all() and (points.max(axis=0) >= (x, y)).all())


def replace_layout():
    from matplotlib.layout_engine import ConstrainedLayoutEngine
    from matplotlib.textpath import TextToPath

    ConstrainedLayoutEngine.execute = lambda _self, _figure: None
    TextToPath.get_text_width_height_descent = lambda _self, text, _font, ismath: (7 * len(text), 12, 2)


for name in ("_c_internal_utils", "_image", "_qhull", "_tri", "backends._backend_agg", "ft2font"):
    sys.modules[f"matplotlib.{name}"] = MagicMock()
for name in ("kiwisolver", "PIL", "PIL.Image", "PIL.PngImagePlugin"):
    sys.modules[name] = MagicMock(__version__="99")
# The font scan starts a timer thread. Pyodide's recipe for matplotlib patches that out too.
threading.Timer = MagicMock()
# matplotlib skips a font that it can't read.
sys.modules["matplotlib.ft2font"].FT2Font.side_effect = RuntimeError
sys.modules["matplotlib._path"] = sys.modules[__name__]
