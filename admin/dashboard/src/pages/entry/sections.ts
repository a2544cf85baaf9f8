import { call } from "../../api/call";
import type { ConfigurationSection } from "../../api/types";
import { t } from "../../text";
import type { Entry } from "./values";
import { changedMeanwhile, conflict, type SecretsCheck } from "../../api/versions";

export type Section = "bridges" | "queues" | "streams" | "webhooks" | "listeners";

type Layout = {
  /** The keys that most entries need, each with an example. */
  first(entry: Entry): Record<string, string>;
  blank?: Entry;
  /** The keys that name the file with its secret. */
  secret?(name: string): Entry;
};

export const LAYOUTS: Record<Section, Layout> = {
  bridges: {
    first: () => ({ url: "mqtts://broker.example.com:8883", topics: "", username: "", password: "" }),
    blank: { topics: [{}] },
    secret: (name) => ({ "password-file": `/etc/relais/${name}-password` }),
  },
  queues: { first: () => ({ filter: "jobs/#" }) },
  streams: { first: () => ({ filter: "plant/#", retention: "" }) },
  webhooks: {
    first: () => ({ name: "office", url: "https://office.example.com/mqtt", events: "", topics: "plant/+/alarm", headers: "" }),
    secret: (name) => ({ headers: [{ name: "Authorization", "value-file": `/etc/relais/${name}-token` }] }),
  },
  listeners: {
    first: ({ transport }) => ({
      bind: "0.0.0.0:8883",
      transport: "",
      ...((transport === "tls" || transport === "secure-websocket") && {
        "tls.acme": "",
        "tls.certificate": "/etc/relais/server.crt",
        "tls.key": "/etc/relais/server.key",
      }),
      "allow-anonymous": "",
    }),
  },
};

export function readSection(section: Section, signal?: AbortSignal): Promise<ConfigurationSection> {
  return call("GET /configuration/sections/{section}", { path: { section }, signal });
}

export type Saved = ConfigurationSection["entries"][number];

/**
 * Adds, replaces or removes an entry. It reads the section again, to keep what others have changed meanwhile.
 *
 * @param before null: the entry is new
 * @param after null: it is removed
 */
export async function change(section: Section, before: Saved | null, after: Saved | null, dryRun = false, checkSecrets?: SecretsCheck): Promise<void> {
  const basedOn = await readSection(section);
  const { entries, list } = basedOn;
  const { name } = (before ?? after)!;
  const at = before ? entries.findIndex((one) => JSON.stringify(one) === JSON.stringify(before)) : entries.length;
  if (at < 0) {
    throw changedMeanwhile();
  }
  // A revision names the secrets of a list's entry by its name or by its index.
  await checkSecrets?.(`${section}.${name}`, ...(list ? [`${section}.${at}`] : []));
  if (!before && !list && entries.some((one) => one.name === name)) {
    throw conflict(t().telemetry.nameTaken);
  }
  const changes = list
    ? { [section]: entries.toSpliced(at, 1, ...(after ? [after] : [])).map((one) => one.value) }
    : { [`${section}.${name}`]: after?.value ?? null };
  await call("PATCH /configuration", { query: { dryRun }, body: { changes }, basedOn });
}
