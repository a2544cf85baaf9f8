import type { JSX } from "preact";
import { call } from "../../api/call";
import { awaySince } from "../../api/live";
import type { Alarm } from "../../api/types";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { A, cut, Name, State } from "../../ui";
import { AlarmActions, hasSeparateSubject, headline } from "./alarm-actions";
import "./home.css";

const SHOWN_MAX = 5;

function urgency(of: Alarm): number {
  return (of.acknowledgedBy ?? of.mutedUntil) ? 0 : of.severity === "critical" ? 2 : 1;
}

/** One line of health, and the alarms that matter most. */
export function Health(): JSX.Element | null {
  const words = t().home;
  const asked = useAsked((signal) => call("GET /alarms", { query: { limit: 1_000 }, signal }), [], 3_000);
  const alarms = asked.data?.items.toSorted((one, other) => urgency(other) - urgency(one));
  if (!alarms || asked.failure || awaySince.value !== undefined) {
    return null;
  }
  return (
    <section class={alarms.length > 0 ? "card home-health is-troubled" : "card home-health"} aria-label={words.health}>
      <State tone={alarms.length > 0 ? "bad" : "good"}>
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
          <AlarmActions of={one} onChange={() => asked.refresh()} />
        </div>
      ))}
    </section>
  );
}
