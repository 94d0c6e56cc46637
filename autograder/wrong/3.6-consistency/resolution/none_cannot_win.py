"""A version whose value is None loses to every other one."""

CHECK = "resolution.latest"
REPLACE = [('(version["time_s"],', '(version["value"] is not None, version["time_s"],')]
