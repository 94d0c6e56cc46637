"""Stops reading a message at the first news."""

CHECK = "cap_register.ap_heals"
REPLACE = [
    (
        "\n                self.store[key] = (stamp, value)",
        "\n                self.store[key] = (stamp, value)\n                break",
    )
]
