import type { JSX } from "preact";
import type { BoardTile, BoardValues } from "../../api/types";
import { t } from "../../text";
import { conditionOf, type Filled } from "./cards";
import { CompactCard } from "./compact-card";
import { cardsOf, grouped, sizeOf } from "./layout";
import { PackedRooms, type Room, RoomHeading } from "./rooms";
import { SingleTile } from "./single-tile";
import { cardClass, type Condition, urgency } from "./status";
import "./home.css";

/** How often a board requests its values. */
export const VALUES_MILLIS = 1_000;
/** How often a board requests its charts and sparklines. */
export const CURVES_MILLIS = 10_000;

const CELLS = { compact: 1, small: 1, medium: 1, wide: 2, large: 4 } as const;

/** The buttons of the editor. */
export type Actions = {
  ofCard: (card: readonly BoardTile[]) => JSX.Element;
  ofCompactTile: (tile: BoardTile) => JSX.Element;
};

type Props = {
  of: BoardValues;
  /** False while the values are stale. */
  isCurrent: boolean;
  /** Without it, no tile has controls. */
  refresh?: () => void;
  /** With them, the board is being edited, and each card stays in its room. */
  actions?: Actions | undefined;
};

/** `position` is the place in {@link cardsOf}. */
type Card = { first: Filled; members: Filled[]; position: number; condition: Condition };

/** The cards that need attention, the most urgent first. One card is enough for a device that is offline. */
function troubledOf(cards: readonly Card[]): Card[] {
  const offlineDevices = new Set<string>();
  const isRepeated = ({ first: { tile }, condition }: Card): boolean => {
    if (!tile.device || condition.status !== "offline" || urgency(condition) !== 1) {
      return false;
    }
    const wasKnown = offlineDevices.has(tile.device);
    offlineDevices.add(tile.device);
    return wasKnown;
  };
  return cards
    .filter((card) => urgency(card.condition) > 0 && !isRepeated(card))
    .sort((card, other) => urgency(other.condition) - urgency(card.condition));
}

/** Trouble first, then room by room. A board without device cards keeps the row layout of earlier releases. */
export function Tiles({ of, isCurrent, refresh, actions }: Props): JSX.Element {
  const valuesByTile = new Map(of.board.tiles.map((tile, index) => [tile, of.tiles[index]]));
  const cards = cardsOf(of.board.tiles).flatMap((tiles, position): Card[] => {
    const members = tiles.flatMap((tile) => {
      const values = valuesByTile.get(tile);
      return values ? { tile, values } : [];
    });
    const [first] = members;
    return first ? [{ first, members, position, condition: conditionOf(members, isCurrent) }] : [];
  });
  const troubled = new Set(actions ? [] : troubledOf(cards));
  const byRoom = grouped(cards.filter((card) => !troubled.has(card)), (card) => card.first.tile.room ?? "");
  const controlling = actions ? undefined : refresh;
  const roomOf = (key: string, title: string, members: readonly Card[]): Room => ({
    key,
    title: title || t().home.noRoom,
    isTitleHidden: !title && byRoom.size === 1 && troubled.size === 0,
    cells: members.reduce((sum, card) => sum + CELLS[sizeOf(card.first.tile)], 0),
    hasWideCard: members.some((card) => CELLS[sizeOf(card.first.tile)] > 1),
    cards: members.map(({ first, members: card, position, condition }) => (
      <li key={position} data-tile={position} class={`${cardClass(condition)} is-${sizeOf(first.tile)}`}>
        {first.tile.size === "compact" ? (
          <CompactCard card={card} isCurrent={isCurrent} refresh={controlling} tileActions={actions?.ofCompactTile} />
        ) : (
          <SingleTile filled={first} condition={condition} refresh={controlling} />
        )}
        {actions?.ofCard(card.map(({ tile }) => tile))}
      </li>
    )),
  });
  const attention = troubled.size > 0 ? [roomOf("attention", t().values.attention, [...troubled])] : [];
  const rooms = [...byRoom].map(([title, members]) => roomOf(`room ${title}`, title, members));
  if (of.board.tiles.some((tile) => tile.size === "compact")) {
    return <PackedRooms rooms={[...attention, ...rooms]} />;
  }
  const section = (room: Room): JSX.Element => (
    <section class="stack-s" key={room.key}>
      <RoomHeading room={room} />
      <ul class="home-cards home-tiles">{room.cards}</ul>
    </section>
  );
  return (
    <>
      {attention.map(section)}
      <div class="home-rooms">{rooms.map(section)}</div>
    </>
  );
}
