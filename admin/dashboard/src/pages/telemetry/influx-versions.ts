import type { PluginKey } from "../../api/types";
import type { Entry } from "../entry/values";

/** The `type` of an InfluxDB sink. */
export const INFLUXDB = "influxdb";

export const INFLUX_VERSIONS = ["1", "2", "3"] as const;
export type InfluxVersion = (typeof INFLUX_VERSIONS)[number];

/** The settings that only some versions accept. `InfluxSinkSettings` rejects those of another version. */
type Layout = { url: string; required: string[]; credentials: string[]; other: string[] };

const LAYOUTS: Record<InfluxVersion, Layout> = {
  1: {
    url: "http://127.0.0.1:8086",
    required: ["database"],
    credentials: ["username", "password"],
    other: ["password-file", "retention-policy"],
  },
  2: { url: "http://127.0.0.1:8086", required: ["org", "bucket"], credentials: ["token"], other: ["token-file"] },
  3: { url: "http://127.0.0.1:8181", required: ["database"], credentials: ["token"], other: ["token-file"] },
};

/** Two fields that share a row, so that the form fits on a laptop screen. */
export const INFLUX_PAIRS: Record<InfluxVersion, string[]> = {
  1: ["username", "password"],
  2: ["org", "bucket"],
  3: [],
};

function settingsOf(layout: Layout): string[] {
  return [...layout.required, ...layout.credentials, ...layout.other];
}

/** A saved InfluxDB sink without `version` uses the default, so the form does not ask again. */
export function withInfluxVersion(saved: Entry): Entry {
  return saved.type === INFLUXDB ? { version: "1", ...saved } : saved;
}

/** Returns undefined until the user has selected a version. */
export function influxVersion(entry: Entry): InfluxVersion | undefined {
  return INFLUX_VERSIONS.find((version) => Number(version) === Number(entry.version));
}

/** The settings that a version accepts, with its required settings and its usual URL. The form sends no others. */
export function influxKeys(keys: readonly PluginKey[], version: InfluxVersion): PluginKey[] {
  const layout = LAYOUTS[version];
  const own = settingsOf(layout);
  const versionSpecific = Object.values(LAYOUTS).flatMap(settingsOf);
  return keys
    .filter(({ key }) => own.includes(key) || !versionSpecific.includes(key))
    .map((setting) => ({
      ...setting,
      required: setting.required || layout.required.includes(setting.key),
      example: setting.key === "url" ? layout.url : setting.example,
    }));
}

/** Whether the form shows a setting outside of "Advanced". */
export function isBasicInfluxKey({ key }: PluginKey, version: InfluxVersion): boolean {
  const { required, credentials } = LAYOUTS[version];
  return key === "url" || required.includes(key) || credentials.includes(key);
}
