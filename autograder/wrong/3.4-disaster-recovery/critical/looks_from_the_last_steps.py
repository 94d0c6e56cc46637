"""A circle goes unseen if no last step waits for it."""

CHECK = "critical.circle"
REPLACE = [
    (
        "        if not ready:\n",
        '        final = set(steps).difference(*(step["after"] for step in steps.values()))\n        if not ready:\n',
    ),
    ("            raise V", "            if final and final <= set(ends):\n                break\n            raise V"),
]
