import type { ConfigurationKey } from "../api/types";

export const FILTERS = ["all", "changed", "settable", "pending"] as const;
export type Filter = (typeof FILTERS)[number];

export type Section = { name: string; settings: ConfigurationKey[] };

/** The section for the few settings that would otherwise each have a section of their own. */
export const GENERAL = "general";
const GENERAL_SETTINGS = /^(data|store|plugins|reload-on-change|node|threads)(\.|$)/;
/** Parts of long sections that get a section of their own. */
const SUBSECTION = /^(listeners\.\d+|limits\.rates|telemetry\.(rules|sinks|sources))(?=\.)/;

export function isChanged(setting: ConfigurationKey): boolean {
  return setting.origin !== "default";
}

export function isPending(setting: ConfigurationKey): boolean {
  return setting.pending !== null && setting.pending !== undefined;
}

export function passes(setting: ConfigurationKey, filter: Filter): boolean {
  switch (filter) {
    case "all":
      return true;
    case "changed":
      return isChanged(setting);
    case "settable":
      return setting.settable;
    case "pending":
      return isPending(setting);
  }
}

export function sectionOf(key: string): string {
  return GENERAL_SETTINGS.test(key) ? GENERAL : (SUBSECTION.exec(key)?.[0] ?? key.split(".")[0] ?? key);
}

/** Returns the settings whose name, value or description contains all words. `_` counts as `-`, for Mosquitto's names. */
export function searchSettings(settings: readonly ConfigurationKey[], search: string): ConfigurationKey[] {
  const normalize = (text: string): string => text.toLowerCase().replaceAll("_", "-");
  const words = normalize(search).split(/\s+/);
  return settings.filter(({ key, value, meaning }) => {
    const text = normalize(`${key} ${value ?? ""} ${meaning.replace(/\]\([^)]*\)/g, "")}`);
    return words.every((word) => text.includes(word));
  });
}

/** Groups settings in their given order, with the general section first. */
export function groupIntoSections(settings: readonly ConfigurationKey[]): Section[] {
  const sections = new Map<string, Section>([[GENERAL, { name: GENERAL, settings: [] }]]);
  for (const setting of settings) {
    const name = sectionOf(setting.key);
    const section = sections.get(name) ?? { name, settings: [] };
    sections.set(name, section);
    section.settings.push(setting);
  }
  return [...sections.values()].filter((section) => section.settings.length > 0);
}
