import type { Segment, State } from "./Timeline";

/** The height of a state in a column, from 0 to 1. */
export type Share = { state: State | null; height: number };

/** However short a state was, it gets about this much of the height. */
const HEIGHT_MIN = 0.3;

/**
 * Divides a timeline into columns of equal duration, and returns those that contain a segment narrower than a column.
 * Their states are stacked by duration, so a brief state neither vanishes nor hides the others.
 */
export function sharedColumns(segments: readonly Segment[], start: number, seconds: number): Map<number, Share[]> {
  const columnAt = (time: number): number => Math.floor((time - start) / seconds);
  const columns = new Map<number, Map<string | undefined, Share>>();
  for (const { from, to } of segments.filter((segment) => segment.to - segment.from < seconds)) {
    columns.set(columnAt(from), new Map()).set(columnAt(to), new Map());
  }
  for (const { from, to, state } of segments) {
    for (let column = columnAt(from); column <= columnAt(to); column++) {
      const shares = columns.get(column);
      const left = start + column * seconds;
      const height = (Math.min(to, left + seconds) - Math.max(from, left)) / seconds;
      if (shares && (height > 0 || from === to)) {
        shares.set(state?.label, { state, height: height + (shares.get(state?.label)?.height ?? 0) });
      }
    }
  }
  return new Map([...columns].map(([column, shares]) => [column, stacked([...shares.values()])]));
}

/** From the bottom up, with idle states on top. */
function stacked(shares: readonly Share[]): Share[] {
  const layer = ({ state }: Share): number => (state ? (state.isIdle ? 2 : 0) : 1);
  const enlarged = shares.map(({ state, height }) => ({ state, height: Math.max(height, HEIGHT_MIN) }));
  const total = enlarged.reduce((sum, { height }) => sum + height, 0);
  return enlarged
    .map(({ state, height }) => ({ state, height: height / total }))
    .sort((first, second) => layer(first) - layer(second));
}
