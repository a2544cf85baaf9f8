// How stored values become timelines, bars and lines, and how they are named.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

process.env.TZ = "Europe/Paris";
after(close);
// The session module opens a channel to other tabs, which would keep the process running.
globalThis.BroadcastChannel = class extends EventTarget {};
globalThis.document = { documentElement: {} };
await (await load("/src/text/index.ts")).loadLanguage();
const { drawingOf } = await load("/src/pages/telemetry/lines.ts");
const { tracesOf, panelsOf } = await load("/src/pages/telemetry/traces.ts");
const { rowOf, hasOnlyStates } = await load("/src/pages/telemetry/segments.ts");
const { periodsOf, amountsOf } = await load("/src/pages/telemetry/periods.ts");
const { subjectOf, aggregateFor, DeviceIndex } = await load("/src/pages/telemetry/subjects.ts");
const { candidatesOf, matching } = await load("/src/pages/telemetry/candidates.ts");
const { sharedColumns } = await load("/src/ui/timeline-columns.ts");
const { paddedRange } = await load("/src/ui/value-range.ts");
const { timeTicks } = await load("/src/ui/time-axis.ts");

const HOUR = 3_600;
const DAY = 24 * HOUR;
const iso = (seconds) => new Date(seconds * 1_000).toISOString();
const choice = (field) => ({ measurement: "m", field, tags: [] });
const entity = (more) => ({ name: "Value", deviceClass: "", binary: false, ...more });
const DOOR = subjectOf(choice("contact"), entity({ binary: true, deviceClass: "door" }), undefined, [0]);
const NUMBER = subjectOf(choice("t"), undefined, undefined, [21]);

/** @param series for each name, the values by second; an array is a value with the mark for omitted changes */
function curves(from, to, series, gaps = []) {
  const points = (values) => Object.entries(values).map(([second, value]) => [second * 1_000, value].flat());
  return {
    from: iso(from),
    to: iso(to),
    upTo: iso(to),
    stepMillis: 0,
    gaps: gaps.map(([start, end]) => ({ from: iso(start), to: iso(end) })),
    series: Object.entries(series).map(([name, values]) => ({ tags: { name }, points: points(values) })),
  };
}

const drawn = (now, previous = null) => drawingOf(tracesOf(NUMBER, now, previous));

function timeline(subject, response) {
  const { segments, current } = rowOf("", subject, tracesOf(subject, response, null)[0].now);
  return { segments: segments.map(({ from, to, state }) => [from, to, state?.label]), current: current?.label };
}

test("series and the previous period share one axis", () => {
  const { times, lines } = drawn(curves(10, 20, { b: { 12: 5 }, a: { 11: 1, 13: 2 } }), curves(0, 10, { a: { 2: 7 } }));

  assert.deepEqual(times, [11, 12, 13]);
  assert.deepEqual([lines[0].label, lines[0].values, lines[0].earlier], ["a", [1, undefined, 2], [undefined, 7, undefined]]);
});

test("a line breaks at a long silence and at missed messages", () => {
  const { lines } = drawn(curves(0, 60, { a: { 1: 1, 2: 2, 3: 3, 4: 4, 5: 5, 60: 6 } }, [[1, 2]]));

  assert.deepEqual(lines[0].values, [1, null, 2, 3, 4, 5, null, 6]);
});

test("a break covers the times of other series", () => {
  const { lines } = drawn(curves(0, 10, { a: { 1: 1, 9: 2 }, b: { 7: 1, 8: 1 } }, [[2, 3]]));

  assert.deepEqual(lines[0].values, [1, null, null, null, 2]);
});

test("a few points that are days apart are not joined, and the last one is not current", () => {
  assert.deepEqual(drawn(curves(0, 9 * DAY, { a: { 1: 1, [5 * DAY]: 2 } })).lines[0].values, [1, null, 2, null]);
  assert.deepEqual(drawn(curves(0, DAY, { a: { 1: 1, 61: 2, [DAY]: 3 } })).lines[0].values, [1, 2, null, 3]);
});

test("a regular sensor breaks its line after a few missed reports", () => {
  const minutes = Array.from({ length: 40 }, (_, minute) => minute).filter((minute) => minute < 20 || minute > 24);

  const { lines } = drawn(curves(0, HOUR, { a: Object.fromEntries(minutes.map((minute) => [minute * 60, 1])) }));

  assert.equal(lines[0].values.indexOf(null), 20);
});

