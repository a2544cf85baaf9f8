// The logic of boards: cards, titles, value names and sparklines.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
globalThis.document = { documentElement: {} };
globalThis.localStorage.setItem = () => {};
const { choose } = await load("/src/text/index.ts");
const { entityName } = await load("/src/pages/home/readings.ts");
const { conditionOf, tileLabel, tileTitle, withCurves } = await load("/src/pages/home/cards.ts");
const { cardsOf, fitted, moved, withDevices } = await load("/src/pages/home/layout.ts");
const { sparklinePaths } = await load("/src/pages/home/sparkline-path.ts");
await choose("en");

const entity = (id, more) => ({ id, name: id, recordable: true, deviceClass: "", ...more });
const device = (id, room) => ({ id, name: id, room, entities: [entity("a"), entity("b"), entity("battery", { minor: true })] });
const summary = (tiles) => cardsOf(tiles).map((card) => `${card[0].room}: ${card.map((tile) => tile.device + tile.entity)}`);

test("each device gets one card, the largest room comes first, and no name is copied", () => {
  const { tiles } = withDevices([], [device("1", "Attic"), device("2", undefined), device("3", "Hall"), device("4", "Hall")]);

  assert.deepEqual(summary(tiles), ["Hall: 3a,3b", "Hall: 4a,4b", "Attic: 1a,1b", "undefined: 2a,2b"]);
  assert.ok(tiles.every((tile) => tile.title === ""));
});

test("a full board counts the devices that it omits, and has no half card", () => {
  const devices = Array.from({ length: 503 }, (_, index) => device(String(index), "Hall"));

  const { tiles, omittedDevices } = withDevices([{ kind: "chart" }], devices);

  assert.deepEqual([tiles.length, omittedDevices], [999, 4]);
});

test("the tiles of an earlier release stay single, and so does a tile that joins them", () => {
  const saved = ["a", "b"].map((id) => ({ kind: "value", device: "1", entity: id, room: "Hall" }));

  assert.deepEqual(summary(saved), ["Hall: 1a", "Hall: 1b"]);
  assert.equal(fitted(saved[0], saved).size, undefined);
  assert.deepEqual(summary(withDevices(saved, [device("2", "Hall")]).tiles), ["Hall: 1a", "Hall: 1b", "Hall: 2a", "Hall: 2b"]);
});

test("a card moves as a whole, and a new value joins it in its new room", () => {
  const before = withDevices([], [device("1", "Attic"), device("2", "Hall")]).tiles;

  const { tiles } = moved(before, 0, 1);
  const added = fitted({ kind: "value", device: "1", entity: "c", room: "Attic" }, tiles);

  assert.deepEqual(summary([...tiles, added]), ["Hall: 1a,1b,1c", "Hall: 2a,2b"]);
});

test("a card has the status of its worst tile, and is unknown while the node does not respond", () => {
  const card = (...statuses) => statuses.map((status) => ({ values: { alarms: [], live: { status } } }));

  assert.equal(conditionOf(card("ok", "stale"), true).status, "stale");
  assert.equal(conditionOf(card("unknown", "ok"), true).status, "ok");
  assert.equal(conditionOf(card("ok"), false).status, "unknown");
  assert.equal(conditionOf(card("hazard"), false).status, "hazard");
});

test("older curves follow their tiles after a move, and never replace current values", () => {
  const [power, energy] = [{ field: "power" }, { field: "energy" }];
  const older = { board: { tiles: [power, energy] }, tiles: [{ latest: [94], curves: [], sparkline: [[0, 94]] }, { curves: [] }] };
  const current = { board: { tiles: [energy, power] }, tiles: [{ latest: [5] }, { latest: [0] }] };

  const { tiles } = withCurves(current, older);

  assert.deepEqual(tiles.map(({ latest, sparkline }) => [latest, sparkline]), [[[5], undefined], [[0], [[0, 94]]]]);
});

test("the sparkline of a state has steps, and any sparkline has a gap where its device was silent", () => {
  const points = (...values) => [0, 10, 20, 90, 100].map((millis, index) => [millis, values[index]]);

  assert.equal(sparklinePaths(points(0, 1, 0, 0, 1), 100).line, "M0 80H10V10H20V80M90 80H100V10");
  assert.equal(sparklinePaths(points(2, 4, 2, 2, 4), 100).line, "M0 80L10 10L20 80M90 80L100 10");
});

test("the sparkline of a constant value is flat, whatever the rounding errors of its means", () => {
  assert.equal(sparklinePaths([[0, 70.2], [100, 70.20000000000002]], 100).line, "M0 45L100 45");
});

test("only the terms that Relais chose are translated", async (context) => {
  context.after(() => choose("en"));
  await choose("fr");
  const name = (text, ...nameTerms) => entityName({ name: text, nameTerms });
  const source = { deviceName: "Switch box", entityName: "Switch", nameTerms: ["Switch"] };
  const titled = (title) => ({ tile: { title }, values: { live: { source } } });

  assert.equal(name("Switch"), "Switch");
  assert.equal(name("Switch 2 brightness", "brightness", "Switch"), "Luminosité Interrupteur 2");
  assert.equal(name("DS18B20 Temperature", "Temperature"), "Température DS18B20");
  assert.equal(name("ApparentPower", "ApparentPower"), "Puissance apparente");
  assert.equal(name("Constructor", "Constructor"), "Constructor");
  assert.equal(tileLabel(titled("")), "Interrupteur");
  assert.equal(tileTitle(titled("Switch box · Switch")), "Switch box · Interrupteur");
  assert.equal(tileLabel(titled("Switch")), "Switch");
});
