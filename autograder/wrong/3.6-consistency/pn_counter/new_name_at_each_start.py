"""Each start takes a new name, so the state grows with the restarts."""

CHECK = "pn_counter.size"
REPLACE = [("self._replica = replica", "import uuid\n        self._replica = uuid.uuid4().hex")]
