/** Whether values differ only by the floating-point errors of their sums and means. */
export function isRoundingNoise(span: number, value: number): boolean {
  return span <= Math.abs(value) * 1e-12;
}

/** The range of a value axis, with a margin. A constant value is drawn in the middle. */
export function paddedRange(low: number, high: number): [number, number] {
  const margin = isRoundingNoise(high - low, high) ? Math.abs(high) * 0.05 || 1 : (high - low) * 0.08;
  return [low - margin, high + margin];
}
