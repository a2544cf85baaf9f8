import { call } from "../../api/call";
import type { Board, BoardTile } from "../../api/types";
import { isSame } from "../../api/same";
import { changedMeanwhile, nullIfNotFound } from "../../api/versions";

type Edit = (tiles: readonly BoardTile[]) => Board;

/** The edits of this page run one after another, so that each begins with the result of the last. */
let lastEdit: Promise<unknown> = Promise.resolve();

/** Applies an edit to the tiles that a board has now. Fails if the board was removed. */
export function editBoard(name: string, edit: Edit): Promise<void> {
  return enqueue(name, edit, false);
}

/** Like {@link editBoard}, but creates a missing board. */
export function editOrCreateBoard(name: string, edit: Edit): Promise<void> {
  return enqueue(name, edit, true);
}

function enqueue(name: string, edit: Edit, mayCreate: boolean): Promise<void> {
  const path = { name };
  const save = async (): Promise<void> => {
    const isNew = mayCreate && !(await call("GET /boards")).items.some((board) => board.name === name);
    const current = isNew
      ? null
      : await call("GET /boards/{name}", { path, query: { curves: false } }).catch(nullIfNotFound);
    if (!current && !mayCreate) {
      throw changedMeanwhile();
    }
    await call("PUT /boards/{name}", { path, body: edit(current?.board.tiles ?? []), basedOn: current });
  };
  const saved = lastEdit.then(save, save);
  lastEdit = saved;
  return saved;
}

/** Finds a tile that was read earlier. Fails if somebody has changed or removed it. */
export function positionOf(tile: BoardTile | undefined, tiles: readonly BoardTile[]): number {
  const position = tiles.findIndex((other) => isSame(other, tile));
  if (position < 0) {
    throw changedMeanwhile();
  }
  return position;
}

/** Removes one occurrence of each tile. */
export function withoutTiles(tiles: readonly BoardTile[], removed: readonly BoardTile[]): BoardTile[] {
  return removed.reduce<BoardTile[]>((left, tile) => left.toSpliced(positionOf(tile, left), 1), [...tiles]);
}

/** The tiles of one removal, each with its position, from first to last. */
export type Removal = readonly { tile: BoardTile; position: number }[];

export function removalOf(tiles: readonly BoardTile[], removed: readonly BoardTile[]): Removal {
  return removed
    .map((tile) => ({ tile, position: positionOf(tile, tiles) }))
    .toSorted((a, b) => a.position - b.position);
}

/** Puts the compact tiles of a removal into the rooms that their devices have now, if they have any. */
export async function inCurrentRooms(removal: Removal): Promise<Removal> {
  const first = removal[0]?.tile;
  const path = first?.size === "compact" && first.device ? { device: first.device } : null;
  const device = path && (await call("GET /discovery/devices/{device}", { path }).catch(nullIfNotFound));
  return device?.room
    ? removal.map(({ tile, position }) => ({ tile: { ...tile, room: device.room }, position }))
    : removal;
}

/** Leaves out the tiles that somebody has added again. A compact tile joins the room that its card has now. */
export function withRemovalUndone(tiles: readonly BoardTile[], removal: Removal): BoardTile[] {
  const restored = [...tiles];
  for (const { tile, position } of removal) {
    const card =
      tile.size === "compact" ? tiles.filter(({ size, device }) => size === "compact" && device === tile.device) : [];
    if (!card.some(({ entity }) => entity === tile.entity)) {
      restored.splice(position, 0, card[0] ? { ...tile, room: card[0].room } : tile);
    }
  }
  return restored;
}
