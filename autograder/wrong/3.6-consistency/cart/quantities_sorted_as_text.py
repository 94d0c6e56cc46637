"""10 is listed before 9."""

CHECK = "cart.conflicts"
REPLACE = [("sorted(quantities)", "sorted(quantities, key=str)")]
