import type { BoardTile, DiscoveredDevice, DiscoveredDeviceEntity } from "../../api/types";
import { entityName, statesOf } from "./readings";

/** The most tiles that the API accepts for a board. */
export const TILES_MAX = 1_000;
const ROOMS_BY_SIZE_MAX = 12;
const MEASUREMENTS_PER_CARD = 3;

/** In the order in which the keys first appear. Old wall tablets lack `Map.groupBy`. */
export function grouped<T>(all: readonly T[], keyOf: (one: T, index: number) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  all.forEach((one, index) => {
    const key = keyOf(one, index);
    groups.set(key, groups.get(key) ?? []).get(key)?.push(one);
  });
  return groups;
}

export function sizeOf(tile: BoardTile): NonNullable<BoardTile["size"]> {
  return tile.size ?? (tile.kind === "chart" ? "large" : "medium");
}

/** The cards of a board, room by room. The compact tiles of a device share a card, and any other tile has its own. */
export function cardsOf(tiles: readonly BoardTile[]): BoardTile[][] {
  const cardKey = (tile: BoardTile, index: number): string => (tile.size === "compact" ? `device ${tile.device}` : String(index));
  return [...grouped(tiles, (tile) => tile.room ?? "").values()].flatMap((room) => [...grouped(room, cardKey).values()]);
}

/** A card takes the place of another one, and joins its room. Both are positions in {@link cardsOf}. */
export function moved(tiles: readonly BoardTile[], from: number, to: number): { tiles: BoardTile[]; position: number } {
  const cards = cardsOf(tiles);
  const [card = [], target = []] = [cards[from], cards[to]];
  if (from === to) {
    return { tiles: [...tiles], position: from };
  }
  const room = target[0]?.room;
  const others = cards.filter((other) => other !== card);
  const goesAfter = from < to === ((card[0]?.room ?? "") === (room ?? ""));
  const position = others.indexOf(target) + Number(goesAfter);
  return { tiles: others.toSpliced(position, 0, card.map((tile) => ({ ...tile, room }))).flat(), position };
}

/** A new value of a device joins a board as a compact tile, unless the board has only the single tiles of earlier releases. */
export function fitted(tile: BoardTile, board: readonly BoardTile[]): BoardTile {
  if (!tile.device || tile.kind !== "value" || (board.length > 0 && board.every(({ size }) => size !== "compact"))) {
    return tile;
  }
  const sibling = board.find(({ size, device }) => size === "compact" && device === tile.device);
  return { ...tile, size: "compact", room: (sibling ?? tile).room };
}

/** The title names the entity in dialogs. A board stores an empty title instead, and shows the current names. */
export function tileOf(device: DiscoveredDevice, of: DiscoveredDeviceEntity): BoardTile {
  return {
    kind: "value",
    title: (of.name === device.name ? device.name : `${device.name} · ${entityName(of)}`).slice(0, 200),
    unit: of.unit,
    states: statesOf(of),
    measurement: "",
    field: "",
    ...of.history,
    room: device.room,
    device: device.id,
    entity: of.id,
  };
}

/**
 * Sorts devices by room, with those that have none last. A few rooms pack best with the largest first, while many rooms
 * are easier to find by name.
 */
export function byRoom(devices: readonly DiscoveredDevice[]): DiscoveredDevice[] {
  const rooms = [...grouped(devices, (device) => device.room ?? "")];
  const isFew = rooms.length <= ROOMS_BY_SIZE_MAX;
  return rooms
    .sort(
      ([name, members], [otherName, otherMembers]) =>
        Number(!name) - Number(!otherName) ||
        (isFew ? otherMembers.length - members.length : 0) ||
        name.localeCompare(otherName, undefined, { numeric: true }),
    )
    .flatMap(([, members]) => members);
}

/** The controls, states and first measurements of a device. */
function mainTilesOf(device: DiscoveredDevice): BoardTile[] {
  const shown = device.entities.filter((entity) => !entity.minor && (!!entity.control || entity.recordable));
  const measurements = shown.filter((entity) => !entity.control && !entity.binary);
  // Tasmota lists the energy of yesterday before that of today.
  const isPast = ({ name }: DiscoveredDeviceEntity): number => Number(/yesterday/i.test(name));
  const omitted = new Set(measurements.toSorted((first, second) => isPast(first) - isPast(second)).slice(MEASUREMENTS_PER_CARD));
  return shown.filter((entity) => !omitted.has(entity)).map((entity) => ({ ...tileOf(device, entity), title: "" }));
}

/** Adds a card for each device, room by room. Existing tiles are kept, and a card is added whole or not at all. */
export function withDevices(before: readonly BoardTile[], devices: readonly DiscoveredDevice[]): { tiles: BoardTile[]; omittedDevices: number } {
  const keyOf = ({ device, entity }: BoardTile): string => JSON.stringify([device, entity]);
  const existing = new Set(before.map(keyOf));
  const deviceValues = before.filter((tile) => tile.device && tile.kind === "value");
  const tiles = [...before];
  let omittedDevices = 0;
  for (const device of byRoom(devices.filter(({ ghost }) => !ghost))) {
    const added = mainTilesOf(device)
      .filter((tile) => !existing.has(keyOf(tile)))
      .map((tile) => fitted(tile, deviceValues));
    if (tiles.length + added.length > TILES_MAX) {
      omittedDevices++;
    } else {
      tiles.push(...added);
    }
  }
  return { tiles, omittedDevices };
}
