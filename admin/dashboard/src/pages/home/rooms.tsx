import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { cut } from "../../ui";
import "./home.css";

/** The height of a grid row of `.home-packed`. */
const ROW_PIXELS = 8;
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
  return (
    <div class="home-packing">
      <div class="home-packed">
        {rooms.map((room) => (
          <PackedRoom key={room.key} room={room} isAlone={rooms.length === 1} />
        ))}
      </div>
    </div>
  );
}

/** CSS has no masonry layout in all browsers, so a room spans as many thin grid rows as it is high. */
function PackedRoom({ room, isAlone }: { room: Room; isAlone: boolean }): JSX.Element {
  const section = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const element = section.current;
    const observer = new ResizeObserver(([entry]) => {
      const height = entry?.borderBoxSize[0]?.blockSize ?? 0;
      element?.style.setProperty("--rows", String(Math.ceil(height / ROW_PIXELS)));
    });
    if (element) {
      observer.observe(element);
    }
    return (): void => observer.disconnect();
  }, []);
  const isFull = isAlone || room.cells > 2 * CELLS_PER_COLUMN;
  const isDouble = room.hasWideCard || room.cells > CELLS_PER_COLUMN;
  return (
    <section ref={section} class="stack-s" data-width={isFull ? "full" : isDouble ? "double" : "single"}>
      <RoomHeading room={room} />
      <ul class="home-cards">{room.cards}</ul>
    </section>
  );
}
