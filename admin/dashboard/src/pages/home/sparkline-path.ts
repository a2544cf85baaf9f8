import { isRoundingNoise } from "../../ui/value-range";

export type Point = readonly [millis: number, value: number];

/** A pause of this many usual intervals is a gap. */
const GAP_INTERVALS = 4;
/** The line keeps a distance from the edges of its box. */
const TOP = 10;
const BOTTOM = 80;

/** Splits points where the device was silent for much longer than usual. */
function segmentsOf(points: readonly Point[]): Point[][] {
  const intervals = points.slice(1).map(([millis], index) => millis - (points[index]?.[0] ?? millis));
  const usual = intervals.toSorted((one, other) => one - other)[Math.floor((intervals.length - 1) / 2)] ?? 0;
  const segments: Point[][] = [];
  points.forEach((point, index) => {
    if ((intervals[index - 1] ?? Infinity) > GAP_INTERVALS * usual) {
      segments.push([]);
    }
    segments.at(-1)?.push(point);
  });
  return segments;
}

/**
 * The SVG paths of a sparkline in a box of 100 by 100. It ends at the present, so that of a silent sensor ends early.
 * A state, which is always 0 or 1, changes in steps.
 */
export function sparklinePaths(points: readonly Point[], nowMillis: number): { line: string; area: string } {
  const values = points.map(([, value]) => value);
  const isState = values.every((value) => value === 0 || value === 1);
  const high = Math.max(...values);
  const span = high - Math.min(...values);
  const start = points[0]?.[0] ?? nowMillis;
  const length = Math.max(nowMillis, points.at(-1)?.[0] ?? 0) - start || 1;
  const x = (millis: number): number => Number(((100 * (millis - start)) / length).toFixed(1));
  const flat = high === 0 ? BOTTOM : (TOP + BOTTOM) / 2;
  const y = (value: number): number =>
    isRoundingNoise(span, high) ? flat : Number((TOP + ((BOTTOM - TOP) * (high - value)) / span).toFixed(1));
  let line = "";
  let area = "";
  for (const [first, ...rest] of segmentsOf(points)) {
    if (first) {
      const steps = rest.map(([millis, value]) =>
        isState ? `H${x(millis)}V${y(value)}` : `L${x(millis)} ${y(value)}`,
      );
      // A segment of one point is a dot.
      const path = `M${x(first[0])} ${y(first[1])}${steps.join("") || "h0"}`;
      line += path;
      area += `${path}V100H${x(first[0])}Z`;
    }
  }
  return { line, area };
}
