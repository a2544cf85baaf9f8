// How the forms of bridges, sinks and webhooks treat stored secrets.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { edited, STORED } = await load("/src/pages/entry/values.ts");

const saved = { url: "mqtts://a", password: STORED, headers: [{ name: "Key", value: STORED }] };

test("stored secrets are dropped while the address differs from the saved one, and return with it", () => {
  for (const [key, other, original] of [
    ["insecure", "true", ""],
    ["url", "mqtts://ab", "mqtts://a"],
  ]) {
    const changed = edited(saved, key, other, saved);

    assert.equal(JSON.stringify(changed).includes(STORED), false);
    assert.deepEqual(edited(changed, key, original, saved), saved);
  }
});

test("a secret that was typed meanwhile stays", () => {
  const typed = edited(edited(saved, "insecure", "true", saved), "password", "new", saved);

  assert.equal(edited(typed, "insecure", "", saved).password, "new");
});
