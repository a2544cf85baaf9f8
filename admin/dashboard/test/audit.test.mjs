import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { close, load, root } from "./load.mjs";

after(close);
const { describe } = await load("/src/pages/audit-words.ts");
const { loadLanguage, t } = await load("/src/text/index.ts");
globalThis.document = { documentElement: {} };
await loadLanguage();

test("an entry says what was done, and to what", () => {
  for (const [action, before, deed, subject] of [
    ["PUT /api/v1/session/password", null, "Changed their own password", null],
    ["DELETE /api/v1/clients/a%2Fb", { username: "ann" }, "Disconnected a client", "a/b"],
    ["DELETE /api/v1/clients/a?session=true", null, "Removed a session", "a"],
    ["DELETE /api/v1/keys/17", { id: "17", name: "grafana" }, "Removed an API key", "grafana"],
    ["DELETE /api/v1/accounts/carl", { username: "carl", password: null }, "Removed an account", "carl"],
    ["DELETE /api/v1/nodes/n2/drain", null, "Resumed a node", "n2"],
    ["POST /api/v1/set-aside/sink/db/retry", null, "Retried set-aside messages", "sink db"],
    ["PATCH /api/v1/configuration", { "a.b": 1, c: 2 }, "Changed the configuration", "a.b, c"],
    ["POST /api/v1/future", null, "POST /future", null],
  ]) {
    assert.deepEqual(describe({ action, before }), { deed, subject });
  }
});

test("a new password is named if nothing else has changed", () => {
  const deedOf = (after) => describe({ action: "PUT /api/v1/users/ann", before: { groups: [] }, after }).deed;

  assert.equal(deedOf({ groups: [], password: "(changed)" }), "Set a new password");
  assert.equal(deedOf({ groups: ["a"], password: "(changed)" }), "Updated a user");
});

test("each text belongs to a call of the API", () => {
  const { paths } = JSON.parse(readFileSync(new URL("openapi.json", root), "utf8"));

  for (const call of Object.keys(t().access.audit.deeds)) {
    const [method, path] = call.split(" ");
    assert.ok(paths[`/api/v1${path}`]?.[method.toLowerCase()], call);
  }
});

test("each call that changes something has a text", () => {
  const { paths } = JSON.parse(readFileSync(new URL("openapi.json", root), "utf8"));
  const unaudited = /^POST .*\/(test|try|preview|proposal|lookup|publish|request|start|sql|sql\/export|explain\/\w+)$|^DELETE \/session$/;

  const calls = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.replace("/api/v1", "")}`),
  );

  assert.deepEqual(
    calls.filter((call) => !call.startsWith("GET ") && !unaudited.test(call) && !t().access.audit.deeds[call]),
    [],
  );
});

test("a muted alarm is named, and unmuting is told apart", () => {
  const action = "PUT /api/v1/alarms/7/mute";
  const after = { name: "value-out-of-range", watch: { title: "Too warm" } };

  assert.deepEqual(describe({ action, after }), { deed: "Unmuted an alarm", subject: "Too warm" });
  assert.equal(describe({ action, after: { ...after, mutedUntil: "2027-01-01T00:00:00Z" } }).deed, "Muted an alarm");
});
