/** From this rate on, a single second says enough. */
const BUSY_PER_SECOND = 10;
/** A counter that grows fast has the mean over this many answers. */
const RECENT_ANSWERS = 6;
const MINUTE_MILLIS = 60_000;

/** A rate of the last second, and its earlier values in equal steps. */
export type Measured = { now: number; past: readonly number[] };
export type Count = { millis: number; count: number };

/**
 * The present rate while there are many `messages`, and else the mean since there have been few. If messages arrive in
 * repeated bursts, it is the mean of the last complete cycle.
 */
export function steady(of: Measured, messages = of): number {
  const cycle = lastCycle(messages.past);
  if (cycle) {
    return of.past.slice(cycle.start, cycle.end).reduce((sum, rate) => sum + rate, 0) / (cycle.end - cycle.start);
  }
  const quiet = of.past.slice(messages.past.findLastIndex((one) => one >= BUSY_PER_SECOND) + 1);
  return messages.now >= BUSY_PER_SECOND || quiet.length === 0 ? of.now : quiet.reduce((sum, one) => sum + one) / quiet.length;
}

/** The steps between the starts of the last two bursts; null unless there were three bursts and the pattern continues. */
function lastCycle(rates: readonly number[]): { start: number; end: number } | null {
  const isBusy = rates.map((rate) => rate >= BUSY_PER_SECOND);
  const [, start, end] = isBusy.flatMap((busy, index) => (busy && !isBusy[index - 1] ? [index] : [])).slice(-3);
  if (start === undefined || end === undefined) {
    return null;
  }
  const busySteps = (from: number, to?: number): number => isBusy.slice(from, to).filter(Boolean).length;
  const continues = rates.length - end <= 2 * (end - start) && busySteps(end) <= busySteps(start, end) + 1;
  return continues ? { start, end } : null;
}

/** How much a counter grows in a second; null: it is too early to tell. */
export function growth(counts: readonly Count[]): number | null {
  const last = counts.at(-1);
  const earlier = counts.filter((one) => one.millis !== last?.millis);
  if (!last || !earlier[0]) {
    return null;
  }
  const means = earlier.map((one) => ((last.count - one.count) * 1_000) / (last.millis - one.millis));
  const recent = means.slice(1 - RECENT_ANSWERS)[0]!;
  const mean = recent >= 1 ? recent : means.find((one) => one < 1)!;
  return mean === 0 && last.millis - earlier[0].millis < MINUTE_MILLIS ? null : mean;
}
