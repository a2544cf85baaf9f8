import type { DiscoveredDeviceEntity } from "../../api/types";
import { t } from "../../text";
import { value } from "../../text/format";
import { cut } from "../../ui";

/** The words for off and on, by the device classes of Home Assistant. */
export function statesOf({ binary, deviceClass }: Pick<DiscoveredDeviceEntity, "binary" | "deviceClass">): string[] {
  const { states } = t().values;
  const classes: [RegExp, string[]][] = [
    [/door|window|opening/, [states.closed, states.open]],
    [/motion|occupancy|presence|smoke|gas|vibration|tamper|carbon/, [states.clear, states.detected]],
    [/^lock$/, [states.locked, states.unlocked]],
    [/moisture/, [states.dry, states.wet]],
    [/problem|safety/, [states.normal, states.detected]],
    [/^battery$/, [states.normal, states.low]],
  ];
  return binary ? (classes.find(([names]) => names.test(deviceClass))?.[1] ?? [states.off, states.on]) : [];
}

/** The states of a cover come in English. */
export function translated(of: unknown, deviceClass: string | undefined): unknown {
  return (deviceClass === "cover" ? Object.entries(t().values.states).find(([name]) => name === of)?.[1] : null) ?? of;
}

/** A value as people read it. */
export function reading(of: unknown, unit?: string | null, states?: readonly string[] | null): string {
  if (typeof of === "number" || typeof of === "boolean") {
    return cut(states?.[Number(of)] ?? `${value(Number(of))} ${unit ?? ""}`.trim());
  }
  return typeof of === "string" ? cut(of) : "–";
}
