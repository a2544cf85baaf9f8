import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { afterCommand, INITIALLY_SWITCHED, SAMPLE_DEVICES } = await load("/src/pages/start/sample-devices.ts");

test("a sample device obeys plain and JSON commands, and ignores other payloads", () => {
  const dimmed = afterCommand(INITIALLY_SWITCHED, '{"state":"ON","brightness":20}');

  assert.deepEqual(afterCommand(dimmed, '{"state":"OFF"}'), { state: "OFF", brightness: 20 });
  assert.deepEqual(afterCommand(dimmed, "OFF"), { state: "OFF", brightness: 20 });
  assert.deepEqual(afterCommand(dimmed, "{OFFSET"), dimmed);
});

test("the sample meter depends only on the time, so it never runs backwards after a reload", () => {
  const meter = SAMPLE_DEVICES.find((device) => device.name === "meter");
  const second = Date.UTC(2027, 0, 1) / 1_000;

  const hourly = meter.read(second + 3_600, INITIALLY_SWITCHED).energy - meter.read(second, INITIALLY_SWITCHED).energy;

  assert.equal(hourly.toFixed(2), "0.42");
});
