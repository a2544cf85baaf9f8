import type { Curves } from "../../api/types";
import type { Line } from "../../ui/Chart";
import { tagList } from "./view";

/** As many as there are colours. */
export const LINES_MAX = 10;
/** A line breaks where a series is silent this many times longer than usual. */
const SILENCE = 10;

type Point = [millis: number, value: number | string | null];

export type Drawing = {
  /** In seconds. */
  times: number[];
  lines: Line[];
  /** If there are texts, the values of the lines are places in this list. */
  states: string[] | null;
  /** Whether series were left out. */
  crowded: boolean;
};

/** Puts series with different times on one axis. The previous period is moved onto this one. */
export function drawingOf(now: Curves, previous: Curves | null): Drawing {
  const keyOf = (tags: Record<string, string>) => JSON.stringify(tagList(tags).sort());
  const all = [...now.series, ...(previous?.series ?? [])].filter((one) => one.points.length > 0);
  const tags = new Map(all.map((one) => [keyOf(one.tags), one.tags]));
  const keys = [...tags.keys()].sort((a, b) => a.localeCompare(b, "en", { numeric: true })).slice(0, LINES_MAX);
  const hasTexts = all.some((one) => one.points.some(([, value]) => typeof value === "string"));

  const pointsOf = (curves: Curves, key: string) => {
    const points = (curves.series.find((one) => keyOf(one.tags) === key)?.points ?? []) as Point[];
    const from = Date.parse(curves.from);
    const shift = Date.parse(now.from) - from;
    // The first step can begin before the range does.
    return new Map(broken(points, curves.gaps, hasTexts).map(([at, value]) => [Math.max(at, from) + shift, value]));
  };
  const current = keys.map((key) => pointsOf(now, key));
  const earlier = previous ? keys.map((key) => pointsOf(previous, key)) : [];
  const points = [...current, ...earlier].flatMap((one) => [...one]);
  const times = [...new Set(points.map(([at]) => at))].sort((a, b) => a - b);
  const states = hasTexts
    ? [...new Set(points.flatMap(([, value]) => (value === null ? [] : String(value))))].sort()
    : null;
  const places = new Map(states?.map((state, place) => [state, place]));
  const aligned = (of: Map<number, Point[1]>) => {
    let isBroken = false;
    return times.map((at) => {
      const value = of.get(at);
      isBroken = value === undefined ? isBroken : value === null;
      return isBroken ? null : value === undefined ? value : states ? places.get(String(value)) : Number(value);
    });
  };
  return {
    times: times.map((at) => at / 1_000),
    lines: keys.map((key, index) => ({
      label: Object.values(tags.get(key)!).join(" · "),
      values: aligned(current[index]!),
      earlier: earlier[index] && aligned(earlier[index]),
    })),
    states,
    crowded: tags.size > LINES_MAX,
  };
}

/** Adds a null where a line would pretend to know. A state lasts through silence, but not through missed messages. */
function broken(points: Point[], gaps: Curves["gaps"], isState: boolean): Point[] {
  const pauses = points.slice(1).map(([at], index) => at - points[index]![0]);
  const usual = isState ? Infinity : (pauses.toSorted((a, b) => a - b)[Math.floor(pauses.length * 0.75)] ?? 0);
  const missed = gaps.map((gap) => (Date.parse(gap.from) + Date.parse(gap.to)) / 2);
  return points.flatMap((point, index): Point[] => {
    const [at] = point;
    const pause = pauses[index] ?? 0;
    const breaks = pause > SILENCE * Math.max(usual, 1) || missed.some((middle) => at < middle && middle < at + pause);
    return breaks ? [point, [at + 0.5, null]] : [point];
  });
}
