import { useMemo, useRef } from "preact/hooks";
import { call } from "../../api/call";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { dateTime, time } from "../../text/format";
import { cut, Loading, Notice, Problem } from "../../ui";
import { byInterest } from "../telling";
import { nameOf } from "./candidates";
import { aggregateName, Panel, stepText } from "./panel";
import { describe, labelledTraces, load, type Loaded } from "./stored-curves";
import type { DeviceIndex } from "./subjects";
import { panelsOf, type Trace } from "./traces";
import { barUnit, between, type Choice, keyOf, LINES_MAX, millisOf, queryOf, type Range } from "./view";

/** The history is always a moment behind. More than this is worth telling. */
const LAG_MILLIS = 10_000;
const GAPS_TOLD = 3;
const PANEL_HEIGHT_MAX = 200;

/**
 * A live range that the newest points fill well, or null if there are no points.
 *
 * @param windows how far back to look. The first window that has a point limits the range
 */
export async function fittingRange(
  choices: readonly Choice[],
  lengths: readonly number[],
  signal: AbortSignal,
  windows: readonly string[] = ["-1h", "-1d", "-30d", "-365d"],
): Promise<Range | null> {
  for (const from of windows) {
    const found = await Promise.all(
      choices.map((choice) => call("GET /history/query", { query: { ...queryOf(choice), from, aggregate: "last" }, signal })),
    );
    const starts = found.flatMap(({ series }) => series).flatMap((one) => one.points.slice(0, 1).map(([at]) => Number(at)));
    if (starts.length > 0) {
      const age = Date.parse(found[0]!.to) - Math.min(...starts);
      const wanted = Math.min(age * 1.25, millisOf(from.slice(1))!);
      return { length: lengths.find((length) => length >= wanted)!, end: null };
    }
  }
  return null;
}

/** The stored values of some fields, and what is missing from them. Each unit gets its own panel. */
export function Curve({
  choices,
  devices,
  namesDevices = true,
  range,
  aggregate,
  compare = false,
  height,
  onZoom,
  onLoad,
}: {
  choices: readonly Choice[];
  devices: DeviceIndex;
  /** False on the page of a device. */
  namesDevices?: boolean;
  range: Range;
  /** `auto` chooses one for each field. */
  aggregate: string;
  compare?: boolean;
  height: number;
  onZoom?(range: Range): void;
  onLoad?(fields: readonly Loaded[]): void;
}) {
  const words = t().telemetry;
  const kept = useRef<Loaded[] | undefined>(undefined);
  const keys = choices.map(keyOf).join();
  const pause = Math.min(Math.max(range.length / 600, 1_000), 30_000);
  const asked = useAsked(
    async (signal) => {
      const fields = await Promise.all(
        choices.map(async (choice) => load(await describe(choice, devices, signal), { range, aggregate, compare }, signal)),
      );
      if (!signal.aborted) {
        onLoad?.(fields);
      }
      return fields;
    },
    [keys, range.length, range.end, aggregate, compare],
    range.end === null || lagging(kept.current) ? pause : undefined,
  );
  // The old picture stays until the new one is there, so the page does not jump.
  const fields = (kept.current = asked.data ?? (asked.failure ? undefined : kept.current));
  const traces = useMemo(() => labelledTraces(fields ?? [], devices, namesDevices), [fields, devices, words]);
  const panels = useMemo(() => panelsOf(traces.slice(0, LINES_MAX)), [traces]);

  const problem = asked.failure && <Problem of={asked.failure} onRetry={asked.refresh} />;
  if (!fields) {
    return problem || <Loading />;
  }
  const responses = fields.flatMap(({ now, previous }) => (previous ? [now, previous] : [now]));
  const gaps = [
    ...new Set(responses.flatMap((curves) => curves.gaps.map((gap) => words.gap(dateTime(gap.from), dateTime(gap.to))))),
  ];
  const empty = fields.filter(({ subject }) => !traces.some((trace) => trace.subject === subject));
  const emptyNames = empty.map(({ choice, subject }) => (namesDevices ? nameOf(choice, devices) : subject.name));
  const lag = lagging(fields);
  return (
    <div class="stack-s curve" aria-busy={!asked.data}>
      {problem}
      {panels.map((panel, index) => (
        <div class="stack-s" key={index}>
          <Panel
            label={cut([...new Set(panel.map((trace) => trace.subject.name))].join(", "))}
            traces={panel}
            height={panels.length > 1 ? Math.min(height, PANEL_HEIGHT_MAX) : height}
            onZoom={onZoom && ((from, to) => onZoom(between(from * 1_000, to * 1_000)))}
          />
          <Caption traces={panel} isLive={range.end === null} />
        </div>
      ))}
      {empty.length > 0 && (
        <p class={traces.length > 0 ? "quiet small" : "curve-none"} style={{ height: traces.length > 0 ? "" : `${height}px` }}>
          {words.noPointsOf(cut(emptyNames.join(", "), 300))}
        </p>
      )}
      {traces.length > LINES_MAX && <Notice>{words.crowded(LINES_MAX)}</Notice>}
      {responses.some((curves) => curves.truncated) && <Notice tone="warn">{words.truncated}</Notice>}
      {lag && <Notice tone="warn">{words.lags(dateTime(lag.now.upTo))}</Notice>}
      {gaps.length > 0 && (
        <Notice tone="warn">
          {gaps.slice(0, GAPS_TOLD).map((gap) => (
            <p>{gap}</p>
          ))}
          {gaps.length > GAPS_TOLD && words.moreGaps(gaps.length - GAPS_TOLD)}
        </Notice>
      )}
    </div>
  );
}

/** A field whose history is noticeably behind. */
function lagging(fields: readonly Loaded[] | undefined): Loaded | undefined {
  return fields?.find(({ now }) => Math.min(Date.parse(now.to), Date.now()) - Date.parse(now.upTo) > LAG_MILLIS);
}

/** Says what a bar or a point of a line stands for, and when a live chart was updated. */
function Caption({ traces, isLive }: { traces: readonly Trace[]; isLive: boolean }) {
  const words = t().telemetry;
  const { aggregate, now, earlier } = traces[0]!;
  const updated = isLive && words.updatedAt(time(now.to));
  if (aggregate === "changes") {
    return updated ? <p class="curve-caption">{updated}</p> : null;
  }
  const parts = aggregate === "increase"
    ? [words.consumption[barUnit(now.to - now.from)], words.paleBars]
    : [aggregateName(aggregate), now.stepMillis > 0 && words.step(stepText(now.stepMillis))];
  const comparison = earlier && (traces.some((trace) => trace.earlier?.points.length) ? words.dashed : words.noPrevious);
  return <p class="curve-caption">{[...parts, comparison, updated].filter(Boolean).join(" · ")}</p>;
}

/** The field to show first: if possible a number that is neither a switch nor a time. */
export function mostTelling<T extends { field: string; value: unknown }>(readings: readonly T[]): T | undefined {
  const sorted = readings.toSorted((one, other) => byInterest(one.field, other.field));
  return sorted.find(({ value: of }) => typeof of === "number" && of !== 0 && of !== 1 && of < 1e9) ?? sorted[0];
}
