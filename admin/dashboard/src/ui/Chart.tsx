import type uPlot from "uplot";
import { useMemo, useRef, useState } from "preact/hooks";
import { bytes, compact, dateTime, period } from "../text/format";
import { language, t } from "../text";
import { Button } from "./Button";
import { type Configuration, Plot, type Style, type Zoom } from "./Plot";
import { cut } from "./Told";
import { paddedRange, ticksOf } from "./value-range";

/** One for each time. Null breaks the line. Undefined does not: the time belongs to another line. */
export type Values = readonly (number | null | undefined)[];

export type Line = {
  label: string;
  values: Values;
  /** What to compare it with: a dashed line of the same colour. */
  earlier?: Values | undefined;
  /** Its minimum and maximum, with the area between them. */
  band?: readonly [Values, Values] | undefined;
};

export type { Zoom };

/** A line with more values has dots only where a value stands alone. */
const DOTS_MAX = 40;

/** Steps of a scale of bytes: 1, 2, 4, and so on. */
const POWERS_OF_TWO = Array.from({ length: 50 }, (_, power) => 2 ** power);

/** Values over time. Up to ten lines; what they are now, or where the pointer is, stands above them. */
export function Chart({
  label,
  times,
  lines,
  format = compact,
  height = 180,
  min = 0,
  range,
  unit,
  aggregate,
  extreme,
  thresholds = [],
  onZoom,
}: {
  /** What it shows, for who cannot see it. */
  label: string;
  /** Seconds since 1970, ascending. */
  times: readonly number[];
  lines: readonly Line[];
  format?: (value: number) => string;
  height?: number;
  /** Where the scale begins; null: at what is there. */
  min?: number | null;
  /** The seconds that it shows, also where there are no values. */
  range?: Zoom | undefined;
  unit?: string | null | undefined;
  /** What the values in the legend are, such as "mean over 2 min", if they are not single readings. */
  aggregate?: string | undefined;
  /** Without a pointer, the legend shows this value of the whole range instead of the last value. */
  extreme?: "min" | "max" | undefined;
  /** Values that get a dashed line. */
  thresholds?: readonly number[];
  /** Somebody has dragged over these seconds. Charts that zoom share their crosshair. */
  onZoom?: ((from: number, to: number) => void) | undefined;
}) {
  const [pointed, setPointed] = useState<number | null>(null);
  const plotted = useMemo(() => data(times, lines), [times, lines]);
  const shown = useRef(format);
  shown.current = format;

  const configure = ({ colour }: Style): Configuration => {
    const drawn = (index: number): uPlot.Series => {
      const stroke = colour(`--chart-${index + 1}`);
      return {
        stroke,
        width: lines.length > 3 ? 1.5 : 2,
        points: {
          show: false,
          size: 6,
          fill: stroke,
          filter: (u, line) => dots(u.data[line] as Values, !!range),
        },
        spanGaps: false,
      };
    };
    return {
      marksPoints: true,
      scale: {
        range: (_, least, most) => {
          const low = Math.min(least, ...thresholds);
          const high = Math.max(most, ...thresholds);
          if (range) {
            return paddedRange(low, high);
          }
          const from = min ?? low;
          // A line at nothing is drawn at the bottom, not in the middle.
          return high <= from ? [from, from + 1] : [from, high + (high - from) * 0.08];
        },
      },
      axis: {
        ...(format === bytes ? { incrs: POWERS_OF_TWO } : {}),
        splits: (_plot, _axis, low, high, step) => ticksOf(low, high, step),
        values: (_, splits) =>
          splits.map((value) => (range && Math.abs(value) >= 1e6 ? compact(value) : shown.current(value))),
      },
      series: [
        {},
        ...lines.flatMap((line, index) =>
          line.earlier ? [drawn(index), { ...drawn(index), dash: [4, 4], width: 1, alpha: 0.7 }] : [drawn(index)],
        ),
        ...lines.flatMap((line) => line.band ?? []).map(() => ({ stroke: "transparent", points: { show: false } })),
      ],
      bands: lines
        .filter((line) => line.band)
        .map((line, index) => {
          const low = 1 + lines.length + lines.filter((one) => one.earlier).length + 2 * index;
          return { series: [low + 1, low], fill: colour(`--chart-${lines.indexOf(line) + 1}`).replace(")", ", 0.18)") };
        }),
    };
  };

  // Each value has the room of the longest one. Otherwise the legend would wrap differently under the pointer.
  const widths = useMemo(
    () => lines.map((line) => [longest(line.values, format), longest(line.earlier ?? [], format) + 1]),
    [lines, language.value],
  );

  const at = pointed !== null && pointed < times.length ? pointed : times.length - 1;
  const isOverall = extreme !== undefined && pointed === null;
  const valueAt = (values: Values) => {
    const numbers = values.filter((one) => typeof one === "number");
    const value =
      isOverall && numbers.length > 0
        ? numbers.reduce((found, one) => Math[extreme](found, one))
        : values.findLast((one, index) => index <= at && one !== undefined);
    return value === null || value === undefined ? "–" : format(value);
  };
  return (
    <div class={onZoom ? "chart chart-zooms" : "chart"} role="img" aria-label={`${label}. ${summary(lines, format)}`}>
      <div class="chart-legend" aria-hidden="true">
        {lines.map((line, index) => (
          <span class="chart-key">
            <span class="chart-swatch" style={{ color: `var(--chart-${index + 1})` }} />
            <bdi data-unit={unit ? cut(unit, 20) : undefined}>{line.label}</bdi>
            <strong style={{ [unit ? "minWidth" : "width"]: `${widths[index]![0]! + (unit ? cut(unit, 20).length + 1 : 0)}ch` }}>
              {valueAt(line.values)}
              {unit && ` ${cut(unit, 20)}`}
            </strong>
            {line.earlier && <span style={{ width: `${widths[index]![1]}ch` }}>({valueAt(line.earlier)})</span>}
          </span>
        ))}
        {(aggregate || isOverall) && <span class="chart-aggregate">{isOverall ? t().common.overall[extreme] : aggregate}</span>}
      </div>
      <Plot
        data={plotted}
        height={height}
        range={range}
        shape={JSON.stringify([lines.map((line) => [line.label, !line.earlier, !line.band]), thresholds, min])}
        configure={configure}
        draw={(plot, style) => drawThresholds(plot, thresholds, style.colour("--bad"))}
        note={pointed !== null && times[at] !== undefined ? dateTime(times[at] * 1_000) : null}
        onPointer={(plot) => setPointed(plot.cursor.idx ?? null)}
        onZoom={onZoom}
      />
    </div>
  );
}

