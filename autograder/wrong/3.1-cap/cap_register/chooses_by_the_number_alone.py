"""Of two answers with one number it takes the first."""

CHECK = "cap_register.cp_reads"
REPLACE = [("kept: kept[0]", "kept: kept[0][0]")]
