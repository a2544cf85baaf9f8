/** A stored field. Tags are like `site:lyon`: different names must all match, the same name twice means either. */
export type Choice = { measurement: string; field: string; tags: readonly string[] };

/** What one chart shows: a field, and the fields that it is compared with. */
export type ChartChoice = Choice & { others?: readonly Choice[] };

/** The period that one bar of a meter covers. */
export type BarUnit = "minute" | "hour" | "day" | "month";

/** In milliseconds. Without an end, it follows the present. */
export type Range = { length: number; end: number | null };

/** All that the page History shows. Without charts or a range, the page chooses them. */
export type View = { charts: readonly ChartChoice[]; range: Range | null; aggregate: string; compare: boolean };

export const LAST_HOUR: Range = { length: 3_600_000, end: null };

export const CHARTS_MAX = 6;
/** As many as there are colours. */
export const LINES_MAX = 10;

const UNITS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };
const LENGTH_MAX = 3_650 * UNITS.d;
export const LENGTHS = ["1m", "5m", "15m", "1h", "6h", "1d", "7d", "30d", "365d"].map((text) => millisOf(text)!);

/** Reads a duration like `5m`; null: it is none. */
export function millisOf(text: string): number | null {
  const found = /^(\d{1,12}) ?(ms|[dhms])$/.exec(text.trim());
  return found && Number(found[1]) * UNITS[found[2] as keyof typeof UNITS];
}

/** A duration in the largest unit that loses nothing. */
export function durationText(millis: number): string {
  const [unit, size] = Object.entries(UNITS).find(([, one]) => millis % one === 0)!;
  return `${millis / size}${unit}`;
}

/** The parameters are those of `history/query`. Each `measurement` begins a chart, and each `and` adds one to it. */
export function viewOf(query: URLSearchParams): View {
  const charts: Choice[][] = [];
  for (const [name, value] of query) {
    const choice = charts.at(-1)?.at(-1);
    if (name === "measurement") {
      charts.push([{ measurement: value, field: "", tags: [] }]);
    } else if (choice && name === "and") {
      charts.at(-1)!.push({ measurement: value, field: choice.field, tags: [] });
    } else if (choice && name === "field") {
      choice.field = value;
    } else if (choice && name === "tag") {
      choice.tags = [...choice.tags, value];
    }
  }
  return {
    charts: charts.slice(0, CHARTS_MAX).map((choices) => chartOf(choices.slice(0, LINES_MAX))),
    range: rangeOf(query.get("from") ?? "", query.get("to") ?? ""),
    aggregate: query.get("aggregate") || "auto",
    compare: query.has("compare"),
  };
}

function rangeOf(from: string, to: string): Range | null {
  if (from.startsWith("-")) {
    const length = millisOf(from.slice(1));
    return length ? { length, end: null } : null;
  }
  const time = (text: string) => (/^\d{1,14}$/.test(text) ? Number(text) : Date.parse(text));
  return time(from) < time(to) ? between(time(from), time(to)) : null;
}

export function addressOf({ charts, range, aggregate = "auto", compare }: Partial<View>): string {
  const query = new URLSearchParams([
    ...(charts ?? []).flatMap((chart) =>
      choicesOf(chart).flatMap(({ measurement, field, tags }, index) => [
        [index === 0 ? "measurement" : "and", measurement],
        ...(field ? [["field", field]] : []),
        ...tags.map((tag) => ["tag", tag]),
      ]),
    ),
    ...(range ? Object.entries(bounds(range)) : []),
    ...(aggregate === "auto" ? [] : [["aggregate", aggregate]]),
    ...(compare ? [["compare", "previous"]] : []),
  ]);
  return `/history?${query.toString().replaceAll("%3A", ":")}`;
}

export function choicesOf({ measurement, field, tags, others = [] }: ChartChoice): Choice[] {
  return [{ measurement, field, tags }, ...others];
}

/** @param choices at least one */
export function chartOf([first, ...others]: readonly Choice[]): ChartChoice {
  return others.length > 0 ? { ...first!, others } : first!;
}

export function keyOf({ measurement, field, tags }: Choice): string {
  return JSON.stringify([measurement, field, tags.toSorted()]);
}

export function queryOf({ measurement, field, tags }: Choice) {
  return { measurement, field, tag: tags };
}

/** A range as the API takes it. */
export function bounds({ length, end }: Range): { from: string; to: string } {
  return end === null
    ? { from: `-${durationText(length)}`, to: "now" }
    : { from: new Date(end - length).toISOString(), to: new Date(end).toISOString() };
}

/** The range before the one that begins at `from`. Whole months are compared with whole months. */
export function previousRange(length: number, from: number): Range {
  const [start, end] = [new Date(from), new Date(from + length)];
  const monthOf = (date: Date): number => 12 * date.getFullYear() + date.getMonth();
  const startOfMonth = (month: number): number => new Date(Math.floor(month / 12), month % 12).getTime();
  const areMonths = [start, end].every((date) => date.getTime() === startOfMonth(monthOf(date)));
  return { length: areMonths ? from - startOfMonth(2 * monthOf(start) - monthOf(end)) : length, end: from };
}

export function between(from: number, to: number): Range {
  return { length: Math.min(Math.max(Math.round(to - from), 1_000), LENGTH_MAX), end: Math.round(to) };
}

/** Longer or shorter, around its middle. A live range stays live. */
export function scaled(range: Range, factor: number): Range {
  const { length } = between(0, Math.round((range.length * factor) / 1_000) * 1_000);
  return { length, end: range.end === null ? null : Math.round(range.end + (length - range.length) / 2) };
}

export function tagList(tags: Record<string, string>): string[] {
  return Object.entries(tags).map(([name, value]) => `${name}:${value}`);
}

/** The time zone of this browser; null: it does not know one. */
export function localZone(): string | null {
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return zone && zone !== "Etc/Unknown" ? zone : null;
}

export function barUnit(rangeMillis: number): BarUnit {
  if (rangeMillis > 3 * UNITS.d) {
    return rangeMillis > 92 * UNITS.d ? "month" : "day";
  }
  return rangeMillis > UNITS.h ? "hour" : "minute";
}

/** The parameters for an aggregate. Consumption follows the local calendar, and a state begins before the range. */
export function aggregating(aggregate: string, { length }: Range) {
  if (aggregate === "increase") {
    const steps = { minute: "1m", hour: "1h", day: "1d", month: "1mo" };
    return { aggregate, step: steps[barUnit(length)], timeZone: localZone() };
  }
  return { aggregate, previous: aggregate === "changes" || null };
}
