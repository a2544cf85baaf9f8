import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import uPlot from "uplot";
import { t } from "../text";
import { dateTime, duration, period } from "../text/format";
import { Plot, pointedTime, type Style, TIME_AXIS_PIXELS, VALUE_AXIS_PIXELS, type Zoom } from "./Plot";
import { sharedColumns } from "./timeline-columns";

/** An idle state is a resting state like Off or Closed, which is drawn in grey */
export type State = { label: string; isIdle: boolean };

/** Times are seconds since 1970. The state is null if it changed too often to show each change. */
export type Segment = { from: number; to: number; state: State | null };

/** `current` is the state at the end of the range; null if it is unknown */
export type Row = { label: string; segments: readonly Segment[]; current: State | null };

const BAR_PIXELS = 30;
const NAME_PIXELS = 20;
/** Leaves room for the description of the segment under the pointer. */
const TOP_PIXELS = 18;
const COLUMN_PIXELS = 3;
const OMITTED_OPACITY = 0.45;
const SNAP_PIXELS = 3;
const LEGEND_STATES_MAX = 10;
/** The numbers of the chart colours, without the grey one. */
const COLOURS = [1, 3, 2, 4, 6, 7, 8, 9, 10];

type Props = {
  label: string;
  rows: readonly Row[];
  range: Zoom;
  onZoom?: ((from: number, to: number) => void) | undefined;
};

/** States over time: one bar per row, with a colour and a label for each state. */
export function Timeline({ label, rows, range, onZoom }: Props): JSX.Element {
  const words = t().telemetry;
  const [pointer, setPointer] = useState<{ at: number; snap: number } | null>(null);
  const [width, setWidth] = useState(600);
  const data = useMemo((): uPlot.AlignedData => [range, [0, 1]], [rows]);
  const totals = useMemo(() => totalsOf(rows), [rows]);
  const colours = new Map(
    totals
      .filter(({ state }) => !state.isIdle)
      .map(({ state }, index) => [state.label, `--chart-${COLOURS[index % COLOURS.length]}`]),
  );
  const colourOf = (state: State | null): string =>
    state ? (colours.get(state.label) ?? "--idle") : (colours.values().next().value ?? "--chart-1");
  const segments = rows.flatMap((row) => row.segments);
  const hasOmissions = segments.some((segment) => !segment.state);
  const shortest = ((range[1] - range[0]) * COLUMN_PIXELS) / width;
  const hasBriefStates = rows.some(
    (row) => row.segments.length > 1 && row.segments.some(({ from, to }) => to - from < shortest),
  );
  const pointed = rows.map((row) => (pointer ? segmentAt(row.segments, pointer.at, pointer.snap) : undefined));
  const shown = (row: Row, index: number): string => {
    const segment = pointed[index];
    return (pointer ? segment && (segment.state?.label ?? words.frequentChanges) : row.current?.label) ?? "–";
  };
  const single = rows.length === 1 ? pointed[0] : undefined;
  const note = single
    ? `${period(single.from * 1_000, single.to * 1_000)} · ${duration(single.to - single.from)}`
    : pointer && dateTime(pointer.at * 1_000);
  const rowPixels = BAR_PIXELS + (rows.length > 1 ? NAME_PIXELS : 0);
  const totalOf = (seconds: number): string =>
    rows.length > 1 ? "" : `${hasOmissions ? "≥ " : ""}${duration(seconds)}`;
  const listed = totals.slice(0, LEGEND_STATES_MAX);
  const summary = [
    ...rows.map((row) => `${row.label}: ${row.current?.label ?? "–"}`),
    ...listed.map(({ state, seconds }) => `${state.label} ${totalOf(seconds)}`.trim()),
  ];
  return (
    <div
      class={onZoom ? "chart chart-timeline chart-zooms" : "chart chart-timeline"}
      role="img"
      aria-label={`${label}. ${summary.join("; ")}`}
    >
      <div class="chart-legend" aria-hidden="true">
        {rows.map((row, index) => (
          <span class="chart-key" key={index}>
            <bdi>{row.label}</bdi>
            <strong>{shown(row, index)}</strong>
          </span>
        ))}
      </div>
      <Plot
        data={data}
        range={range}
        height={TOP_PIXELS + rows.length * rowPixels + TIME_AXIS_PIXELS}
        shape=""
        configure={() => ({
          series: [{}, { paths: () => null, points: { show: false } }],
          padding: [TOP_PIXELS, 4, 0, onZoom ? VALUE_AXIS_PIXELS : 0],
          scale: { range: [0, 1] },
          axis: { show: false },
          marksPoints: false,
        })}
        draw={(plot, style) => {
          setWidth(plot.bbox.width / uPlot.pxRatio);
          drawRows(plot, style, rows, colourOf);
        }}
        note={note}
        onPointer={(plot) => {
          const at = pointedTime(plot);
          setPointer(at === null ? null : { at, snap: plot.posToVal(SNAP_PIXELS, "x") - plot.posToVal(0, "x") });
        }}
        onZoom={onZoom}
      />
      <div class="chart-states" aria-hidden="true">
        {listed.map(({ state, seconds }) => (
          <span key={state.label}>
            <span class="chart-state" style={{ color: `var(${colourOf(state)})` }} />
            <bdi>{state.label}</bdi> {totalOf(seconds)}
          </span>
        ))}
        {hasOmissions && (
          <span>
            <span class="chart-state" style={{ color: `var(${colourOf(null)})`, opacity: OMITTED_OPACITY }} />
            {words.frequentChanges}
          </span>
        )}
        {hasBriefStates && <span>{words.briefStates}</span>}
      </div>
    </div>
  );
}

