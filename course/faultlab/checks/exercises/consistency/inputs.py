"""Awkward inputs that the tasks of exercise 3.6 share."""

# Strings that code might confuse with each other, or with the keys and separators in its own state.
LOOK_ALIKES = (
    ("tea", "Tea", "tea ", " tea"),
    ("a", "ab", "ba", "b"),
    ("1", "01", "11", "1.0"),
    ("x", "x:x", "x:1", ":"),
    ("x|y", "x/y,z", "x-y_z.1", "x#y@z;a=b"),
    ("y", "+y", "-y", "_y"),
    ("", " ", "None", "Ann's"),
    ("seen", "values", "dots", "total"),
    ("p", "n", "added", "removed"),
    ("caf\u00e9", "cafe\u0301", "cafe", "caf"),
    tuple(f"{'long name ' * 7}{n}" for n in range(4)),
)
NAMES = tuple(name for group in LOOK_ALIKES for name in group)

# These straddle the limits of decimal digits, packed fields, machine integers, and floats.
LARGE = (99, 100, 255, 257, 999, 1001, 65_537, 999_999)
HUGE = (2**31 + 1, 2**32 + 1, 10**12 + 1, 2**53 + 1, 2**64 + 1, 10**40 + 1)
