import type { BoardTile, BoardValues, BoardValuesTile } from "../../api/types";
import { entityName } from "./readings";
import type { Condition, Status } from "./status";

/** A tile with its values. */
export type Filled = { tile: BoardTile; values: BoardValuesTile };

const TROUBLE: readonly Status[] = ["hazard", "offline", "missing", "stale"];

/** The status of a card: that of its worst tile. A value that is not known yet does not count beside a healthy one. */
export function conditionOf(card: readonly Filled[], isCurrent: boolean): Condition {
  const statuses = card.map(({ values }) => values.live?.status);
  const status = [...TROUBLE, "ok" as const, "asleep" as const].find((known) => statuses.includes(known));
  return {
    status: isCurrent || status === "hazard" ? status : "unknown",
    alarms: card.flatMap(({ values }) => values.alarms),
  };
}

/** The name of a tile's entity. The device may no longer be announced. */
function valueName({ tile, values }: Filled): string {
  const source = values.live?.source;
  return source ? entityName({ name: source.entityName, nameTerms: source.nameTerms }) : tile.field;
}

export function deviceName({ tile, values }: Filled): string {
  return values.live?.source?.deviceName ?? (tile.measurement || tile.device) ?? "";
}

/** Whether a user wrote the title. Earlier releases stored generated titles, like "Plug · Switch". */
export function hasOwnTitle({ tile, values }: Filled): boolean {
  const source = values.live?.source;
  return (
    tile.title !== "" && (!source || source.removed || tile.title !== `${source.deviceName} · ${source.entityName}`)
  );
}

/** The title of a tile that stands alone. */
export function tileTitle(filled: Filled): string {
  return hasOwnTitle(filled)
    ? filled.tile.title
    : [...new Set([deviceName(filled), valueName(filled)])].filter(Boolean).join(" · ");
}

/** The title of a tile within the card of its device. */
export function tileLabel(filled: Filled): string {
  return hasOwnTitle(filled) ? filled.tile.title : valueName(filled);
}

/** The value that the device reports, or else the newest one of the tile's first series. */
export function currentValue({ live, latest }: BoardValuesTile): unknown {
  return live?.value ?? latest[0]?.values[0]?.value;
}

/** Tiles with the same key have the same chart or sparkline. */
export function curveKey(tile: BoardTile): string {
  const { kind, measurement, field, tags, rangeSeconds, aggregate, timeZone, band, size, states } = tile;
  return JSON.stringify([kind, measurement, field, tags, rangeSeconds, aggregate, timeZone, band, size, states]);
}

/** Adds the curves of an older response to the current values. The board may have been edited in between. */
export function withCurves(current: BoardValues, older: BoardValues | undefined): BoardValues {
  const drawn = new Map<string, BoardValuesTile>();
  older?.board.tiles.forEach((tile, index) => {
    const values = older.tiles[index];
    if (values && (values.curves.length > 0 || values.sparkline || values.problem)) {
      drawn.set(curveKey(tile), values);
    }
  });
  const tiles = current.tiles.map((values, index) => {
    const tile = current.board.tiles[index];
    const known = tile && drawn.get(curveKey(tile));
    return known
      ? { ...values, curves: known.curves, sparkline: known.sparkline, problem: values.problem ?? known.problem }
      : values;
  });
  return { board: current.board, tiles };
}
