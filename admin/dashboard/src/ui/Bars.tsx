import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import uPlot from "uplot";
import { t } from "../text";
import { compact, value } from "../text/format";
import { Plot, pointedTime, type Style } from "./Plot";

/** Times are seconds since 1970. A period is partial if the time range covers only a part of it. */
export type Period = { from: number; to: number; label: string; isPartial: boolean };

/** One for each period; null if there was no reading. */
export type Amounts = readonly (number | null)[];

/** `earlier` is drawn as outlines, for comparison. */
export type BarSeries = { label: string; amounts: Amounts; earlier: Amounts | null };

type Props = {
  label: string;
  periods: readonly Period[];
  /** The nominal length of a period. */
  barSeconds: number;
  series: readonly BarSeries[];
  unit: string | null;
  height: number;
  onZoom?: ((from: number, to: number) => void) | undefined;
};

/** Amounts per period. The legend shows their total, or the amounts under the pointer. */
export function Bars({ label, periods, barSeconds, series, unit, height, onZoom }: Props): JSX.Element {
  const words = t().telemetry;
  const [pointed, setPointed] = useState(-1);
  const data = useMemo((): uPlot.AlignedData => {
    const columns = series.flatMap(({ amounts, earlier }) => (earlier ? [amounts, earlier] : [amounts]));
    const extreme = (pick: typeof Math.max): number[] =>
      periods.map((_period, index) => pick(0, ...columns.map((amounts) => amounts[index] ?? 0)));
    return [periods.map((period) => period.from), extreme(Math.min), extreme(Math.max)];
  }, [periods, series]);
  const period = periods[pointed];
  const amountText = (amounts: Amounts, only = -1): string => {
    const known = amounts.filter((amount, index): amount is number => amount !== null && (only < 0 || index === only));
    const total = known.reduce((sum, amount) => sum + amount, 0);
    return known.length === 0 ? "–" : `${value(total)} ${unit ?? ""}`.trim();
  };
  const summary = series.map((bars) => `${bars.label}: ${amountText(bars.amounts)} ${words.inTotal}`).join("; ");
  const hidden = { paths: () => null, points: { show: false } };
  return (
    <div
      class={onZoom ? "chart chart-bars chart-zooms" : "chart chart-bars"}
      role="img"
      aria-label={`${label}. ${summary}`}
    >
      <div class="chart-legend" aria-hidden="true">
        {series.map((bars, index) => (
          <span class="chart-key" key={index}>
            <span class="chart-state" style={{ color: `var(--chart-${index + 1})` }} />
            <bdi>{bars.label}</bdi>
            <strong>{amountText(bars.amounts, pointed)}</strong>
            {bars.earlier && <span>({amountText(bars.earlier, pointed)})</span>}
            <span style={{ visibility: period ? "hidden" : "visible" }}>{words.inTotal}</span>
          </span>
        ))}
      </div>
      <Plot
        data={data}
        range={[periods[0]!.from, periods.at(-1)!.to]}
        height={height}
        barSeconds={barSeconds}
        shape=""
        configure={() => ({
          series: [{}, hidden, hidden],
          scale: { range: (_plot, least, most) => [least, most > least ? most * 1.08 : 1] },
          axis: { values: (_plot, splits) => splits.map((split) => (split >= 1e6 ? compact : value)(split)) },
          marksPoints: false,
        })}
        draw={(plot, style) => drawBars(plot, style, periods, series)}
        note={period ? (period.isPartial ? words.partial(period.label) : period.label) : null}
        onPointer={(plot) => {
          const at = pointedTime(plot);
          setPointed(at === null ? -1 : periods.findIndex(({ from, to }) => from <= at && at < to));
        }}
        onZoom={onZoom}
      />
    </div>
  );
}

function drawBars(plot: uPlot, style: Style, periods: readonly Period[], series: readonly BarSeries[]): void {
  const { ctx } = plot;
  const ratio = uPlot.pxRatio;
  const zero = plot.valToPos(0, "y", true);
  const heightOf = (amount: number): number => plot.valToPos(amount, "y", true) - zero || -ratio;
  periods.forEach(({ from, to, isPartial }, index) => {
    const start = plot.valToPos(from, "x", true);
    const room = plot.valToPos(to, "x", true) - start;
    const width = (0.76 * room) / series.length;
    series.forEach(({ amounts, earlier }, place) => {
      const left = start + 0.12 * room + place * width;
      const amount = amounts[index] ?? null;
      const earlierAmount = earlier?.[index] ?? null;
      const followsGap = amounts[index - 1] === null;
      ctx.globalAlpha = isPartial || followsGap ? 0.45 : 1;
      if (amount !== null) {
        ctx.fillStyle = style.colour(`--chart-${place + 1}`);
        ctx.fillRect(left, zero, width, heightOf(amount));
      }
      if (earlierAmount !== null) {
        ctx.strokeStyle = style.colour("--text");
        ctx.lineWidth = ratio;
        ctx.setLineDash([3 * ratio, 3 * ratio]);
        ctx.strokeRect(left, zero, width, heightOf(earlierAmount));
      }
    });
  });
}
