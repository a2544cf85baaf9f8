import { call } from "../../api/call";
import { isAnyDeclared } from "../../api/declared";
import { may } from "../../api/session";
import type { DeviceBelongings } from "../../api/types";
import { all } from "../../api/use";
import { nullIfNotFound } from "../../api/versions";
import { belongingsOf, removeWith } from "../home/remove-device";
import { allRules } from "../telemetry/shared";
import { editBoard } from "../home/board-edit";

const DEVICES_MAX = 10_000;

/**
 * Removes sample devices with their tiles, and for an administrator also with their rules, alarms and history. It works
 * whether or not they are still announced. Entries that are declared in a file stay.
 *
 * @param identifiers as in their discovery messages
 * @param root the start of their topics
 * @returns whether rules or alarms are left because the role cannot delete them
 */
export async function removeSampleData(identifiers: readonly string[], root: string): Promise<boolean> {
  const isAdministrator = may("administrator");
  const devices = await findDevices(identifiers);
  const ownRules = devices.flatMap((device) => device.rules.map((rule) => rule.name));
  const otherRules = (await allRules())
    .filter((rule) => rule.definition.filter.startsWith(root) && !ownRules.includes(rule.name) && !rule.setIn)
    .map((rule) => rule.name);
  for (const device of devices) {
    await removeWith(device, { tiles: true, rules: isAdministrator, history: isAdministrator });
  }
  // A device without tiles or rules is not listed, but can still have a name, a room or confirmed commands.
  for (const device of identifiers.map((identifier) => `ha:${identifier}`)) {
    if (devices.every((listed) => listed.id !== device)) {
      await call("DELETE /discovery/devices/{device}", { path: { device }, query: { tiles: true } }).catch(
        nullIfNotFound,
      );
    }
  }
  await cleanBoards(
    devices.flatMap((device) => device.boards.map((board) => board.name)),
    otherRules,
  );
  if (!isAdministrator) {
    return otherRules.length + ownRules.length > 0 || devices.some((device) => device.alarms.length > 0);
  }
  for (const name of otherRules) {
    if (!(await isAnyDeclared("data-rules", [name]))) {
      await call("DELETE /rules/{name}", { path: { name } }).catch(nullIfNotFound);
      await call("DELETE /history/measurements/{name}", { path: { name } });
    }
  }
  await dropRecordingFilters(root);
  return false;
}

/** Keeps the filter that "Record all devices" proposed for the sample home only if other devices need it. */
async function dropRecordingFilters(root: string): Promise<void> {
  const basedOn = await call("GET /discovery/settings");
  const { history, proposed } = basedOn;
  const sampleFilter = root.replace(/\/.*/, "/#");
  const filters = history.filter((filter) =>
    filter === sampleFilter ? proposed.includes(filter) : !filter.startsWith(root),
  );
  if (filters.length < history.length) {
    await call("PUT /discovery/history", { body: { filters }, basedOn });
  }
}

/** In a tenant, the ID of a device has a prefix that this page does not know. */
async function findDevices(identifiers: readonly string[]): Promise<DeviceBelongings[]> {
  const { signal } = new AbortController();
  const announced = await all((query) => call("GET /discovery/devices", { query }), DEVICES_MAX, signal);
  const removed = await all((query) => call("GET /discovery/leftovers", { query }), DEVICES_MAX, signal);
  const ids = [...announced.items, ...removed.items]
    .map((device) => device.id)
    .filter((id) => identifiers.includes(id.replace(/^(\$tenant\/[^/]+\/)?ha:/, "")));
  return (await Promise.all([...new Set(ids)].map(belongingsOf))).filter((device) => device !== null);
}

/** Removes the tiles of some measurements, and deletes the boards that showed nothing but the sample home. */
async function cleanBoards(changedBoards: readonly string[], measurements: readonly string[]): Promise<void> {
  for (const { name: given, tiles } of (await call("GET /boards")).items) {
    const name = given ?? "";
    const kept = tiles.filter((tile) => !measurements.includes(tile.measurement));
    const needsChange = kept.length < tiles.length || (kept.length === 0 && changedBoards.includes(name));
    if (needsChange && !(await isAnyDeclared("boards", [name]))) {
      await (kept.length === 0
        ? call("DELETE /boards/{name}", { path: { name } })
        : editBoard(name, (now) => ({ tiles: now.filter((tile) => !measurements.includes(tile.measurement)) })));
    }
  }
}
