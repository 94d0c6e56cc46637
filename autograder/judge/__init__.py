"""The judge: runs a notebook's checks against its sandboxed code and returns the verdicts. Start with `runner`."""
