import type { Alarm } from "../../api/types";

export type HealthLevel = "healthy" | "warning" | "critical" | "unknown";

export type HealthFacts = {
  /** The active alarms; undefined while they are not known. */
  alarms: readonly Pick<Alarm, "severity">[] | undefined;
  /** The members of the cluster, which are none for a single node; undefined while they are not known. */
  nodes: readonly { state?: string | null }[] | undefined;
};

/** An acknowledged or muted alarm still counts, because its cause persists. */
export function healthLevel({ alarms, nodes }: HealthFacts): HealthLevel {
  if (alarms?.some(({ severity }) => severity === "critical")) {
    return "critical";
  }
  if (alarms?.length || (alarms && nodes?.some(({ state }) => state !== "ready"))) {
    return "warning";
  }
  return alarms && nodes ? "healthy" : "unknown";
}
