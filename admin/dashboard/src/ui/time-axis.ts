import { axisTime } from "../text/format";

/** A label of the time axis, centred on a time in seconds since 1970. */
export type Tick = { at: number; label: string };

export type TimeAxis = {
  from: number;
  to: number;
  /** In pixels. */
  width: number;
  measure: (label: string) => number;
  /** The seconds that one bar covers. Days and months are labelled in the middle of their bar. */
  barSeconds?: number | undefined;
};

const DAY = 86_400;
const MONTH = 30 * DAY;
const LABEL_GAP_PIXELS = 20;
const TICK_PIXELS_MIN = 56;
const STEPS = [
  ...[1, 2, 5, 10, 15, 30].flatMap((count) => [count, count * 60]),
  ...[1, 2, 3, 4, 6, 12].map((count) => count * 3_600),
  ...[1, 2, 4, 7, 14].map((count) => count * DAY),
  ...[1, 2, 3, 6, 12, 24, 60].map((count) => count * MONTH),
].sort((first, second) => first - second);

/** The densest round times whose labels neither touch each other nor leave the axis. */
export function timeTicks({ from, to, width, measure, barSeconds = 0 }: TimeAxis): Tick[] {
  const pixelsPerSecond = width / (to - from);
  if (!Number.isFinite(pixelsPerSecond)) {
    return [];
  }
  const shift = barSeconds >= DAY ? barSeconds / 2 : 0;
  const left = (tick: Tick): number => (tick.at - from) * pixelsPerSecond - measure(tick.label) / 2;
  const right = (tick: Tick): number => left(tick) + measure(tick.label);
  let fallback: Tick[] = [];
  for (const step of STEPS.filter((size) => size >= barSeconds && size * pixelsPerSecond >= TICK_PIXELS_MIN)) {
    const ticks = roundTimes(from, to, step)
      .map((at) => ({ at: at + shift, label: axisTime(at, isMidnight(at) ? Math.max(step, DAY) : step) }))
      .filter((tick) => left(tick) >= 0 && right(tick) <= width);
    if (ticks.slice(1).every((tick, index) => left(tick) - right(ticks[index]!) >= LABEL_GAP_PIXELS)) {
      return ticks.length > 0 ? ticks : fallback;
    }
    fallback = ticks.slice(0, 1);
  }
  return fallback;
}

/** Multiples of a step on the local clock and calendar. */
function roundTimes(from: number, to: number, step: number): number[] {
  const start = new Date(from * 1_000);
  const [year, month, day] = [start.getFullYear(), start.getMonth(), start.getDate()];
  let nth: (index: number) => Date;
  if (step >= MONTH) {
    const months = step / MONTH;
    nth = (index): Date => new Date(year, month - ((12 * year + month) % months) + index * months);
  } else if (step >= DAY) {
    const days = step / DAY;
    const sinceMonday = Date.UTC(year, month, day) / (DAY * 1_000) + 3;
    nth = (index): Date => new Date(year, month, day - (sinceMonday % days) + index * days);
  } else if (step > 3_600) {
    nth = (index): Date => new Date(year, month, day, (index * step) / 3_600);
  } else {
    const first = Math.floor(from) - ((60 * start.getMinutes() + start.getSeconds()) % step);
    nth = (index): Date => new Date((first + index * step) * 1_000);
  }
  const times: number[] = [];
  for (let index = 0; nth(index).getTime() <= to * 1_000; index++) {
    times.push(nth(index).getTime() / 1_000);
  }
  return times;
}

function isMidnight(seconds: number): boolean {
  return new Date(seconds * 1_000).setHours(0, 0, 0, 0) === seconds * 1_000;
}
