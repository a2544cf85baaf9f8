import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { language } from "../text";
import { theme } from "../theme";
import { type Tick, timeTicks } from "./time-axis";
import "./charts.css";

/** Seconds since 1970. */
export type Zoom = [from: number, to: number];

/** What a canvas needs from the style sheet. */
export type Style = { colour: (token: string) => string; font: string; measure: (text: string) => number };

/** The smallest width of the value axis, so that the time axes of most charts line up. */
export const VALUE_AXIS_PIXELS = 48;
export const TIME_AXIS_PIXELS = 26;

type Props = {
  data: uPlot.AlignedData;
  height: number;
  /** Default: from the first time to the last. */
  range: Zoom | undefined;
  /** The plot is created again when this changes. New data alone only redraws it. */
  shape: string;
  configure: (style: Style) => Configuration;
  /** Draws on top of the series. */
  draw: (plot: uPlot, style: Style) => void;
  barSeconds?: number | undefined;
  /** Describes the time under the pointer. */
  note: string | null;
  onPointer: (plot: uPlot) => void;
  /** The user has dragged over these seconds. Plots that zoom share their crosshair. */
  onZoom: ((from: number, to: number) => void) | undefined;
};

export type Configuration = Pick<uPlot.Options, "series" | "bands" | "padding"> & {
  scale: uPlot.Scale;
  axis: uPlot.Axis;
  marksPoints: boolean;
};

/** The canvas, time axis, crosshair and zoom that all kinds of charts share. */
export function Plot(props: Props): JSX.Element {
  const { data, height, range, shape, note } = props;
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const latest = useRef(props);
  latest.current = props;

  useEffect(() => {
    const element = container.current!;
    const created = new uPlot(options(element, latest), latest.current.data, element);
    plot.current = created;
    const observer = new ResizeObserver(() => {
      if (element.clientWidth > 0) {
        created.setSize({ width: element.clientWidth, height });
      }
    });
    observer.observe(element);
    return (): void => {
      observer.disconnect();
      created.destroy();
      plot.current = null;
    };
  }, [shape, height, theme.value, language.value]);

  useEffect(() => plot.current?.setData(data), [data, range?.[0], range?.[1]]);

  return (
    <div class="chart-plot">
      {note && <span class="chart-time num">{note}</span>}
      <div ref={container} style={{ height: `${height}px` }} />
    </div>
  );
}

/** The time under the pointer; null if the pointer is elsewhere. */
export function pointedTime(plot: uPlot): number | null {
  const left = plot.cursor.left ?? -1;
  return left < 0 ? null : plot.posToVal(left, "x");
}

function styleOf(element: HTMLElement): Style {
  const font = getComputedStyle(document.body).fontFamily;
  const ruler = document.createElement("canvas").getContext("2d")!;
  ruler.font = `12px ${font}`;
  const colours = new Map<string, string>();
  const colour = (token: string): string => {
    if (!colours.has(token)) {
      element.style.color = `var(${token})`;
      colours.set(token, getComputedStyle(element).color);
      element.style.color = "";
    }
    return colours.get(token)!;
  };
  return { colour, font, measure: (text) => ruler.measureText(text).width };
}

function options(element: HTMLElement, props: { current: Props }): uPlot.Options {
  const style = styleOf(element);
  const { scale, axis, marksPoints, ...own } = props.current.configure(style);
  const zooms = !!props.current.onZoom;
  const labels = { stroke: style.colour("--text-2"), ticks: { show: false }, font: `12px ${style.font}` };
  let ticks: Tick[] = [];
  return {
    width: Math.max(100, element.clientWidth),
    height: props.current.height,
    padding: [12, 4, 0, 0],
    ...own,
    legend: { show: false },
    cursor: {
      y: false,
      points: marksPoints ? { size: 7 } : { show: false },
      drag: { x: zooms, y: false, setScale: false, dist: 8 },
      ...(zooms ? { sync: { key: "zoom", filters: { pub: (type) => !/down|up|click/.test(type) } } } : {}),
    },
    scales: {
      x: {
        time: true,
        range: ({ data: [times] }, from, to) =>
          props.current.range ?? (times.length === 1 ? [times[0]! - 60, times[0]!] : [from, to]),
      },
      y: scale,
    },
    axes: [
      {
        ...labels,
        grid: { show: false },
        size: TIME_AXIS_PIXELS,
        space: 1,
        splits: (plot, _axis, from, to): number[] => {
          const width = plot.bbox.width / uPlot.pxRatio;
          ticks = timeTicks({ from, to, width, measure: style.measure, barSeconds: props.current.barSeconds });
          return ticks.map((tick) => tick.at);
        },
        values: () => ticks.map((tick) => tick.label),
      },
      {
        ...labels,
        grid: { stroke: style.colour("--line"), width: 1 },
        space: 26,
        size: (_plot, values) => Math.max(VALUE_AXIS_PIXELS, ...(values ?? []).map((text) => style.measure(text) + 10)),
        ...axis,
      },
    ],
    hooks: {
      draw: [
        (plot): void => {
          plot.ctx.save();
          props.current.draw(plot, style);
          plot.ctx.restore();
        },
      ],
      setCursor: [(plot): void => props.current.onPointer(plot)],
      setSelect: [
        (plot): void => {
          const { left, width } = plot.select;
          if (width > 0) {
            for (const synced of uPlot.sync("zoom").plots) {
              synced.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
            }
            props.current.onZoom?.(plot.posToVal(left, "x"), plot.posToVal(left + width, "x"));
          }
        },
      ],
    },
  };
}
