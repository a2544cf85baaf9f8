import type { Line, Values } from "../../ui/Chart";
import { isRoundingNoise } from "../../ui/value-range";
import type { Samples, Trace } from "./traces";

/** A line breaks at a pause that is this many times longer than usual. */
const SILENCE_FACTOR = { regular: 3.5, irregular: 10 };
/** The silence after which a value counts as old, if the series has no usual pause. */
const SILENCE_MILLIS = 2 * 3_600_000;

/** `times` are in seconds. */
export type Drawing = { times: number[]; lines: Line[] };

type Vertices = Map<number, number | null>;

/** Puts series with different times on one axis. */
export function drawingOf(traces: readonly Trace[], band?: readonly [low: Trace[], high: Trace[]]): Drawing {
  const vertices = traces.map(({ now, earlier, aggregate }) => ({
    now: verticesOf(now, aggregate),
    earlier: earlier && verticesOf(earlier, aggregate),
  }));
  const times = [...new Set(vertices.flatMap(({ now, earlier }) => [...now.keys(), ...(earlier?.keys() ?? [])]))].sort(
    (first, second) => first - second,
  );
  const aligned = (line: Vertices): Values => {
    let isBroken = false;
    return times.map((at) => {
      const value = line.get(at);
      isBroken = value === undefined ? isBroken : value === null;
      return isBroken ? null : value;
    });
  };
  const edge = (edges: Trace[], { tags }: Trace): Values => {
    const found = edges.find((other) => JSON.stringify(other.tags) === JSON.stringify(tags));
    return aligned(found ? verticesOf(found.now, found.aggregate) : new Map());
  };
  return {
    times: times.map((at) => at / 1_000),
    lines: traces.map((trace, index) => {
      const { now, earlier } = vertices[index]!;
      return {
        label: trace.label,
        values: aligned(now),
        earlier: earlier ? aligned(earlier) : undefined,
        band: band && [edge(band[0], trace), edge(band[1], trace)],
      };
    }),
  };
}

/** The points of a line, with a null wherever the device was silent or the node missed messages. */
function verticesOf({ points, from, knownUntil, stepMillis, gaps }: Samples, aggregate: string): Vertices {
  const numbers = points.flatMap(([at, value]) => (typeof value === "number" ? { at, value } : []));
  const pauses = numbers.slice(1).map(({ at }, index) => at - numbers[index]!.at);
  const longest = longestPause(pauses, stepMillis);
  const round = aggregate.endsWith("mean") ? rounding(numbers.map(({ value }) => value)) : Number;
  const vertices: Vertices = new Map();
  numbers.forEach(({ at, value }, index) => {
    const next = numbers[index + 1]?.at;
    const isSilent = next === undefined ? knownUntil - at > Math.max(longest, SILENCE_MILLIS) : next - at > longest;
    const hasMissed = gaps.some((gap) => at < (gap.from + gap.to) / 2 && (gap.from + gap.to) / 2 < (next ?? at));
    // The first step can begin before the range does.
    const shownAt = Math.max(at, from);
    vertices.set(shownAt, round(value));
    if (isSilent || hasMissed) {
      vertices.set(shownAt + 0.5, null);
    }
  });
  return vertices;
}

/** The longest pause that a line spans. Devices that report only changes have irregular pauses. */
function longestPause(pauses: readonly number[], stepMillis: number): number {
  if (pauses.length < 2) {
    return Math.max(SILENCE_MILLIS, SILENCE_FACTOR.regular * stepMillis);
  }
  const sorted = pauses.toSorted((first, second) => first - second);
  const quantile = (share: number): number => Math.max(1, sorted[Math.floor((sorted.length - 1) * share)]!);
  const isRegular = sorted.length >= 10 && quantile(0.95) <= 1.5 * quantile(0.25);
  return quantile(0.75) * (isRegular ? SILENCE_FACTOR.regular : SILENCE_FACTOR.irregular);
}

/** Rounds means to two decimals, or to more if the values are small or differ by less than 1. */
function rounding(values: readonly number[]): (value: number) => number {
  const most = values.reduce((found, value) => Math.max(found, value), -Infinity);
  const span = most - values.reduce((found, value) => Math.min(found, value), Infinity);
  const scale = isRoundingNoise(span, most) ? Math.abs(most) || 1 : span;
  const decimals = Math.max(2, 2 - Math.floor(Math.log10(scale)));
  return (value) => (decimals <= 20 ? Number(value.toFixed(decimals)) : value);
}
