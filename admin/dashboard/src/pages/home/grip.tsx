import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { GripVertical } from "lucide";
import { t } from "../../text";
import { Icon } from "../../ui";
import "./home.css";

const STEPS: Record<string, number | undefined> = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 };
const EDGE_PIXELS = 80;

type Props = { onStep: (by: number) => void; onDrop: (index: number) => void };

/** Moves its card with a mouse, a finger or the arrow keys. The browser's own dragging knows no finger. */
export function Grip({ onStep, onDrop }: Props): JSX.Element {
  const drag = useRef<{ tile: HTMLElement; x: number; y: number; over?: Element } | null>(null);
  const move = (event: PointerEvent): void => {
    const now = drag.current;
    if (now) {
      scrollBy(0, (Math.min(0, event.clientY - EDGE_PIXELS) + Math.max(0, event.clientY + EDGE_PIXELS - innerHeight)) / 4);
      now.tile.style.translate = `${event.pageX - now.x}px ${event.pageY - now.y}px`;
      now.over?.removeAttribute("data-over");
      now.over = document.elementsFromPoint(event.clientX, event.clientY).find((one) => one !== now.tile && one.hasAttribute("data-tile"));
      now.over?.setAttribute("data-over", "");
    }
  };
  const end = (event: PointerEvent): void => {
    const over = drag.current?.over;
    drag.current?.tile.style.removeProperty("translate");
    drag.current = null;
    over?.removeAttribute("data-over");
    if (over && event.type === "pointerup") {
      onDrop(Number(over.getAttribute("data-tile")));
    }
  };
  return (
    <button
      type="button"
      class="button button-icon button-small home-grip"
      aria-label={t().boards.move}
      title={t().boards.move}
      onPointerDown={(event) => {
        const tile = event.currentTarget.closest("li");
        drag.current = tile && { tile, x: event.pageX, y: event.pageY };
        event.currentTarget.setPointerCapture(event.pointerId);
      }}
      onPointerMove={move}
      onPointerUp={end}
      onPointerCancel={end}
      onKeyDown={(event) => {
        const step = STEPS[event.key];
        if (step) {
          event.preventDefault();
          onStep(step);
        }
      }}
    >
      <Icon of={GripVertical} />
    </button>
  );
}
