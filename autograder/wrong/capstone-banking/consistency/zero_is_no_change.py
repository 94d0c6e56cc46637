"""An empty value replaces nothing."""

CHECK = "consistency.devices"
REPLACE = [("weight(entry) > weight(merged[field])", 'weight(entry) > weight(merged[field]) and entry["value"]')]
