"""`read` returns its values in a tuple: the contract does not ask for a list."""


def last_writer(versions):
    if not versions:
        return None
    return max(versions, key=lambda version: (version["time_s"], version["writer"]))["value"]


class Register:
    def __init__(self, replica):
        self._replica = replica
        self._values = {}  # (replica, number of the write there) -> value
        self._seen = {}  # of each replica, the number of its last write that is known here

    def read(self):
        return tuple(self._values.values()), dict(self._seen)

    def write(self, value, context):
        context = context or {}
        self._values = {dot: kept for dot, kept in self._values.items() if dot[1] > context.get(dot[0], 0)}
        self._learn(context)
        number = self._seen.get(self._replica, 0) + 1
        self._seen[self._replica] = number
        self._values[self._replica, number] = value

    def state(self):
        return {"values": dict(self._values), "seen": dict(self._seen)}

    def merge(self, state):
        theirs, seen = state["values"], state["seen"]
        kept = {dot: value for dot, value in self._values.items() if dot in theirs or dot[1] > seen.get(dot[0], 0)}
        for dot, value in theirs.items():
            if dot[1] > self._seen.get(dot[0], 0):
                kept[dot] = value
        self._values = kept
        self._learn(seen)

    def _learn(self, seen):
        for replica, number in seen.items():
            self._seen[replica] = max(number, self._seen.get(replica, 0))


def merge_counter(base, copies):
    return base + sum(copy - base for copy in copies)
