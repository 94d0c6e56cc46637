"""The checks for the rate-limiter assignment: bucket.burst, bucket.refill, and bucket.cap."""

# ruff: noqa: RUF012
from faultlab.checks.judging import Spec, operation, register_spec

EMPTY = "bucket = TokenBucket(clock, rate=2, capacity=3)\nbucket.take(3)\n"


@register_spec
class Bucket(Spec):
    topic = "bucket"
    objects = ["TokenBucket"]
    rules = {
        "burst": "A new bucket is full, and take(n) removes n tokens only if it has that many",
        "refill": "The bucket refills at the given rate",
        "cap": "The bucket never exceeds its capacity",
    }
    examples = {
        "burst": [EMPTY + "bucket.take(1)"],
        "refill": [EMPTY + "clock.advance(0.5)\nbucket.take(1)\nbucket.take(1)"],
        "cap": [EMPTY + "clock.advance(60)\nbucket.take(3)\nbucket.take(1)"],
    }
    waits = [0.25, 1, 60]
    dry_run = True

    @operation("bucket = TokenBucket(clock, rate={rate}, capacity={capacity})", rate=[0.5, 2], capacity=[1, 3, 8])
    def new(self, result, rate, capacity):
        self.rate, self.capacity, self.tokens, self.updated = rate, capacity, capacity, self.now
        self.overflowed, self.waited = False, False

    @operation("bucket.take({n})", n=[1, 1, 2, 5], weight=3)
    def take(self, result, n):
        uncapped = self.tokens + (self.now - self.updated) * self.rate
        self.overflowed |= uncapped > self.capacity
        self.waited |= self.now > self.updated
        self.tokens, self.updated = min(uncapped, self.capacity), self.now
        suspects = []
        if self.overflowed:
            suspects.append("cap")
        if self.waited:
            suspects.append("refill")
        suspects.append("burst")
        allowed = self.tokens >= n
        self.expect(suspects, result, allowed, f"Tokens in the bucket: {self.tokens:g}.")
        if allowed:
            self.tokens -= n

    def boundaries(self):
        return [self.updated + (n - self.tokens) / self.rate for n in (1, 2, 5)]
