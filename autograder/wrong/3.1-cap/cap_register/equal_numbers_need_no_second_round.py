"""Takes answers with one number for the same write."""

CHECK = "cap_register.cp_reads"
REPLACE = [("{stamp for", "{stamp[0] for")]