test("a door begins with its state from before the range, and ten seconds stay ten seconds", () => {
  const response = curves(DAY, 31 * DAY, { a: { 5: 0, [2 * DAY]: 0, [3 * DAY]: 1, [3 * DAY + 10]: 0 } });

  assert.deepEqual(timeline(DOOR, response), {
    segments: [
      [DAY, 3 * DAY, "Closed"],
      [3 * DAY, 3 * DAY + 10, "Open"],
      [3 * DAY + 10, 31 * DAY, "Closed"],
    ],
    current: "Closed",
  });
});

test("a state is unknown after missed messages, and where changes are omitted", () => {
  const response = curves(0, 100, { a: { 10: [1, true], 20: 0, 60: 0 } }, [[30, 40], [90, 95]]);

  assert.deepEqual(timeline(DOOR, response), {
    segments: [[10, 10, "Open"], [10, 20, undefined], [20, 30, "Closed"], [60, 90, "Closed"]],
    current: undefined,
  });
});

test("a brief state is visible in its column, and does not fill it", () => {
  const [off, on] = [{ label: "Off", isIdle: true }, { label: "On", isIdle: false }];
  const segments = [[0, 250, off], [250, 251, on], [251, 400, off], [400, 450, on], [450, 900, off]].map(([from, to, state]) => ({ from, to, state }));

  const columns = [...sharedColumns(segments, 0, 100)].map(([column, shares]) => [column, ...shares.map(({ state, height }) => `${state.label} ${height.toFixed(1)}`)]);

  assert.deepEqual(columns, [[2, "On 0.2", "Off 0.8"], [4, "On 0.5", "Off 0.5"]]);
});

test("a state does not extend into the future", () => {
  const response = { ...curves(0, 100, { a: { 10: "heating" } }), upTo: iso(50) };

  assert.deepEqual(timeline(NUMBER, response).segments, [[10, 50, "heating"]]);
});

test("the device, the rule and the latest values decide how a field is drawn", () => {
  const aggregate = (field, announced, definition, latest) =>
    aggregateFor(subjectOf(choice(field), announced, definition && { fields: [{ from: field, ...definition }] }, [latest]), "auto", false);

  assert.equal(aggregate("running", undefined, undefined, 1), "changes");
  assert.equal(aggregate("mode", undefined, undefined, "eco"), "changes");
  assert.equal(aggregate("mode", undefined, { map: ["eco=1", "boost=2"] }, 2), "changes");
  assert.equal(aggregate("power", undefined, { unit: "W" }, 0), "mean");
  assert.equal(aggregate("ENERGY.Total", undefined, undefined, 12), "increase");
  assert.equal(aggregate("ENERGY.Power", undefined, undefined, 12), "mean");
  assert.equal(aggregate("rain", entity({ unit: "mm", stateClass: "total_increasing" }), undefined, 1), "increase");
  assert.equal(aggregate("charge", entity({ unit: "kWh", stateClass: "measurement" }), undefined, 5), "mean");
  assert.equal(aggregateFor(DOOR, "mean", false), "changes");
  assert.equal(hasOnlyStates(NUMBER, curves(0, 9, { a: { 1: 45, 2: 0 } })), false);
});

test("the History page draws a field like a chart tile", () => {
  const cases = readFileSync(new URL("../../../features/telemetry/src/test/resources/chart-kinds.txt", import.meta.url), "utf8");

  for (const line of cases.split("\n").filter((text) => /^\w/.test(text))) {
    const [field, unit, stateClass, deviceClass, latest, expected] = line.split("|").map((cell) => cell.trim());
    const subject = subjectOf(choice(field), entity({ unit, stateClass, deviceClass }), undefined, JSON.parse(latest));

    assert.equal(aggregateFor(subject, "auto", false), expected, line);
  }
});

