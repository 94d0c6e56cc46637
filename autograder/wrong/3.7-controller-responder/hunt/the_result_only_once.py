"""Takes the parts out as it joins them."""

CHECK = "hunt.text_repaired"
REPLACE = [("self.parts[part] for", "self.parts.pop(part) for")]
