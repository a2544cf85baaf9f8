import type { Curves } from "../../api/types";
import type { Subject } from "./subjects";
import { tagList } from "./view";

/** `omits` is true if changes of a state before the next point are left out. */
export type Point = [millis: number, value: number | string, omits?: boolean];

/** The points of one series in a time range. All times are milliseconds since 1970. */
export type Samples = {
  points: readonly Point[];
  from: number;
  to: number;
  /** Nothing is known about later times. */
  knownUntil: number;
  /** 0 if the points are not aggregated. */
  stepMillis: number;
  /** Times in which the node missed messages. */
  gaps: readonly { from: number; to: number }[];
};

/** One series of a chart. `earlier` is the previous period, moved onto the current one. */
export type Trace = {
  label: string;
  tags: Record<string, string>;
  subject: Subject;
  aggregate: string;
  now: Samples;
  earlier: Samples | null;
};

/** The series that have points, sorted and labelled by their tags. */
export function tracesOf(subject: Subject, now: Curves, previous: Curves | null): Trace[] {
  const keyOf = (tags: Record<string, string>): string => JSON.stringify(tagList(tags).sort());
  const filled = [...now.series, ...(previous?.series ?? [])].filter((series) => series.points.length > 0);
  const samples = (curves: Curves, key: string): Samples => {
    const shift = Date.parse(now.from) - Date.parse(curves.from);
    const time = (text: string): number => Date.parse(text) + shift;
    const points = (curves.series.find((series) => keyOf(series.tags) === key)?.points ?? []) as Point[];
    return {
      points: points.map(([at, ...rest]) => [at + shift, ...rest]),
      from: time(curves.from),
      to: time(curves.to),
      knownUntil: Math.min(time(curves.to), time(curves.upTo)),
      stepMillis: curves.stepMillis,
      gaps: curves.gaps.map((gap) => ({ from: time(gap.from), to: time(gap.to) })),
    };
  };
  return [...new Map(filled.map(({ tags }) => [keyOf(tags), tags]))]
    .sort(([first], [second]) => first.localeCompare(second, "en", { numeric: true }))
    .map(([key, tags]) => ({
      label: Object.values(tags).join(" · "),
      tags,
      subject,
      aggregate: now.aggregate ?? "mean",
      now: samples(now, key),
      earlier: previous && samples(previous, key),
    }));
}

/** Traces share a panel if they are drawn in the same way and have the same unit. */
export function panelsOf(traces: readonly Trace[]): Trace[][] {
  const panels = new Map<string, Trace[]>();
  for (const trace of traces) {
    const key = /changes|count/.test(trace.aggregate) ? trace.aggregate : `${trace.aggregate} ${trace.subject.unit}`;
    panels.set(key, [...(panels.get(key) ?? []), trace]);
  }
  return [...panels.values()];
}
