import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { cut } from "../../ui";
import "./home.css";

/** The height of a grid row of `.home-packed`. */
const ROW_PIXELS = 8;
/** The same for the cards of a room with several columns. */
const CARD_ROW_PIXELS = 4;
const CARD_GAP_PIXELS = 8;
const CELLS_PER_COLUMN = 4;

export type Room = {
  key: string;
  title: string;
  isTitleHidden: boolean;
  /** The number of grid cells that its cards fill. */
  cells: number;
  hasWideCard: boolean;
  cards: ComponentChildren;
};

export function RoomHeading({ room }: { room: Room }): JSX.Element {
  return <h2 class={room.isTitleHidden ? "hidden-text" : "home-room"}>{cut(room.title)}</h2>;
}

/** Places each room in the column that is shortest so far. A large room takes two columns, or all of them. */
export function PackedRooms({ rooms }: { rooms: readonly Room[] }): JSX.Element {
  const grid = useRef<HTMLDivElement>(null);
  const observer = useMemo(() => new ResizeObserver(() => grid.current && pack(grid.current)), []);
  useLayoutEffect(() => (): void => observer.disconnect(), []);
  // Observing an element again has no effect, and a card that is removed reports a last change of size.
  useLayoutEffect(() => grid.current?.querySelectorAll(".home-card").forEach((card) => observer.observe(card)));
  return (
    <div class="home-packing">
      <div ref={grid} class="home-packed">
        {rooms.map((room, index) => (
          <section key={room.key} class="stack-s" data-width={widthOf(room, index, rooms.length)}>
            <RoomHeading room={room} />
            <ul class="home-cards">{room.cards}</ul>
          </section>
        ))}
      </div>
    </div>
  );
}

/** No room follows the last one, so the last room fills the columns that would stay empty beside it. */
function widthOf(room: Room, index: number, count: number): "single" | "double" | "full" {
  const isLarge = room.hasWideCard || room.cells > CELLS_PER_COLUMN;
  if (count === 1 || room.cells > 2 * CELLS_PER_COLUMN || (isLarge && index === count - 1)) {
    return "full";
  }
  return isLarge ? "double" : "single";
}

/** CSS has no masonry layout in all browsers, so each card and each room spans as many thin grid rows as it is high. */
function pack(grid: HTMLElement): void {
  setRows(grid, ".home-card", "--card-rows", (height) => (height + CARD_GAP_PIXELS) / CARD_ROW_PIXELS);
  setRows(grid, ":scope > section", "--rows", (height) => height / ROW_PIXELS);
}

/** Reads all heights before it writes, so that the browser computes the layout only once. */
function setRows(grid: HTMLElement, selector: string, property: string, rowsOf: (height: number) => number): void {
  const measured = [...grid.querySelectorAll<HTMLElement>(selector)].map(
    (element) => [element, Math.ceil(rowsOf(element.offsetHeight))] as const,
  );
  measured.forEach(([element, rows]) => element.style.setProperty(property, String(rows)));
}
