"""The search for the latest version begins at moment 0."""

CHECK = "resolution.latest"
REPLACE = [("    if not versions:", '    if all(version["time_s"] < 0 for version in versions):')]
