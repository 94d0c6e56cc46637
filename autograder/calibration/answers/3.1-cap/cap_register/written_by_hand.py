"""Everything written by hand, as the first edition of the exercise asked for it."""

from faultlab.sim import Node

NO_TAG, RETRY_S, TRIES_MAX = (0, ""), 0.2, 6


class CPRegister(Node):
    def on_start(self, ctx):
        ### BEGIN SOLUTION
        self.store = ctx.disk.get("store", {})  # key -> (tag, value)
        self.life = ctx.disk.get("life", 0) + 1
        ctx.disk["life"] = self.life
        self.serial = 0
        self.calls = {}  # number -> what is known of a call under way
        ### END SOLUTION

    def on_request(self, ctx, request, call):
        ### BEGIN SOLUTION
        self.serial += 1
        number = f"{self.life}.{self.serial}"
        heard = {ctx.name: self.kept(call[1])}
        self.calls[number] = {"request": request, "call": call, "heard": heard, "tag": None, "value": None, "tries": 0}
        self.ask(ctx, number)
        ### END SOLUTION

    def on_message(self, ctx, sender, message):
        ### BEGIN SOLUTION
        match message:
            case ("query", number, key):
                ctx.send(sender, ("tag", number, *self.kept(key)))
            case ("tag", number, tag, value):
                self.heard(ctx, sender, number, tag, value)
            case ("store", number, key, tag, value):
                self.keep(ctx, key, tag, value)
                ctx.send(sender, ("stored", number))
            case ("stored", number):
                self.stored(ctx, sender, number)
        ### END SOLUTION

    def on_timer(self, ctx, timer):
        ### BEGIN SOLUTION
        call = self.calls[timer]
        call["tries"] += 1
        begun = call["tag"] is not None and call["call"][0] == "write"
        if call["tries"] >= TRIES_MAX and not begun:
            ctx.refuse(call["request"], "no majority")
            del self.calls[timer]
        else:
            self.ask(ctx, timer)

    def ask(self, ctx, number):
        """(Again) ask those that have not answered in this round."""
        call = self.calls[number]
        key = call["call"][1]
        for peer in ctx.peers:
            if call["tag"] is None and peer not in call["heard"]:
                ctx.send(peer, ("query", number, key))
            elif call["tag"] is not None and peer not in call["stored"]:
                ctx.send(peer, ("store", number, key, call["tag"], call["value"]))
        ctx.set_timer(number, RETRY_S)

    def heard(self, ctx, sender, number, tag, value):
        call = self.calls.get(number)
        if call is None or call["tag"] is not None:
            return
        call["heard"][sender] = (tag, value)
        if not self.is_majority(ctx, call["heard"]):
            return
        name, key, *new = call["call"]
        if not new and all(pair == (tag, value) for pair in call["heard"].values()):
            ctx.cancel_timer(number)
            ctx.reply(self.calls.pop(number)["request"], value)
            return
        call["tag"], call["value"] = max(call["heard"].values(), key=lambda pair: pair[0])
        if name == "write":
            highest = max(call["tag"], self.kept(key)[0])
            call["tag"], call["value"] = (highest[0] + 1, ctx.name), new[0]
        self.keep(ctx, key, call["tag"], call["value"])
        call["stored"] = {ctx.name}
        self.ask(ctx, number)

    def stored(self, ctx, sender, number):
        call = self.calls.get(number)
        if call is None:
            return
        call["stored"].add(sender)
        if self.is_majority(ctx, call["stored"]):
            ctx.reply(call["request"], call["value"] if call["call"][0] == "read" else None)
            ctx.cancel_timer(number)
            del self.calls[number]

    def kept(self, key):
        return self.store.get(key, (NO_TAG, None))

    def keep(self, ctx, key, tag, value):
        if tag > self.kept(key)[0]:
            self.store[key] = (tag, value)
            ctx.disk["store"] = self.store

    def is_majority(self, ctx, names):
        return len(names) > (len(ctx.peers) + 1) / 2
        ### END SOLUTION


NO_STAMP, GOSSIP_S = (0, ""), 0.5


class APRegister(Node):
    def on_start(self, ctx):
        ### BEGIN SOLUTION
        self.known = ctx.disk.get("known", {})  # key -> (stamp, value)
        ctx.set_timer("gossip", GOSSIP_S)
        ### END SOLUTION

    def on_request(self, ctx, request, call):
        ### BEGIN SOLUTION
        if call[0] == "read":
            ctx.reply(request, self.known.get(call[1], (NO_STAMP, None))[1])
            return
        highest = max((stamp[0] for stamp, _value in self.known.values()), default=0)
        self.learn(ctx, {call[1]: ((highest + 1, ctx.name), call[2])})
        ctx.reply(request)
        ctx.broadcast(("news", self.known))
        ### END SOLUTION

    def on_message(self, ctx, sender, message):
        ### BEGIN SOLUTION
        self.learn(ctx, message[1])
        ### END SOLUTION

    def on_timer(self, ctx, timer):
        ### BEGIN SOLUTION
        ctx.broadcast(("have", self.known))
        ctx.set_timer("gossip", GOSSIP_S)

    def learn(self, ctx, news):
        for key, (stamp, value) in news.items():
            if stamp > self.known.get(key, (NO_STAMP, None))[0]:
                self.known[key] = (stamp, value)
        ctx.disk["known"] = self.known
        ### END SOLUTION
