"""Numbers are compared with `is`, which works up to 256."""

CHECK = "vector_clock.compare"
REPLACE = [("count <= second.get(process, 0)", "count < second.get(process, 0) or count is second.get(process, 0)")]
