import type { IconNode } from "lucide";
import type { JSX } from "preact";
import { CircleCheck, CircleHelp, OctagonAlert, TriangleAlert } from "lucide";
import { t } from "../text";
import { A, Icon } from "../ui";
import { type HealthLevel, healthLevel, type HealthFacts } from "./home/health-level";

const ICONS: Record<HealthLevel, IconNode> = {
  healthy: CircleCheck,
  warning: TriangleAlert,
  critical: OctagonAlert,
  unknown: CircleHelp,
};

/** The first card of the overview. */
export function HealthCard({ alarms, nodes }: HealthFacts): JSX.Element {
  const words = t().overview;
  const level = healthLevel({ alarms, nodes });
  const ready = nodes?.filter(({ state }) => state === "ready").length ?? 0;
  const isNodeDown = nodes !== undefined && ready < nodes.length;
  return (
    <div class={`card health-card health-${level}`}>
      <A href={isNodeDown && !alarms?.length ? "/nodes" : "/alarms"} class="stat">
        <span class="stat-label">{t().home.health}</span>
        <span class="health-level">
          <Icon of={ICONS[level]} />
          {words.healthLevels[level]}
        </span>
        <span class="stat-note">
          {!alarms ? words.healthUnknown : alarms.length > 0 ? t().frame.alarms(alarms.length) : t().frame.noAlarms}
        </span>
        {alarms && isNodeDown && <span class="stat-note">{t().nodes.ready(ready, nodes.length)}</span>}
      </A>
    </div>
  );
}
