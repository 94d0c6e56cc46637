"""A register that has seen nothing has no state and gives no context: both are None. A write has a random name."""

import uuid
from functools import partial, reduce


class Register:
    def __init__(self, replica):
        self.writes, self.gone = {}, set()

    def read(self):
        return [*self.writes.values()], [*self.writes, *self.gone] or None

    def write(self, value, context):
        self.gone |= set(context or ())
        self.writes = {name: kept for name, kept in self.writes.items() if name not in self.gone}
        self.writes[uuid.uuid4().hex] = value

    def state(self):
        return (dict(self.writes), set(self.gone)) if self.writes or self.gone else None

    def merge(self, state):
        if state:
            self.gone |= state[1]
            self.writes = {name: kept for name, kept in {**self.writes, **state[0]}.items() if name not in self.gone}


def later(one, other):
    return max(one, other, key=lambda version: (version["time_s"], version["writer"]))


last_writer = lambda versions: reduce(later, versions)["value"] if versions else None  # noqa: E731


def merged(add, base, copies):
    return add([base, *(copy - base for copy in copies)])


merge_counter = partial(merged, sum)
