// How the Configuration page groups, searches and filters settings.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { groupIntoSections, passes, searchSettings } = await load("/src/pages/configuration-sections.ts");

const setting = (key, more) => ({ key, origin: "default", meaning: "", ...more });
const names = (settings) => settings.map(({ key }) => key);

test("single settings share the first section, and long sections are split", () => {
  const keys = ["acme", "data", "limits.queues", "limits.rates.user.messages", "limits.sessions", "listeners.0.bind", "listeners.10.bind", "node.id"];

  const sections = groupIntoSections(keys.map((key) => setting(key)));

  assert.deepEqual(
    sections.map(({ name, settings }) => [name, ...names(settings)]),
    [
      ["general", "data", "node.id"],
      ["acme", "acme"],
      ["limits", "limits.queues", "limits.sessions"],
      ["limits.rates", "limits.rates.user.messages"],
      ["listeners.0", "listeners.0.bind"],
      ["listeners.10", "listeners.10.bind"],
    ],
  );
});

test("the search needs all words, in the name, the value or the visible description", () => {
  const settings = [
    setting("listeners.0.allow-anonymous", { meaning: "See [clients](proxies.md)." }),
    setting("listeners.0.bind", { value: "0.0.0.0:1883" }),
  ];

  assert.deepEqual(names(searchSettings(settings, " Allow_Anonymous clients")), ["listeners.0.allow-anonymous"]);
  assert.deepEqual(names(searchSettings(settings, "1883")), ["listeners.0.bind"]);
  assert.deepEqual(searchSettings(settings, "proxies"), []);
});

test("the filters find changed settings and settings that need a restart", () => {
  const settings = [setting("a"), setting("b", { origin: "file" }), setting("c", { pending: "" })];

  assert.deepEqual(names(settings.filter((each) => passes(each, "changed"))), ["b"]);
  assert.deepEqual(names(settings.filter((each) => passes(each, "pending"))), ["c"]);
});