test("bars follow local days and months, also when the clocks change", () => {
  const at = (text) => Date.parse(text);
  const range = { from: at("2027-03-27T12:00+01:00"), to: at("2027-03-29T06:00+02:00"), stepMillis: HOUR * 1_000 };
  const points = [[at("2027-03-28T00:00+01:00"), 1], [at("2027-03-28T23:00+02:00"), 2], [at("2027-03-29T00:00+02:00"), 4]];

  const days = periodsOf(range, "day");
  const months = periodsOf({ from: at("2027-01-31"), to: at("2027-04-02") }, "month");

  assert.deepEqual(days.map(({ from, to, isPartial }) => [(to - from) / HOUR, isPartial]), [[24, true], [23, false], [24, true]]);
  assert.deepEqual(amountsOf({ ...range, points }, days), [null, 3, 4]);
  assert.deepEqual(months.map(({ label }) => label), ["January 2027", "February 2027", "March 2027", "April 2027"]);
  assert.equal(periodsOf({ from: at("2027-10-31T00:00+02:00"), to: at("2027-11-01T00:00+01:00") }, "hour").length, 25);
});

test("each unit gets its own panel", () => {
  const traces = [["mean", "°C"], ["mean", "%"], ["changes", null], ["mean", "°C"]].map(([aggregate, unit]) => ({ aggregate, subject: { unit } }));

  assert.deepEqual(panelsOf(traces).map((panel) => panel.length), [2, 1, 1]);
});

test("the picker names devices, and offers values of the same kind first", () => {
  const device = (measurement, name, room) => ({
    name,
    room,
    entities: ["Humidity", "Temperature"].map((value) =>
      entity({ name: value, deviceClass: value, history: { measurement, field: value.toLowerCase(), tags: [] } }),
    ),
  });
  const devices = new DeviceIndex([device("a", "Sensor", "Hall"), device("b", "Sensor", "Attic"), device("c", "Bedroom climate")]);
  const measurements = ["a", "b", "c", "plain"].map((name) => ({ name, fields: ["humidity", "temperature"], textFields: [] }));

  const candidates = candidatesOf([{ measurement: "c", field: "temperature", tags: [] }], measurements, devices);

  assert.deepEqual(candidates.slice(0, 3).map(({ name }) => name), [
    "Bedroom climate · Temperature",
    "Sensor (Attic) · Temperature",
    "Sensor (Hall) · Temperature",
  ]);
  assert.deepEqual(matching(candidates, "hum PLAIN").map(({ name }) => name), ["plain · humidity"]);
});

test("time labels never overlap or leave the axis, whatever their length", () => {
  const to = Date.parse("2027-03-28T12:34:56Z") / 1_000;
  for (const letterPixels of [6, 11]) {
    const measure = (label) => label.length * letterPixels;
    for (const width of [120, 280, 470, 1_100]) {
      for (let seconds = 1; seconds < 3_650 * DAY; seconds *= 1.9) {
        const ticks = timeTicks({ from: to - seconds, to, width, measure });

        const edges = ticks.flatMap(({ at, label }) => [-0.5, 0.5].map((side) => ((at - to + seconds) * width) / seconds + side * measure(label)));
        const all = [-0.001, ...edges, width + 0.001];
        assert.deepEqual(all, all.toSorted((first, second) => first - second), `${seconds} s in ${width} px`);
        assert.ok(width < 280 || seconds < 3 || ticks.length > 0, `no label for ${seconds} s in ${width} px`);
      }
    }
  }
});

test("a constant value is a flat line, whatever the rounding errors of its means", () => {
  const means = { 1: 70.2, 2: 70.20000000000002, 3: 70.19999999999997 };

  assert.deepEqual(drawn(curves(0, 3, { a: means })).lines[0].values, [70.2, 70.2, 70.2]);
  assert.deepEqual(drawn(curves(0, 3, { a: { 1: 93.341912 } })).lines[0].values, [93.34]);
  assert.deepEqual(drawn(curves(0, 3, { a: { 1: 0.000123 } })).lines[0].values, [0.000123]);
  assert.deepEqual(paddedRange(means[3], means[2]).map(Math.round), [67, 74]);
});

test("the timeline of an offline device ends at its last report", () => {
  const offline = { ...DOOR, offlineSince: 30_000 };

  assert.deepEqual(timeline(offline, curves(0, 100, { a: { 10: 1 } })), {
    segments: [[10, 30, "Open"]],
    current: undefined,
  });
});
