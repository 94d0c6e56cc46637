"""A field without a value is dropped."""

CHECK = "consistency.devices"
REPLACE = [("return merged", 'return {f: e for f, e in merged.items() if e["value"] is not None}')]
