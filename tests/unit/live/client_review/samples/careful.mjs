// A careful client with only 0.1 s of jitter, which uses the whole of its 3 s deadline.
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

const signal = AbortSignal.timeout(3000);
const headers = { "Idempotency-Key": crypto.randomUUID() };

for (let backoff = 250; ; backoff *= 2) {
  let asked = 0;
  try {
    const response = await fetch(process.argv[2], { method: "POST", body: "amount=5", headers, signal });
    await response.text();
    if (response.status !== 429 && response.status !== 503) break;
    const value = response.headers.get("Retry-After") ?? "0";
    asked = /^\d+$/.test(value) ? 1000 * Number(value) : Date.parse(value) - Date.now();
  } catch {
    signal.throwIfAborted();
  }
  await sleep(asked + backoff + 100 * Math.random(), null, { signal });
}
