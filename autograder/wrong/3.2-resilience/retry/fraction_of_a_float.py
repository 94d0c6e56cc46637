"""Makes a Fraction of the float, which keeps its error."""

CHECK = "retry.tenths"
REPLACE = [("Fraction(str(n))", "Fraction(n)")]
