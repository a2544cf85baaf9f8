import type { JSX } from "preact";
import { awaySince } from "../api/live";
import { oldestStale } from "../api/use";
import { t } from "../text";
import { dateTime, time } from "../text/format";
import { Notice } from "../ui";

/** Whether any data on the page may no longer be true. */
export function isStale(): boolean {
  return awaySince.value !== undefined || oldestStale.value !== undefined;
}

/** Says why the page is stale, and how old its data is. It stays in view while the page scrolls. */
export function StaleNotice(): JSX.Element | null {
  const text = staleText();
  return text === undefined ? null : (
    <div class="stale-notice">
      <Notice tone="warn">{text}</Notice>
    </div>
  );
}

function staleText(): string | undefined {
  const words = t().frame.stale;
  if (awaySince.value !== undefined) {
    return words.unreachable(when(Date.parse(awaySince.value)));
  }
  const oldest = oldestStale.value;
  return oldest && words[oldest.reason](when(oldest.since));
}

/** The time, with its date unless that is today. */
function when(millis: number): string {
  return new Date(millis).toDateString() === new Date().toDateString() ? time(millis) : dateTime(millis);
}
