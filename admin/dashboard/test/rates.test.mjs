import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { growth, steady } = await load("/src/pages/rate-means.ts");

test("a quiet node has the mean since it was last busy", () => {
  assert.equal(steady({ now: 0, past: [0, 1, 0, 0] }), 0.25);
  assert.equal(steady({ now: 3, past: [5_000, 1, 0] }), 0.5);
  assert.equal(steady({ now: 0, past: [9_000, 80, 0] }, { now: 0, past: [50, 1, 0] }), 40);
});

test("a busy or new node has the rate of the last second", () => {
  assert.equal(steady({ now: 500, past: [0, 0] }), 500);
  assert.equal(steady({ now: 2, past: [] }), 2);
});

test("a slow counter is watched for longer, and is not called idle too early", () => {
  const eachTenSeconds = (...counts) => growth(counts.map((count, index) => ({ millis: index * 10_000, count })));

  assert.equal(eachTenSeconds(0, 1, 1, 1, 1, 1, 1), 1 / 60);
  assert.equal(eachTenSeconds(0, 0, 0, 20, 40, 60, 80, 100), 2);
  assert.equal(eachTenSeconds(7), null);
  assert.equal(eachTenSeconds(7, 7), null);
  assert.equal(eachTenSeconds(7, 7, 7, 7, 7, 7, 7), 0);
});

test("devices that report in regular bursts have the mean rate of one cycle", () => {
  const cycles = [60, 0, 0, 60, 0, 0, 60];

  assert.equal(steady({ now: 0, past: [...cycles, 0] }), 20);
  assert.equal(steady({ now: 300, past: cycles }), 20);
  assert.equal(steady({ now: 500, past: [...cycles, 500, 500] }), 500);
  assert.equal(steady({ now: 0, past: [...cycles, 0, 0, 0, 0, 0, 0] }), 0);
});
