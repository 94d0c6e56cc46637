import assert from "node:assert/strict";
import { test } from "node:test";

import { clockOf, sayNumber } from "../../course/faultlab/widgets/kit/shorthands.js";
import { fill, logScale, scale, ticks } from "../../course/faultlab/widgets/kit/drawing.js";

test("a scale maps a value to its pixel and back, even if the pixels run upward", () => {
  /** @type {Faultlab.Scale} */
  const y = scale(0, 100, 330, 30);
  assert.deepEqual([0, 25, 100].map(y), [330, 255, 30]);
  assert.equal(y.invert(255), 25);
});

test("a scale of a single value stays finite", () => {
  assert.equal(scale(5, 5, 10, 90)(5), 10);
});

test("a log scale spaces powers of ten evenly, and puts zero at its start", () => {
  assert.deepEqual([0, 1, 10, 100, 1000].map(logScale(1, 1000, 0, 300)), [0, 0, 100, 200, 300]);
});

test("ticks are round numbers inside the range, without floating-point noise", () => {
  assert.deepEqual(ticks(0, 0.3, 3), [0, 0.1, 0.2, 0.3]);
  assert.deepEqual(ticks(3, 97, 5), [20, 40, 60, 80]);
  assert.deepEqual(ticks(7, 7), [7]);
});

test("a placeholder without a value is kept, and a value is never expanded", () => {
  assert.equal(fill("{a} of {b} in {c}", { a: "{b}", b: "$&" }), "{b} of $& in {c}");
});

test("a clock rounds down to whole seconds", () => {
  assert.deepEqual([0, 59.9, 60, 605].map(clockOf), ["0:00", "0:59", "1:00", "10:05"]);
});

test("a number in a text keeps its trailing zero only on request", () => {
  /** @type {Pick<Faultlab.Context, "say" | "number">} */
  const ctx = {
    say: fill,
    number: (value, digits, fixed) => (fixed ? value.toFixed(digits) : String(value)),
  };
  assert.equal(sayNumber(ctx, "{n} min", 5, 1, true), "5.0 min");
  assert.equal(sayNumber(ctx, "{n} min", 5, 1), "5 min");
});
