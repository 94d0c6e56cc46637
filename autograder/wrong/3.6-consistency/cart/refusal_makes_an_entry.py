"""A refused addition leaves an entry in the state."""

CHECK = "cart.size"
REPLACE = [("if quantity < 1:", "self._entry(item, self._device)\n        if quantity < 1:")]
