import type { JSX } from "preact";
import { cut } from "../../ui";
import { type Point, sparklinePaths } from "./sparkline-path";
import "./home.css";

/** A curve without axes. `label` names its value on a card that has several. */
export function Sparkline({ of, label }: { of: readonly Point[]; label?: string }): JSX.Element | null {
  if (of.length < 2) {
    return null;
  }
  const { line, area } = sparklinePaths(of, Date.now());
  return (
    <div class="home-sparkline" title={label && cut(label)}>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        <path class="home-sparkline-area" d={area} />
        <path d={line} vector-effect="non-scaling-stroke" />
      </svg>
    </div>
  );
}
