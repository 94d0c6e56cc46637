"""With one empty version there is nothing to merge."""

CHECK = "consistency.devices"
REPLACE = [("return merged", "return merged if one and other else {}")]
