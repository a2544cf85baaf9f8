import type { IconNode } from "lucide";
import type { JSX } from "preact";
import { BellRing, CircleHelp, ClockAlert, Moon, TriangleAlert, WifiOff } from "lucide";
import type { BoardValuesLive } from "../../api/types";
import { t } from "../../text";
import { Ago, cut, Icon } from "../../ui";
import "./home.css";

export type Status = BoardValuesLive["status"];

/** How a value or a device is, and the titles of its active alarms. */
export type Condition = { status?: Status | null; alarms?: readonly string[] | null };

const ICONS: Record<Status, IconNode | null> = {
  hazard: TriangleAlert,
  offline: WifiOff,
  missing: TriangleAlert,
  stale: ClockAlert,
  unknown: CircleHelp,
  asleep: Moon,
  ok: null,
};

/** 2: an alarm; 1: it does not work; 0: it needs nobody. */
export function urgency({ status, alarms }: Condition): number {
  return alarms?.length || status === "hazard" ? 2 : Number(status === "offline" || status === "missing" || status === "stale");
}

/** Whether its value may no longer be true. */
export function isOld({ status }: Condition): boolean {
  return status !== "ok" && status !== "hazard" && status !== "asleep";
}

/** The classes of a value. One that is merely unconfirmed, as between two connections of its sensor, is not struck through. */
export function ageClass(of: Condition): string {
  return isOld(of) ? `home-old${urgency({ status: of.status }) > 0 ? " home-outdated" : ""}` : "";
}

export function cardClass(of: Condition): string {
  return `card home-card ${["", "is-failing", "is-alarm"][urgency(of)] ?? ""}`;
}

type FlagsProps = { of: Condition; since?: string | null | undefined; isRemoved?: boolean | undefined };

/** Says in words and with an icon what the colour of a card says. Only a status other than "ok" shows `since`. */
export function Flags({ of, since, isRemoved }: FlagsProps): JSX.Element {
  const status = of.status ?? "unknown";
  const icon = ICONS[status];
  return (
    <>
      {[...new Set(of.alarms)].map((title) => (
        <p class="home-flag" key={title}>
          <Icon of={BellRing} /> {cut(title)}
        </p>
      ))}
      {icon && (
        <p class={urgency(of) > 0 ? "home-flag" : "quiet small"}>
          <Icon of={icon} /> {isRemoved ? t().values.removed : t().values.statuses[status]}
          {since && status !== "missing" && (
            <span class="home-since">
              {" · "}
              <Ago of={since} />
            </span>
          )}
        </p>
      )}
    </>
  );
}
