import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { axisTime, bytes, compact, dateTime, period } from "../text/format";
import { language, t } from "../text";
import { theme } from "../theme";
import { Button } from "./Button";
import { cut } from "./Told";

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

/** Seconds since 1970. */
export type Zoom = [from: number, to: number];

/** A line with more values has dots only where a value stands alone. */
const DOTS_MAX = 40;

/** Steps of a scale of bytes or states: 1, 2, 4, and so on. */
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
  stepped,
  unit,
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
  /** The values number states. Each lasts until the next. */
  stepped?: boolean;
  unit?: string | null | undefined;
  /** Values that get a dashed line. */
  thresholds?: readonly number[];
  /** Somebody has dragged over these seconds. Charts that zoom share their crosshair. */
  onZoom?: ((from: number, to: number) => void) | undefined;
}) {
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const [pointed, setPointed] = useState<number | null>(null);
  const shown = useRef({ format, range, onZoom });
  shown.current = { format, range, onZoom };

  useEffect(() => {
    const element = place.current!;
    const colour = (name: string) => {
      element.style.color = `var(${name})`;
      const found = getComputedStyle(element).color;
      element.style.color = "";
      return found;
    };
    const grid = { stroke: colour("--line"), width: 1 };
    const alarming = colour("--bad");
    const font = `12px ${getComputedStyle(document.body).fontFamily}`;
    const drawn = (index: number): uPlot.Series => {
      const stroke = colour(`--chart-${index + 1}`);
      return {
        stroke,
        width: lines.length > 3 ? 1.5 : 2,
        points: {
          show: false,
          size: 6,
          fill: stroke,
          filter: (u, line) => (range || u.data[0].length === 1 ? dots(u.data[line] as Values) : null),
        },
        spanGaps: false,
        ...(stepped ? { paths: uPlot.paths.stepped!({ align: 1 }) } : {}),
      };
    };
    const made = new uPlot(
      {
        width: Math.max(100, element.clientWidth),
        height,
        // The last label of the time axis can be centred on the right edge.
        padding: [null, 38, null, null],
        legend: { show: false },
        cursor: {
          y: false,
          points: { size: 7 },
          drag: { x: !!onZoom, y: false, setScale: false, dist: 8 },
          ...(onZoom ? { sync: { key: "zoom", filters: { pub: (type) => !/down|up|click/.test(type) } } } : {}),
        },
        scales: {
          x: {
            time: true,
            range: ({ data: [all] }, from, to) =>
              shown.current.range ?? (all.length === 1 ? [all[0]! - 60, all[0]!] : [from, to]),
          },
          y: {
            range: (_, least, most) => {
              const low = Math.min(least, ...thresholds);
              const high = Math.max(most, ...thresholds);
              if (range) {
                const margin = stepped ? 0.4 : (high - low) * 0.08 || Math.abs(high) * 0.05 || 1;
                return [low - margin, high + margin];
              }
              const from = min ?? low;
              // A line at nothing is drawn at the bottom, not in the middle.
              return high <= from ? [from, from + 1] : [from, high + (high - from) * 0.08];
            },
          },
        },
        axes: [
          {
            stroke: colour("--text-2"),
            grid: { show: false },
            ticks: { show: false },
            font,
            size: 26,
            values: (_, splits, __, ___, step) => splits.map((at) => axisTime(at, isMidnight(at) ? 86_400 : step)),
            space: 80,
          },
          {
            stroke: colour("--text-2"),
            grid,
            ticks: { show: false },
            font,
            size: 62,
            space: stepped ? 18 : 36,
            ...(stepped ? { incrs: POWERS_OF_TWO } : {}),
            ...(format === bytes ? { incrs: POWERS_OF_TWO } : {}),
            values: (_, splits) =>
              splits.map((value) => {
                const text = shown.current.format(value);
                return stepped ? cut(text, 7) : range && Math.abs(value) >= 1e6 ? compact(value) : text;
              }),
          },
        ],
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
        hooks: {
          draw: [(u) => drawThresholds(u, thresholds, alarming)],
          setCursor: [(u) => setPointed(u.cursor.idx ?? null)],
          setSelect: [
            (u) => {
              const { left, width } = u.select;
              if (width > 0) {
                uPlot
                  .sync("zoom")
                  .plots.forEach((one) => one.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false));
                shown.current.onZoom?.(u.posToVal(left, "x"), u.posToVal(left + width, "x"));
              }
            },
          ],
        },
      },
      data(times, lines),
      element,
    );
    plot.current = made;
    const observer = new ResizeObserver(() => {
      if (element.clientWidth > 0) {
        made.setSize({ width: element.clientWidth, height });
      }
    });
    observer.observe(element);
    return () => {
      observer.disconnect();
      made.destroy();
      plot.current = null;
    };
    // What is drawn with: another of these makes another chart; values alone do not.
  }, [
    lines.map((line) => `${line.label} ${!line.earlier} ${!line.band}`).join("\n"),
    thresholds.join(),
    height,
    min,
    stepped,
    theme.value,
    language.value,
  ]);

  useEffect(() => {
    plot.current?.setData(data(times, lines));
  }, [times, lines, range?.[0], range?.[1]]);

  // Each value has the room of the longest one. Otherwise the legend would wrap differently under the pointer.
  const widths = useMemo(
    () => lines.map((line) => [longest(line.values, format), longest(line.earlier ?? [], format) + 1]),
    [lines, language.value],
  );

  const at = pointed !== null && pointed < times.length ? pointed : times.length - 1;
  const valueAt = (values: Values) => {
    const value = values.findLast((one, index) => index <= at && one !== undefined);
    return value === null || value === undefined ? "–" : format(value);
  };
  return (
    <div class={onZoom ? "chart chart-zooms" : "chart"} role="img" aria-label={`${label}. ${summary(lines, format)}`}>
      <div class="chart-legend" aria-hidden="true">
        {lines.map((line, index) => (
          <span class="chart-key">
            <span class="chart-swatch" style={{ color: `var(--chart-${index + 1})` }} />
            <bdi>{line.label}</bdi>
            <strong style={{ [unit ? "minWidth" : "width"]: `${widths[index]![0]! + (unit ? cut(unit, 20).length + 1 : 0)}ch` }}>
              {valueAt(line.values)}
              {unit && ` ${cut(unit, 20)}`}
            </strong>
            {line.earlier && <span style={{ width: `${widths[index]![1]}ch` }}>({valueAt(line.earlier)})</span>}
          </span>
        ))}
      </div>
      <div class="chart-plot">
        {pointed !== null && times[at] !== undefined && (
          <span class="chart-time num">{dateTime(times[at] * 1_000)}</span>
        )}
        <div ref={place} style={{ height: `${height}px` }} />
      </div>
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
  ctx.save();
  ctx.strokeStyle = colour;
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([6 * devicePixelRatio, 4 * devicePixelRatio]);
  ctx.beginPath();
  for (const y of values.map((value) => plot.valToPos(value, "y", true))) {
    ctx.moveTo(bbox.left, y);
    ctx.lineTo(bbox.left + bbox.width, y);
  }
  ctx.stroke();
  ctx.restore();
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

function isMidnight(seconds: number): boolean {
  return new Date(seconds * 1_000).setHours(0, 0, 0, 0) === seconds * 1_000;
}

/** The values that get a dot. */
function dots(values: Values): number[] {
  const own = [...values.keys()].filter((index) => values[index] !== undefined);
  const has = (place: number) => typeof values[own[place] ?? -1] === "number";
  return own.filter((_, place) => has(place) && (own.length <= DOTS_MAX || !(has(place - 1) || has(place + 1))));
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
