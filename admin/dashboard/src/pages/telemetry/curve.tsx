import { useEffect, useMemo, useRef } from "preact/hooks";
import { call } from "../../api/call";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { dateTime, duration, millis, value } from "../../text/format";
import { cut, Loading, Notice, Problem } from "../../ui";
import { Chart } from "../../ui/Chart";
import { drawingOf, LINES_MAX } from "./lines";
import { aggregating, between, bounds, type Choice, durationText, millisOf, type Range } from "./view";
import { byInterest } from "../telling";
import { useMarks } from "./marks";

/** The history is always a moment behind. More than this is worth telling. */
const LAG_MILLIS = 10_000;
const GAPS_TOLD = 3;

export function queryOf({ measurement, field, tags }: Choice) {
  return { measurement, field, tag: tags };
}

/** A live range that the newest points fill well. */
export async function fittingRange(choice: Choice, lengths: readonly number[], signal: AbortSignal): Promise<Range> {
  for (const from of ["-1h", "-1d", "-30d", "-365d"]) {
    const found = await call("GET /history/query", { query: { ...queryOf(choice), from, aggregate: "last" }, signal });
    const starts = found.series.flatMap((one) => one.points.slice(0, 1).map(([at]) => Number(at)));
    if (starts.length > 0) {
      const age = Date.parse(found.to) - Math.min(...starts);
      const wanted = Math.min(age * 1.25, millisOf(from.slice(1))!);
      return { length: lengths.find((length) => length >= wanted)!, end: null };
    }
  }
  return { length: 3_600_000, end: null };
}

/** The stored values of a field, and what is missing from them. */
export function Curve({
  choice,
  range,
  aggregate,
  compare,
  height,
  onZoom,
  onEnd,
}: {
  choice: Choice;
  range: Range;
  aggregate: string;
  compare?: boolean;
  height: number;
  onZoom?(range: Range): void;
  /** Where the range ends by the clock of the node. */
  onEnd?(millis: number): void;
}) {
  const words = t().telemetry;
  const query = { ...queryOf(choice), ...bounds(range), ...aggregating(aggregate, range) };
  const marks = useMarks(choice);
  const asked = useAsked(
    async (signal) => {
      const now = await call("GET /history/query", { query, signal });
      onEnd?.(Date.parse(now.to));
      const step = now.stepMillis > 0 ? durationText(now.stepMillis) : null;
      const earlier = { ...query, ...bounds({ length: range.length, end: Date.parse(now.from) }), step };
      const previous = compare ? await call("GET /history/query", { query: earlier, signal }) : null;
      return { now, previous };
    },
    [JSON.stringify(query), compare],
  );
  // The old picture stays until the new one is there, so the page does not jump.
  const kept = useRef(asked.data);
  const data = (kept.current = asked.data ?? (asked.failure ? undefined : kept.current));
  const drawing = useMemo(() => data && drawingOf(data.now, data.previous), [data]);
  const lines = useMemo(
    () => drawing?.lines.map((line) => ({ ...line, label: cut(line.label || choice.field, 40) })),
    [drawing],
  );
  const lags = !!data && Math.min(Date.parse(data.now.to), Date.now()) - Date.parse(data.now.upTo) > LAG_MILLIS;

  // The pause begins after the answer, so slow queries do not pile up.
  useEffect(() => {
    if (asked.loading || (range.end !== null && !lags)) {
      return undefined;
    }
    const pause = Math.min(Math.max(range.length / 600, 1_000), 30_000);
    const timer = setInterval(() => document.visibilityState === "visible" && asked.refresh(), pause);
    return () => clearInterval(timer);
  }, [asked.loading, range.end, range.length, lags]);

  const problem = asked.failure && <Problem of={asked.failure} onRetry={asked.refresh} />;
  if (!data || !drawing || !lines) {
    return problem || <Loading />;
  }
  const { now, previous } = data;
  const { states } = drawing;
  const gaps = [...now.gaps, ...(previous?.gaps ?? [])];
  const step = now.stepMillis < 1_000 ? millis(now.stepMillis) : duration(now.stepMillis / 1_000);
  return (
    <div class="stack-s curve" aria-busy={!asked.data}>
      {problem}
      {lines.length === 0 ? (
        <p class="curve-none" style={{ height: `${height}px` }}>
          {words.noPoints}
        </p>
      ) : (
        <Chart
          label={cut(choice.field)}
          times={drawing.times}
          lines={lines}
          format={states ? (place) => cut(states[place] ?? "", 30) : value}
          unit={states || aggregate === "count" ? null : marks.unit}
          thresholds={states || /count|sum|increase/.test(aggregate) ? [] : marks.thresholds}
          stepped={states !== null || aggregate === "increase"}
          height={states ? Math.min(height, 70 + 30 * states.length) : height}
          range={[Date.parse(now.from) / 1_000, Date.parse(now.to) / 1_000]}
          onZoom={onZoom && ((from, to) => onZoom(between(from * 1_000, to * 1_000)))}
        />
      )}
      {onZoom && lines.length > 0 && (
        <p class="quiet small">
          {aggregateName(aggregate)}
          {now.stepMillis > 0 && ` · ${words.step(step)}`}
          {previous && ` · ${previous.series.some((one) => one.points.length > 0) ? words.dashed : words.noPrevious}`}
        </p>
      )}
      {drawing.crowded && <Notice>{words.crowded(LINES_MAX)}</Notice>}
      {(now.truncated || previous?.truncated) && <Notice tone="warn">{words.truncated}</Notice>}
      {lags && <Notice tone="warn">{words.lags(dateTime(now.upTo))}</Notice>}
      {gaps.length > 0 && (
        <Notice tone="warn">
          {gaps.slice(0, GAPS_TOLD).map((gap) => (
            <p>{words.gap(dateTime(gap.from), dateTime(gap.to))}</p>
          ))}
          {gaps.length > GAPS_TOLD && words.moreGaps(gaps.length - GAPS_TOLD)}
        </Notice>
      )}
    </div>
  );
}

export function aggregateName(aggregate: string): string {
  return new Map(Object.entries(t().telemetry.aggregates)).get(aggregate) ?? cut(aggregate, 10);
}

/** The field to show first: if possible a number that is neither a switch nor a time. */
export function mostTelling<T extends { field: string; value: unknown }>(readings: readonly T[]): T | undefined {
  const sorted = readings.toSorted((one, other) => byInterest(one.field, other.field));
  return sorted.find(({ value: of }) => typeof of === "number" && of !== 0 && of !== 1 && of < 1e9) ?? sorted[0];
}
