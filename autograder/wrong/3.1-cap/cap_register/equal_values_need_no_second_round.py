"""Takes answers with one value for the same write."""

CHECK = "cap_register.cp_reads"
REPLACE = [("{stamp for", "{_value for")]
