// Filters, the address of a view, and the form of a rule.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { matched } = await load("/src/pages/telemetry/filter.ts");
const { addressOf, viewOf, scaled } = await load("/src/pages/telemetry/view.ts");
const { convertedFields, draftOf, definitionOf, isRaisedBy, numberOf, numberText, rescaledFields } = await load("/src/pages/telemetry/draft.ts");

test("a filter gives the tags and the field of a topic", () => {
  assert.deepEqual(matched("home/{room}/{field}", "home/hall/noise"), { tags: ["room:hall"], field: "noise" });
  assert.deepEqual(matched("home/#", "home"), { tags: ["topic:home"], field: null });
  assert.equal(matched("home/{room}", "home/hall/noise"), null);
  assert.equal(matched("home/{room}", "home"), null);
  assert.equal(matched("#", "$SYS/uptime"), null);
});

test("a view comes back from its address, whatever its names hold", () => {
  const charts = [
    { measurement: "plant", field: "a&field=b %3A+#", tags: ["site:a:b,c", "site:é"] },
    { measurement: "plant", field: "speed", tags: [], others: [{ measurement: "hall", field: "t", tags: ["a:b"] }] },
  ];
  for (const end of [null, 1_800_000_000_123]) {
    const view = { charts, range: { length: 90_500, end }, aggregate: "p95", compare: true };

    assert.deepEqual(viewOf(new URL(addressOf(view), "http://node").searchParams), view);
  }
});

test("an address with a wrong range has none", () => {
  for (const query of ["from=-0s", "from=-soon", "from=2000&to=1000", "from=1&to=99999999999999999999", "tag=a:b"]) {
    assert.deepEqual(viewOf(new URLSearchParams(query)), {
      charts: [],
      range: null,
      aggregate: "auto",
      compare: false,
    });
  }
});

test("zooming keeps the middle, stays live, and stops at a second", () => {
  assert.deepEqual(scaled({ length: 4_000, end: 10_000 }, 0.5), { length: 2_000, end: 9_000 });
  assert.deepEqual(scaled({ length: 1_000, end: null }, 0.1), { length: 1_000, end: null });
});

test("the form changes nothing in a rule, and does not turn a typing error into a default", () => {
  const rule = {
    filter: "a/{b}",
    to: ["db"],
    retentionSeconds: 90_000,
    fields: [{ from: "t", name: "celsius", scale: 0.1, offset: 0, type: "number", map: ["a,b=1"] }],
    otherFields: true,
    timeField: "ts",
    timeUnit: "ms",
    timeZone: "Europe/Paris",
    format: "cbor",
    tags: ["id"],
    condition: "t > 1",
    summaryRetentionSeconds: 900_000,
    computed: [{ name: "twice", expression: "2 * t" }],
    republish: {
      topic: "c/{b}",
      split: true,
      addTime: false,
      addPublisher: true,
      onChange: false,
      expirySeconds: 60,
      qos: 0,
      retain: false,
    },
    alarms: [
      { name: "warm", field: "celsius", tags: ["b:x,y", "c:z"], above: 8, below: 0, durationSeconds: 300 },
      { name: "silent", silenceSeconds: 3_600 },
      { name: "gone", offline: true, durationSeconds: 300, repeatSeconds: 1_800 },
    ],
  };

  assert.deepEqual(JSON.parse(JSON.stringify(definitionOf(draftOf(rule)), (_, value) => value ?? undefined)), rule);
  assert.equal(definitionOf({ ...draftOf(rule), retention: "1 year" }), null);
});

test("an alarm that changes its condition drops the settings of the old condition", () => {
  const edited = (alarm, part) => {
    const draft = draftOf({ filter: "a", alarms: [alarm] });
    const rule = definitionOf({ ...draft, alarms: [{ ...draft.alarms[0], ...part }] });
    return rule && JSON.parse(JSON.stringify(rule.alarms[0], (_, value) => value ?? undefined));
  };
  const hot = { name: "a", field: "t", above: 9, hysteresis: 1, durationSeconds: 60 };
  const gone = { name: "a", offline: true, durationSeconds: 60 };

  assert.deepEqual(edited(hot, { kind: "offline" }), gone);
  assert.deepEqual(edited({ ...gone, repeatSeconds: 60 }, { kind: "silence", repeat: "" }), { name: "a", silenceSeconds: 60 });
  assert.equal(edited(gone, { repeat: "often" }), null);
});

test("the form keeps the keys of a rule that it has no input for", () => {
  const rule = definitionOf(
    draftOf({
      filter: "a",
      later: 1,
      fields: [{ from: "t", later: 2 }],
      alarms: [{ name: "hot", above: 9, later: 3 }],
      republish: { topic: "b", later: 4 },
    }),
  );

  assert.deepEqual([rule.later, rule.fields[0].later, rule.alarms[0].later, rule.republish.later], [1, 2, 3, 4]);
});

test("a number that may have a thousands separator is refused", () => {
  assert.deepEqual(
    ["15.000", "15,000", "0.125", "15000"].map((text) => numberOf(text, "es")),
    [NaN, 15, 0.125, 15_000],
  );
  assert.deepEqual([numberOf("15,000", "en"), numberOf("15 000", "fr")], [NaN, NaN]);
  for (const lang of ["en", "es", "fr"]) {
    assert.equal(numberOf(numberText(1.125, lang), lang), 1.125);
  }
});

test("a conversion to another unit needs a new name, unlike a calibration or a corrected unit", () => {
  const converted = (field) => convertedFields({ fields: [{ from: "p", unit: "W" }] }, { fields: [{ from: "p", ...field }] });

  assert.deepEqual(converted({ scale: 0.001, unit: "kW" }), ["p"]);
  assert.deepEqual(converted({ scale: 0.001, unit: "kW", name: "kilowatts" }), ["kilowatts"]);
  assert.deepEqual(converted({ offset: -2, unit: "W" }), []);
  assert.deepEqual(converted({ unit: "VA" }), []);
});

test("a field that keeps its name with another scale or unit is found", () => {
  const rule = (...fields) => ({ filter: "t", fields });
  const saved = rule({ from: "p", unit: "W" }, { from: "t" });

  assert.deepEqual(rescaledFields(saved, rule({ from: "p", unit: "kW" }, { from: "t", scale: 0.1 })), ["p", "t"]);
  assert.deepEqual(rescaledFields(saved, rule({ from: "p", unit: "W", scale: 1 }, { from: "t", unit: "°C" })), []);
});

test("the name and the tags of an alarm are trimmed", () => {
  const draft = draftOf({ filter: "t", alarms: [{ name: "a", above: 1 }] });
  const typed = { ...draft.alarms[0], name: " hot ", tags: "site: lyon , place:hall, left " };

  const [alarm] = definitionOf({ ...draft, alarms: [typed] }).alarms;

  assert.equal(alarm.name, "hot");
  assert.deepEqual(alarm.tags, ["site:lyon", "place:hall, left"]);
});

test("an active alarm belongs to one condition, although their names begin alike", () => {
  assert.ok(!isRaisedBy({ name: "Freezer", tags: "" }, "Freezer (warning)", []));
  assert.ok(isRaisedBy({ name: "Freezer (warning)", tags: "" }, "Freezer (warning)", []));
  assert.ok(isRaisedBy({ name: "Hot", tags: "site:lyon" }, "Hot (1, 2)", ["a-b:2", "a:1", "site:lyon"]));
});
