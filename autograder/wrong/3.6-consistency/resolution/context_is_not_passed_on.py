"""A context leaves out the writes that its replica knows from other contexts only."""

CHECK = "resolution.replaces"
OF = "log_of_writes"
REPLACE = [("{*self._writes, *self._replaced()}", "self._writes")]
