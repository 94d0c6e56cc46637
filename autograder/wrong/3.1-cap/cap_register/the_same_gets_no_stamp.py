"""To write what stands there already is no write, and gets no stamp."""

CHECK = "cap_register.ap_last_writer"
REPLACE = [
    (
        "        highest = max((stamp[0] for",
        "        if self.store.get(call[1], NOTHING)[1] == call[2]:\n"
        "            ctx.reply(request)\n"
        "            return\n"
        "        highest = max((stamp[0] for",
    ),
]
