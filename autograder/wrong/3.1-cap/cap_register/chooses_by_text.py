"""Compares the stamps of answers as texts: 9 is above 10."""

CHECK = "cap_register.cp_reads"
REPLACE = [("kept: kept[0]", "kept: str(kept[0])")]
