import type { Curves } from "../../api/types";
import { t } from "../../text";
import { cut } from "../../ui/Told";
import type { Row, Segment, State } from "../../ui/Timeline";
import { translated } from "../home/readings";
import type { Subject } from "./subjects";
import type { Point, Samples } from "./traces";

const IDLE_STRINGS = /^(off|closed|idle|standby|stopped|false|locked|clear)$/i;

/** False if the values turn out to be a measurement, whose latest value only happened to look like a state. */
export function hasOnlyStates({ stateNames }: Subject, curves: Curves): boolean {
  const values = curves.series.flatMap((series) => series.points.map(([, value]) => value));
  const strings = values.filter((value) => typeof value === "string").length;
  const readings = values.filter(
    (value) => typeof value === "number" && value !== 0 && value !== 1 && !stateNames.has(value),
  );
  // A word like "error" can interrupt a measurement, and a code like 2 can be among named states.
  return readings.length === 0 || (strings >= readings.length && readings.every(Number.isInteger));
}

/**
 * A state lasts until the next report, but not beyond a time at which the node missed messages, and not beyond the
 * last report of a device that is offline.
 */
export function rowOf(label: string, subject: Subject, { points, from, to, knownUntil, gaps }: Samples): Row {
  const segments: Segment[] = [];
  let current: State | null = null;
  points.forEach(([at, value, omits], index) => {
    const start = Math.max(at, from);
    const next = points[index + 1]?.[0] ?? Math.min(to, Math.max(knownUntil, at + 1));
    const offline = index === points.length - 1 ? Math.max(subject.offlineSince ?? Infinity, at + 1) : Infinity;
    const end = Math.min(next, offline, ...gaps.filter((gap) => gap.from >= at).map((gap) => gap.from));
    const state = stateOf(subject, value);
    current = end === next ? state : null;
    // The state of a point with omissions is only known for an instant.
    const parts: Segment[] = omits
      ? [
          { from: start / 1_000, to: start / 1_000, state },
          { from: start / 1_000, to: end / 1_000, state: null },
        ]
      : [{ from: start / 1_000, to: end / 1_000, state }];
    for (const part of end > start || at >= from ? parts : []) {
      const last = segments.at(-1);
      if (last && last.to === part.from && last.state?.label === part.state?.label) {
        last.to = part.to;
      } else {
        segments.push(part);
      }
    }
  });
  return { label, segments, current };
}

function stateOf({ stateNames, deviceClass }: Subject, value: Point[1]): State {
  if (typeof value === "string") {
    return { label: cut(String(translated(value, deviceClass)), 30), isIdle: IDLE_STRINGS.test(value) };
  }
  const { off, on } = t().values.states;
  const name = stateNames.get(value) ?? [`${off} (0)`, `${on} (1)`][value] ?? String(value);
  return { label: cut(name, 30), isIdle: value === 0 };
}
