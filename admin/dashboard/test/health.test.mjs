// The health that the overview shows.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { healthLevel } = await load("/src/pages/home/health-level.ts");

test("a broker is healthy only if its alarms and nodes are known", () => {
  assert.equal(healthLevel({ alarms: [], nodes: [] }), "healthy");
  assert.equal(healthLevel({ alarms: undefined, nodes: [] }), "unknown");
  assert.equal(healthLevel({ alarms: [], nodes: undefined }), "unknown");
});

test("the worst alarm decides, and a node that is not ready is a warning", () => {
  assert.equal(healthLevel({ alarms: [{ severity: "warning" }], nodes: [] }), "warning");
  assert.equal(healthLevel({ alarms: [{ severity: "warning" }, { severity: "critical" }], nodes: undefined }), "critical");
  assert.equal(healthLevel({ alarms: [], nodes: [{ state: "ready" }, { state: "gone" }] }), "warning");
});
