import { useState } from "preact/hooks";
import { call } from "../../api/call";
import type { PluginExtension, PluginKey } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { t } from "../../text";
import { keyHints } from "../../text/key-hints";
import { CheckField, Dialog, FormActions, Loading, Notice, Problem, SelectField, TextField, toast } from "../../ui";
import { DeclaredWarning } from "../declared";
import { EntryProblem, isPlain, KeyFields } from "../entry/fields";
import { FileLines } from "../entry/file-lines";
import { submitting } from "../home/submitting";
import { edited, type Entry, withValue, yaml } from "../entry/values";
import {
  INFLUX_PAIRS,
  INFLUX_VERSIONS,
  INFLUXDB,
  influxKeys,
  influxVersion,
  isBasicInfluxKey,
  withInfluxVersion,
} from "./influx-versions";
import { allKeys, allSinks } from "./shared";
import { isSame } from "../../api/same";
import { changedMeanwhile, useSecretsCheck } from "../../api/versions";

export type SavedSink = { name: string; keys: Entry };

/** What the API has set of a sink. */
export async function savedSink(name: string): Promise<SavedSink> {
  const prefix = `telemetry.sinks.${name}.`;
  const keys = (await allKeys()).flatMap(({ key, origin, value }) =>
    key.startsWith(prefix) && origin === "api" && value ? [[key.slice(prefix.length), value] as const] : [],
  );
  const { headers, ...others } = keys.reduce<Entry>((entry, [key, value]) => withValue(entry, key, value), {});
  return { name, keys: typeof headers === "object" ? { ...others, headers: Object.values(headers as Entry) } : others };
}

type Editing = { saved?: SavedSink; onSaved(name: string): void; onClose(): void };

/** The types of sinks that the plugins offer. In a cluster, each node lists its own. */
async function sinkTypes(signal: AbortSignal): Promise<PluginExtension[]> {
  const plugins = await call("GET /plugins", { signal });
  const sinks = plugins.items.flatMap((plugin) => plugin.extensions).filter((one) => one.kind === "sink");
  return [...new Map(sinks.map((one) => [one.name, one])).values()];
}

/** Adds or edits a sink. Its fields are the keys that its plugin declares. */
export function SinkDialog(editing: Editing) {
  const words = t().telemetry;
  const types = useAsked(sinkTypes, []);
  return (
    <Dialog title={editing.saved ? words.editSink : words.addSink} onClose={editing.onClose}>
      {types.failure ? (
        <Problem of={types.failure} />
      ) : !types.data ? (
        <Loading />
      ) : types.data.length === 0 ? (
        <Notice>{words.noSinkTypes}</Notice>
      ) : (
        <SinkForm {...editing} types={types.data} />
      )}
    </Dialog>
  );
}

