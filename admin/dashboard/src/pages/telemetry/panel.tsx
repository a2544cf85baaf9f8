import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { t } from "../../text";
import { duration, millis, value } from "../../text/format";
import { cut } from "../../ui";
import { Bars } from "../../ui/Bars";
import { Chart, type Zoom } from "../../ui/Chart";
import { Timeline } from "../../ui/Timeline";
import { drawingOf } from "./lines";
import { amountsOf, BAR_SECONDS, periodsOf } from "./periods";
import { rowOf } from "./segments";
import type { Trace } from "./traces";
import { barUnit } from "./view";
import type { Loaded } from "./stored-curves";

type Props = {
  /** For screen readers. */
  label: string;
  /** At least one. All have the same aggregate and unit. */
  traces: readonly Trace[];
  /** The minimum and maximum around lines. */
  band?: readonly [low: Trace[], high: Trace[]] | undefined;
  height: number;
  onZoom?: ((from: number, to: number) => void) | undefined;
};

/** Draws stored values: changes as a timeline, consumption as bars, and everything else as lines. */
export function Panel(props: Props): JSX.Element {
  const { aggregate } = props.traces[0]!;
  const Kind = aggregate === "changes" ? States : aggregate === "increase" ? Consumption : Lines;
  return <Kind {...props} />;
}

export function aggregateName(aggregate: string): string {
  return new Map(Object.entries(t().telemetry.aggregates)).get(aggregate) ?? cut(aggregate, 10);
}

export function stepText(stepMillis: number): string {
  return stepMillis < 1_000 ? millis(stepMillis) : duration(stepMillis / 1_000);
}

/** Names the value column of a download, like "energy (consumption per day, kWh)". */
export function exportLabel({ choice, subject, now }: Loaded): string {
  const words = t().telemetry;
  const aggregate =
    now.aggregate === "increase"
      ? words.consumption[barUnit(Date.parse(now.to) - Date.parse(now.from))].toLowerCase()
      : words.perStep(aggregateName(now.aggregate).toLowerCase(), stepText(now.stepMillis));
  const unit = now.aggregate !== "count" && subject.unit;
  return `${choice.field} (${unit ? `${aggregate}, ${unit}` : aggregate})`;
}

function rangeOf([first]: readonly Trace[]): Zoom {
  return [first!.now.from / 1_000, first!.now.to / 1_000];
}

function States({ label, traces, onZoom }: Props): JSX.Element {
  const words = t().telemetry;
  const rows = useMemo(
    () =>
      traces.flatMap(({ label: name, subject, now, earlier }) => [
        rowOf(name, subject, now),
        ...(earlier ? [rowOf(words.previousOf(name), subject, earlier)] : []),
      ]),
    [traces, words],
  );
  return <Timeline label={label} rows={rows} range={rangeOf(traces)} onZoom={onZoom} />;
}

function Consumption({ label, traces, height, onZoom }: Props): JSX.Element {
  const first = traces[0]!;
  const unit = barUnit(first.now.to - first.now.from);
  const bars = useMemo(() => {
    const periods = periodsOf(first.now, unit);
    const series = traces.map(({ label: name, now, earlier }) => ({
      label: name,
      amounts: amountsOf(now, periods),
      earlier: earlier && amountsOf(earlier, periods),
    }));
    return { periods, series };
  }, [traces]);
  return (
    <Bars
      label={label}
      {...bars}
      barSeconds={BAR_SECONDS[unit]}
      unit={first.subject.unit && cut(first.subject.unit, 20)}
      height={height}
      onZoom={onZoom}
    />
  );
}

function Lines({ label, traces, band, height, onZoom }: Props): JSX.Element {
  const { aggregate, subject, now } = traces[0]!;
  const drawing = useMemo(() => drawingOf(traces, band), [traces, band]);
  const thresholds = new Set(traces.flatMap((trace) => trace.subject.thresholds));
  const name = aggregateName(aggregate);
  const needsName = now.stepMillis > 0 && !/^(none|last)$/.test(aggregate) && traces[0]!.label !== name;
  return (
    <Chart
      label={label}
      {...drawing}
      format={value}
      unit={aggregate === "count" ? null : subject.unit}
      aggregate={needsName ? t().telemetry.perStep(name.toLowerCase(), stepText(now.stepMillis)) : undefined}
      extreme={aggregate === "min" || aggregate === "max" ? aggregate : undefined}
      thresholds={/count|sum/.test(aggregate) ? [] : [...thresholds]}
      height={height}
      range={rangeOf(traces)}
      onZoom={onZoom}
    />
  );
}