/** The time spent in each state, with idle states first. */
function totalsOf(rows: readonly Row[]): { state: State; seconds: number }[] {
  const totals = new Map<string, { state: State; seconds: number }>();
  for (const { from, to, state } of rows.flatMap((row) => row.segments)) {
    if (state) {
      totals.set(state.label, { state, seconds: (totals.get(state.label)?.seconds ?? 0) + to - from });
    }
  }
  return [...totals.values()].sort(
    ({ state: first }, { state: second }) =>
      Number(second.isIdle) - Number(first.isIdle) || first.label.localeCompare(second.label),
  );
}

/** Prefers a nearby segment that is too narrow to point at. */
function segmentAt(segments: readonly Segment[], at: number, snap: number): Segment | undefined {
  return (
    segments.find(({ from, to, state }) => !state?.isIdle && to - from < snap && Math.abs(from - at) <= snap) ??
    segments.find(({ from, to }) => from <= at && at <= to)
  );
}

function drawRows(plot: uPlot, style: Style, rows: readonly Row[], colourOf: (state: State | null) => string): void {
  const { ctx, bbox } = plot;
  const ratio = uPlot.pxRatio;
  const height = BAR_PIXELS * ratio;
  const nameHeight = rows.length > 1 ? NAME_PIXELS * ratio : 0;
  ctx.font = `500 ${12 * ratio}px ${style.font}`;
  ctx.textAlign = "left";
  ctx.textBaseline = "middle";
  rows.forEach((row, index) => {
    const top = bbox.top + index * (height + nameHeight) + nameHeight;
    if (nameHeight > 0) {
      ctx.fillStyle = style.colour("--text-2");
      ctx.fillText(row.label, bbox.left, top - 0.4 * nameHeight);
    }
    ctx.strokeStyle = style.colour("--line");
    ctx.lineWidth = ratio;
    ctx.strokeRect(bbox.left + ratio / 2, top + ratio / 2, bbox.width - ratio, height - ratio);
    const fill = (state: State | null, left: number, y: number, width: number, size: number): void => {
      ctx.fillStyle = style.colour("--idle");
      ctx.fillRect(left, y, width, size);
      ctx.globalAlpha = state ? 1 : OMITTED_OPACITY;
      ctx.fillStyle = style.colour(colourOf(state));
      ctx.fillRect(left, y, width, size);
      ctx.globalAlpha = 1;
    };
    for (const { from, to, state } of row.segments) {
      const left = Math.round(plot.valToPos(from, "x", true));
      const width = Math.round(plot.valToPos(to, "x", true)) - left;
      fill(state, left, top, width, height);
      if (state && width > 16 * ratio && ctx.measureText(state.label).width + 12 * ratio <= width) {
        ctx.fillStyle = style.colour(state.isIdle ? "--text" : "--on-accent");
        ctx.fillText(state.label, left + 6 * ratio, top + height / 2 + ratio);
      }
    }
    const start = plot.posToVal(0, "x");
    const width = COLUMN_PIXELS * ratio;
    for (const [column, shares] of sharedColumns(row.segments, start, plot.posToVal(COLUMN_PIXELS, "x") - start)) {
      const left = Math.round(bbox.left + Math.min(column * width, bbox.width - width));
      let bottom = top + height;
      for (const share of shares) {
        bottom -= share.height * height;
        fill(share.state, left, bottom, width, share.height * height);
      }
    }
  });
}
