import { useState } from "preact/hooks";
import { call } from "../../api/call";
import { useAction } from "../../api/use";
import { t } from "../../text";
import { CheckField, Dialog, FormActions, Notice, Problem, SelectField, TextField, toast } from "../../ui";
import { Snippet } from "../snippet";
import { allSinks } from "./shared";

export const TYPES: Record<string, string> = { influxdb: "InfluxDB", postgresql: "PostgreSQL", http: "HTTP" };

type Key = "database" | "org" | "bucket" | "username";
type Kind = { fixed: object; url: string; keys: Key[]; secret: "password" | "token" };

const KINDS: Record<string, Kind> = {
  "InfluxDB 1": {
    fixed: { type: "influxdb", version: 1 },
    url: "http://127.0.0.1:8086",
    keys: ["database"],
    secret: "password",
  },
  "InfluxDB 2": {
    fixed: { type: "influxdb", version: 2 },
    url: "http://127.0.0.1:8086",
    keys: ["org", "bucket"],
    secret: "token",
  },
  "InfluxDB 3": {
    fixed: { type: "influxdb", version: 3 },
    url: "http://127.0.0.1:8181",
    keys: ["database"],
    secret: "token",
  },
  "PostgreSQL / TimescaleDB": {
    fixed: { type: "postgresql" },
    url: "postgresql://127.0.0.1:5432",
    keys: ["database", "username"],
    secret: "password",
  },
  HTTP: { fixed: { type: "http" }, url: "https://example.com/points", keys: [], secret: "token" },
};

/** Adds a sink. The API takes no secrets, so a sink that needs one is shown as lines for the file. */
export function SinkDialog({ onSaved, onClose }: { onSaved(): void; onClose(): void }) {
  const words = t().telemetry;
  const [name, setName] = useState("");
  const [taken, setTaken] = useState<string | null>(null);
  const [chosen, setChosen] = useState("InfluxDB 1");
  const [values, setValues] = useState({ url: "", database: "", org: "", bucket: "", username: "" });
  const [insecure, setInsecure] = useState(false);
  const [hasSecret, setHasSecret] = useState(false);
  const kind = KINDS[chosen]!;
  const keys = [
    ...new Set([
      "url",
      ...kind.keys,
      ...(hasSecret && kind.secret === "password" ? ["username" as const] : []),
    ] as const),
  ];
  const sink = {
    ...kind.fixed,
    ...Object.fromEntries(keys.map((key) => [key, values[key]])),
    ...(insecure && { insecure }),
  };
  const saving = useAction(async () => {
    if ((await allSinks()).some((one) => one.name === name)) {
      setTaken(name);
      return;
    }
    await call("PATCH /configuration", { body: { changes: { [`telemetry.sinks.${name}`]: sink } } });
    toast(words.sinkSaved(name));
    onSaved();
    onClose();
  });
  const labels = { ...words.sinkKeys, url: t().system.url, username: t().common.username };
  return (
    <Dialog title={words.addSink} onClose={onClose}>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault();
          void saving.run();
        }}
      >
        <div class="grid-2">
          <TextField
            label={t().common.name}
            placeholder="plant-db-1"
            error={taken === name ? words.nameTaken : undefined}
            value={name}
            onInput={setName}
            required
            mono
          />
          <SelectField
            label={words.type}
            value={chosen}
            options={Object.keys(KINDS).map((one) => [one, one])}
            onChange={setChosen}
          />
        </div>
        {keys.map((key) => (
          <TextField
            key={key}
            label={labels[key]}
            placeholder={key === "url" ? kind.url : ""}
            value={values[key]}
            onInput={(text) => setValues((before) => ({ ...before, [key]: text }))}
            required
            mono
          />
        ))}
        <div class="stack-s">
          <CheckField label={words.insecure} checked={insecure} onChange={setInsecure} />
          <CheckField label={words.hasSecret} checked={hasSecret} onChange={setHasSecret} />
        </div>
        {hasSecret ? (
          <>
            <Notice>{words.secretText}</Notice>
            <Snippet label="YAML" text={yaml(name || "plant-db-1", sink, kind.secret)} />
          </>
        ) : (
          <>
            {saving.failure && <Problem of={saving.failure} />}
            <FormActions onCancel={onClose} verb={t().common.add} busy={saving.busy} />
          </>
        )}
      </form>
    </Dialog>
  );
}

function yaml(name: string, sink: object, secret: string): string {
  const keys = Object.entries({ ...sink, [`${secret}-file`]: `/etc/relais/${name}-${secret}` });
  return [
    "telemetry:",
    "  sinks:",
    `    ${name}:`,
    ...keys.map(([key, value]) => `      ${key}: ${JSON.stringify(value)}`),
  ].join("\n");
}
