/** Whether values differ only by the floating-point errors of their sums and means. */
export function isRoundingNoise(span: number, value: number): boolean {
  return span <= Math.abs(value) * 1e-12;
}

/** The range of a value axis, with a margin. A constant value is drawn in the middle. */
export function paddedRange(low: number, high: number): [number, number] {
  const margin = isRoundingNoise(high - low, high) ? Math.abs(high) * 0.05 || 1 : (high - low) * 0.08;
  return [low - margin, high + margin];
}

const TICKS_MAX = 100;

/** The multiples of `step` in a range. Counting them up would never end where a value is too large to add the step to. */
export function ticksOf(low: number, high: number, step: number): number[] {
  const first = Math.ceil(low / step);
  const count = Math.floor(high / step) - first + 1;
  return count <= TICKS_MAX
    ? Array.from({ length: count }, (_, index) => Number(((first + index) * step).toPrecision(15)) || 0)
    : [low, high];
}
