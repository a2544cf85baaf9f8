import type { JSX } from "preact";
import { call } from "../../api/call";
import type { Alarm } from "../../api/types";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { A, cut, Name, State } from "../../ui";
import { AlarmActions, hasSeparateSubject, headline } from "./alarm-actions";
import { healthLevel } from "./health-level";
import "./health.css";
import "./home.css";

const SHOWN_MAX = 5;

/** The active alarms, most urgent first. `alarms` is undefined while the node's present state is not known. */
type ActiveAlarms = { alarms: Alarm[] | undefined; refresh(): void };

function urgency(of: Alarm): number {
  return (of.acknowledgedBy ?? of.mutedUntil) ? 0 : of.severity === "critical" ? 2 : 1;
}

export function useActiveAlarms(): ActiveAlarms {
  const asked = useAsked((signal) => call("GET /alarms", { query: { limit: 1_000 }, signal }), [], 3_000);
  const isCurrent = !asked.failure && !asked.stale;
  return {
    alarms: isCurrent ? asked.data?.items.toSorted((first, second) => urgency(second) - urgency(first)) : undefined,
    refresh: asked.refresh,
  };
}

/** The health summary of a start board. */
export function Health(): JSX.Element | null {
  return <AlarmSummary {...useActiveAlarms()} />;
}

/** The number of active alarms, and the most urgent ones. */
export function AlarmSummary({ alarms, refresh }: ActiveAlarms): JSX.Element | null {
  const words = t().home;
  if (!alarms) {
    return null;
  }
  const isWarning = healthLevel({ alarms, nodes: [] }) === "warning";
  const trouble = isWarning ? "is-troubled is-warning" : "is-troubled";
  return (
    <section class={alarms.length > 0 ? `card home-health ${trouble}` : "card home-health"} aria-label={words.health}>
      <State tone={isWarning ? "warn" : alarms.length > 0 ? "bad" : "good"}>
        {alarms.length > 0 ? <A href="/alarms">{t().frame.alarms(alarms.length)}</A> : words.allWell}
      </State>
      {alarms.slice(0, SHOWN_MAX).map((one) => (
        <div class="home-line" key={one.id}>
          <div>
            <strong>{headline(one)}</strong> {hasSeparateSubject(one) && <Name of={one.subject} />}
            {!one.watch && (
              <p class="quiet small" lang="en">
                {cut(one.message, 200)}
              </p>
            )}
          </div>
          <AlarmActions of={one} onChange={() => refresh()} />
        </div>
      ))}
    </section>
  );
}
