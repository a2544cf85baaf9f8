import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { ticksOf } = await load("/src/ui/value-range.ts");
const { previousRange } = await load("/src/pages/telemetry/view.ts");
const { hasOnlyStates } = await load("/src/pages/telemetry/segments.ts");
const { withFieldNames } = await load("/src/pages/entry/field-names.ts");
const { explainLink } = await load("/src/pages/explain-link.ts");

test("an axis has few ticks, also where a step is too small to change a value", () => {
  assert.deepEqual(ticksOf(-0.15, 0.35, 0.1), [-0.1, 0, 0.1, 0.2, 0.3]);
  assert.equal(ticksOf(1.7e18, 1.9e18, 1).length, 2);
  assert.equal(ticksOf(1.7e18, 1.9e18, 0).length, 2);
});

test("the period before March is February, and the period before other days has their length", () => {
  const day = (month, date) => new Date(2027, month - 1, date).getTime();

  assert.deepEqual(previousRange(day(4, 1) - day(3, 1), day(3, 1)), { length: day(3, 1) - day(2, 1), end: day(3, 1) });
  assert.deepEqual(previousRange(86_400_000, day(3, 1)), { length: 86_400_000, end: day(3, 1) });
});

test("a word among readings does not make them states", () => {
  const isState = (...values) =>
    hasOnlyStates({ stateNames: new Map() }, { series: [{ points: values.map((value) => [0, value]) }] });

  assert.equal(isState(21, 22, "error"), false);
  assert.equal(isState(21.5, "error"), false);
  assert.equal(isState("eco", 2, "comfort"), true);
  assert.equal(isState(0, 1, "unavailable"), true);
});

test("a link to an explanation has all that is known, and no port", () => {
  assert.equal(
    explainLink({ topic: "a", qos: 1, username: null, address: "[::1]:50", listener: "tls" }),
    "/explain?topic=a&qos=1&address=%3A%3A1&listener=tls",
  );
  assert.equal(explainLink({ address: "10.0.0.1:50" }), "/explain?address=10.0.0.1");
});

test("an error names the field of the form", () => {
  const named = withFieldNames("webhooks.1.headers.0.value is missing.", "webhooks", (key) => key.toUpperCase());

  assert.equal(named, "HEADERS › 1 › VALUE is missing.");
});
