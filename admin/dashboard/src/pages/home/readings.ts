import type { BoardTile, BoardValuesLive, DiscoveredDeviceEntity } from "../../api/types";
import { language, t } from "../../text";
import { value } from "../../text/format";
import { cut } from "../../ui";

/**
 * The name of an entity in the reader's language. Only the terms that Relais chose are translated, and they come first,
 * as French and Spanish need: "DS18B20 Temperature" becomes "Température DS18B20".
 */
export function entityName({ name, nameTerms }: Pick<DiscoveredDeviceEntity, "name" | "nameTerms">): string {
  const names: Record<string, string | undefined> = t().values.names;
  const translations: string[] = [];
  let rest = name;
  for (const term of language.value === "en" ? [] : (nameTerms ?? [])) {
    const key = term.toLowerCase().replace(/[^a-z\d]/g, "");
    const position = rest.lastIndexOf(term);
    if (Object.hasOwn(names, key) && position >= 0) {
      translations.push(names[key] ?? term);
      rest = rest.slice(0, position) + rest.slice(position + term.length);
    }
  }
  return translations.length === 0 ? name : [...translations, ...rest.split(" ")].filter(Boolean).join(" ");
}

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

/** The value of a tile. The states of a device's entity follow the reader's language, not that of the stored words. */
export function tileReading(of: unknown, tile: BoardTile, live: BoardValuesLive | null | undefined): string {
  const isKnownState = !!tile.entity && !!tile.states?.length && (!!live?.deviceClass || (tile.title === "" && live?.status !== "missing"));
  const states = isKnownState ? statesOf({ binary: true, deviceClass: live?.deviceClass ?? "" }) : tile.states;
  return reading(translated(of, live?.deviceClass), tile.unit, states);
}