/** A sink that needs a key of the file is shown as lines for it. */
function SinkForm({ saved, onSaved, onClose, types }: Editing & { types: PluginExtension[] }) {
  const words = t().telemetry;
  const [name, setName] = useState(saved?.name ?? "");
  const [taken, setTaken] = useState<string | null>(null);
  const [values, setValues] = useState<Entry>(withInfluxVersion(saved?.keys ?? {}));
  const [hasSecret, setHasSecret] = useState(false);
  const [wantedSecret, setWantedSecret] = useState("");
  const [checked, setChecked] = useState<string | null>(null);
  const type = types.find((one) => one.name === values.type) ?? types[0]!;
  const isInflux = type.name === INFLUXDB;
  const version = isInflux ? influxVersion(values) : undefined;
  const needsVersion = isInflux && !version;
  const keys = version ? influxKeys(type.keys, version) : needsVersion ? [] : type.keys;
  const secrets = keys.filter((one) => one.secret);
  const secret = hasSecret ? (secrets.find((one) => one.key === wantedSecret) ?? secrets[0]) : undefined;
  const offered = keys.filter((one) => !(hasSecret && one.secret));
  const fields = offered.filter((one) => !(isInflux && one.key === "version"));
  const first = fields.filter((one) => isPlain(one) && (version ? isBasicInfluxKey(one, version) : isBasicKey(one)));
  const given = offered.filter((one) => values[one.key]);
  const isForFile = !!secret || type.keys.some((one) => one.setBy === "file" && (one.required || given.includes(one)));
  const entries = (sent: PluginKey[]) => ({ type: type.name, ...Object.fromEntries(sent.map(({ key }) => [key, values[key]])) });
  const inFile = [...new Set([...secrets.filter((one) => one.required), ...(secret ? [secret] : [])])];
  const whole = { ...entries(given), ...Object.fromEntries(inFile.map((one) => placeFor(one, type, name))) };
  const lines = yaml({ telemetry: { sinks: { [name]: whole } } });
  const checkSecrets = useSecretsCheck();
  const saving = useAction(async () => {
    // Any request for settings returns the version of all of them.
    const basedOn = await call("GET /configuration", { query: { limit: 1 } });
    if (saved && !isSame(await savedSink(name), saved)) {
      throw changedMeanwhile();
    }
    await checkSecrets(`telemetry.sinks.${name}`);
    if (!saved && (await allSinks()).some((one) => one.name === name)) {
      setTaken(name);
      return;
    }
    // The API could not check a sink that lacks a required key of the file.
    if (!type.keys.some((one) => one.setBy === "file" && one.required)) {
      const body = { changes: { [`telemetry.sinks.${name}`]: entries(given.filter((one) => one.setBy !== "file")) } };
      await call("PATCH /configuration", { query: { dryRun: isForFile }, body, basedOn });
    }
    if (isForFile) {
      setChecked(lines);
      return;
    }
    toast(words.sinkSaved(name));
    onSaved(name);
    onClose();
  });
  const { sinkKeys, sinkHints, influx } = t().connectors;
  const labels = { ...sinkKeys, url: t().system.url, username: t().common.username, format: words.format };
  const hints = { ...keyHints(`sinks.${type.name}`), ...sinkHints, ...(version && influx.hints[version]), format: "" };
  return (
    <form
      class="form"
      onSubmit={submitting(() => saving.run())}
    >
      {saved && <DeclaredWarning kind="sinks" name={saved.name} />}
      <div class="grid-2">
        <TextField
          label={t().common.name}
          placeholder="plant-db-1"
          error={taken === name ? words.nameTaken : undefined}
          value={name}
          onInput={(text) => setName(text.trim())}
          disabled={!!saved}
          required
          mono
        />
        <SelectField
          label={words.type}
          value={type.name}
          options={types.map((one) => [one.name, one.title])}
          onChange={(chosen) => setValues(edited(values, "type", chosen, saved?.keys ?? {}))}
        />
      </div>
      {isInflux && (
        <SelectField
          label={influx.version}
          value={version ?? ""}
          options={[
            ...(needsVersion ? [["", influx.selectVersion] as const] : []),
            ...INFLUX_VERSIONS.map((option) => [option, influx.versions[option]] as const),
          ]}
          onChange={(chosen) => setValues(withValue(values, "version", chosen))}
        />
      )}
      <KeyFields
        keys={fields}
        first={first}
        pair={version && INFLUX_PAIRS[version]}
        words={{ labels, hints }}
        entry={values}
        saved={saved?.keys ?? {}}
        onChange={setValues}
      />
      {secrets.length > 0 && <CheckField label={words.hasSecret} checked={hasSecret} onChange={setHasSecret} />}
      {secret && secrets.length > 1 && (
        <SelectField
          label={words.whichSecret}
          value={secret.key}
          options={secrets.map((one) => [one.key, one.key])}
          onChange={setWantedSecret}
        />
      )}
      {isForFile && checked === lines ? (
        <FileLines why={inFile.length > 0 ? words.secretText : words.fileOnlyText} lines={lines} />
      ) : (
        <>
          {saving.failure && <EntryProblem of={saving.failure} section="telemetry.sinks" words={{ labels, hints }} />}
          <FormActions
            onCancel={onClose}
            verb={isForFile ? words.showLines : saved ? t().common.save : t().common.add}
            busy={saving.busy}
            disabled={needsVersion}
          />
        </>
      )}
    </form>
  );
}

/** Whether the form shows a plugin's setting outside of "Advanced". */
function isBasicKey(setting: PluginKey): boolean {
  return setting.required || !!setting.example || setting.secret || setting.key === "username";
}

/** A secret goes into a file of its own, if the type has a key for that. */
function placeFor(secret: PluginKey, type: PluginExtension, sink: string): [string, string] {
  const file = `${secret.key}-file`;
  return type.keys.some((one) => one.key === file) ? [file, `/etc/relais/${sink}-${secret.key}`] : [secret.key, "..."];
}
