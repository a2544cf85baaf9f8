import { calendarPeriod, period } from "../../text/format";
import type { Amounts, Period } from "../../ui/Bars";
import type { Samples } from "./traces";
import type { BarUnit } from "./view";

/** The nominal length of each unit. */
export const BAR_SECONDS: Record<BarUnit, number> = { minute: 60, hour: 3_600, day: 86_400, month: 30 * 86_400 };

/** The periods of the local calendar that a time range touches. */
export function periodsOf({ from, to }: Samples, unit: BarUnit): Period[] {
  const periods: Period[] = [];
  for (let start = startOf(from, unit); start < to;) {
    // Half a period more reaches the next one, however long this day or month is.
    const end = startOf(start + 1_500 * BAR_SECONDS[unit], unit);
    const label = unit === "day" || unit === "month" ? calendarPeriod(start, unit) : period(start, end);
    periods.push({ from: start / 1_000, to: end / 1_000, label, isPartial: start < from || end > to });
    start = end;
  }
  return periods;
}

/** Adds each step to the period that contains its middle. Steps can be shorter than periods. */
export function amountsOf({ points, stepMillis }: Samples, periods: readonly Period[]): Amounts {
  const amounts: (number | null)[] = periods.map(() => null);
  let index = 0;
  for (const [at, amount] of points) {
    while (index < periods.length - 1 && periods[index]!.to * 1_000 <= at + stepMillis / 2) {
      index++;
    }
    amounts[index] = (amounts[index] ?? 0) + Number(amount);
  }
  return amounts;
}

function startOf(millis: number, unit: BarUnit): number {
  const date = new Date(millis);
  switch (unit) {
    case "month":
      return new Date(date.getFullYear(), date.getMonth()).getTime();
    case "day":
      return date.setHours(0, 0, 0, 0);
    case "hour":
      return startOf(millis, "minute") - 60_000 * date.getMinutes();
    case "minute":
      return millis - (millis % 60_000);
  }
}