/** Says how to zoom, or which period the charts show. */
export function ZoomNote({ zoom, onReset }: { zoom: Zoom | null; onReset(): void }) {
  const words = t().common;
  return zoom ? (
    <div class="row zoom-note">
      <span class="num">{period(zoom[0] * 1_000, zoom[1] * 1_000)}</span>
      <Button small onClick={onReset}>
        {words.zoomReset}
      </Button>
    </div>
  ) : (
    <p class="row zoom-note zoom-hint">{words.zoomHint}</p>
  );
}

function drawThresholds(plot: uPlot, values: readonly number[], colour: string): void {
  const { ctx, bbox } = plot;
  ctx.strokeStyle = colour;
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([6 * devicePixelRatio, 4 * devicePixelRatio]);
  ctx.beginPath();
  for (const y of values.map((value) => plot.valToPos(value, "y", true))) {
    ctx.moveTo(bbox.left, y);
    ctx.lineTo(bbox.left + bbox.width, y);
  }
  ctx.stroke();
}

function longest(values: Values, format: (value: number) => string): number {
  return [...new Set(values)].reduce<number>((most, one) => Math.max(most, format(one ?? 0).length), 3);
}

function data(times: readonly number[], lines: readonly Line[]): uPlot.AlignedData {
  return [
    times,
    ...lines.flatMap((line) => (line.earlier ? [line.values, line.earlier] : [line.values])),
    ...lines.flatMap((line) => line.band ?? []),
  ] as uPlot.AlignedData;
}

/** The values that get a dot. */
function dots(values: Values, marksFew: boolean): number[] {
  const own = [...values.keys()].filter((index) => values[index] !== undefined);
  const has = (place: number) => typeof values[own[place] ?? -1] === "number";
  return own.filter((_, place) => has(place) && ((marksFew && own.length <= DOTS_MAX) || !(has(place - 1) || has(place + 1))));
}

function summary(lines: readonly Line[], format: (value: number) => string): string {
  return lines
    .map((line) => {
      const known = line.values.filter((value) => typeof value === "number");
      if (known.length === 0) {
        return `${line.label}: –`;
      }
      let least = known[0]!;
      let most = known[0]!;
      for (const value of known) {
        least = Math.min(least, value);
        most = Math.max(most, value);
      }
      return t().common.chartSummary(line.label, format(known.at(-1)!), format(least), format(most));
    })
    .join("; ");
}
