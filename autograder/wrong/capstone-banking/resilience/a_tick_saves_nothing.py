"""What a tick sends is still saved as waiting."""

CHECK = "resilience.restarts"
REPLACE = [
    ("def go(self, payments)", "def go(self, payments, save=True)"),
    ("self.save()\n        return actions", "if save:\n            self.save()\n        return actions"),
    ("[:5])", "[:5], save=False)"),
]
