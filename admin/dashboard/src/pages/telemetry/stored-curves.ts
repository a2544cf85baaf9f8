import { call } from "../../api/call";
import type { Curves } from "../../api/types";
import { cut } from "../../ui";
import { hasOnlyStates } from "./segments";
import { allRules } from "./shared";
import { aggregateFor, type DeviceIndex, type Subject, subjectOf } from "./subjects";
import { type Trace, tracesOf } from "./traces";
import {
  aggregating,
  bounds,
  type Choice,
  durationText,
  LINES_MAX,
  queryOf,
  type Range,
  tagList,
  previousRange,
} from "./view";

export type Described = { choice: Choice; subject: Subject; hasStrings: boolean };

export type Loaded = Described & { now: Curves; previous: Curves | null };

/** Finds out what a stored field means. */
export async function describe(choice: Choice, devices: DeviceIndex, signal: AbortSignal): Promise<Described> {
  const { measurement, field, tags } = choice;
  const [rules, series] = await Promise.all([
    allRules(signal, { name: measurement }),
    call("GET /history/latest", { query: { measurement, tag: tags, limit: 10 * LINES_MAX }, signal }),
  ]);
  // A field that has changed its type has a latest value of each type.
  const latest = series.items.flatMap(({ values }) =>
    values
      .filter((reading) => reading.field === field)
      .sort((first, second) => Date.parse(second.time) - Date.parse(first.time))
      .slice(0, 1)
      .map((reading) => reading.value),
  );
  const own = devices.find(choice);
  const recorded = own ?? devices.valuesIn(measurement).find((value) => value.choice.field === field);
  const rule = rules.find(({ name }) => name === measurement)?.definition;
  const lastSeen = own?.device.availability === "offline" ? own.device.lastSeen : null;
  const offlineSince = lastSeen ? Date.parse(lastSeen) : undefined;
  const subject = { ...subjectOf(choice, recorded?.entity, rule, latest), offlineSince };
  return { choice, subject, hasStrings: latest.some((value) => typeof value === "string") };
}

type Request = { range: Range; aggregate: string; compare: boolean };

/** Reads the values of a field in the form that suits it. */
export async function load(described: Described, request: Request, signal: AbortSignal): Promise<Loaded> {
  const { choice, subject, hasStrings } = described;
  const { range, aggregate, compare } = request;
  const query = {
    ...queryOf(choice),
    ...bounds(range),
    ...aggregating(aggregateFor(subject, aggregate, hasStrings), range),
  };
  const now = await call("GET /history/query", { query, signal });
  if (query.aggregate === "changes" && !hasOnlyStates(subject, now)) {
    return load({ ...described, subject: { ...subject, kind: "measurement" } }, request, signal);
  }
  const step = now.stepMillis > 0 ? durationText(now.stepMillis) : null;
  const earlier = { ...query, ...bounds(previousRange(range.length, Date.parse(now.from))), step };
  return { ...described, now, previous: compare ? await call("GET /history/query", { query: earlier, signal }) : null };
}

/** The series of all fields, each with the names that tell it from the others. */
export function labelledTraces(fields: readonly Loaded[], devices: DeviceIndex, namesDevices: boolean): Trace[] {
  const spansMeasurements = fields.some(({ choice }) => choice.measurement !== fields[0]!.choice.measurement);
  const parts = fields.flatMap(({ choice, subject, now, previous }) =>
    tracesOf(subject, now, previous).map((trace) => {
      const recorded = devices.find({ ...choice, tags: tagList(trace.tags) });
      const source = recorded
        ? [namesDevices ? recorded.deviceName : "", recorded.choice.tags.length > 0 ? "" : trace.label]
        : [spansMeasurements ? choice.measurement : "", trace.label];
      return { trace, source: source.filter(Boolean), isRecorded: !!recorded };
    }),
  );
  const valuesDiffer = new Set(fields.map(({ subject }) => subject.name)).size > 1;
  return parts.map(({ trace, source, isRecorded }) => {
    const namesValue = valuesDiffer || source.length === 0 || (isRecorded && parts.length === 1);
    const names = new Set([...source, ...(namesValue ? [trace.subject.name] : [])]);
    return { ...trace, label: cut([...names].join(" · "), 50) };
  });
}
