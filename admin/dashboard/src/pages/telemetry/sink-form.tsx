import { useState } from "preact/hooks";
import { call } from "../../api/call";
import type { PluginExtension, PluginKey } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { t } from "../../text";
import { keyHints } from "../../text/key-hints";
import { CheckField, Dialog, FormActions, Loading, Notice, Problem, SelectField, TextField, toast } from "../../ui";
import { DeclaredWarning } from "../declared";
import { isPlain, KeyFields } from "../entry/fields";
import { FileLines } from "../entry/file-lines";
import { type Entry, withValue, yaml } from "../entry/values";
import { allKeys, allSinks } from "./shared";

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
  const [chosen, setChosen] = useState(saved?.keys.type);
  const [values, setValues] = useState<Entry>(saved?.keys ?? {});
  const [hasSecret, setHasSecret] = useState(false);
  const [wantedSecret, setWantedSecret] = useState("");
  const [checked, setChecked] = useState<string | null>(null);
  const type = types.find((one) => one.name === chosen) ?? types[0]!;
  const secrets = type.keys.filter((one) => one.secret);
  const secret = hasSecret ? (secrets.find((one) => one.key === wantedSecret) ?? secrets[0]) : undefined;
  const offered = type.keys.filter((one) => !(hasSecret && one.secret));
  const first = offered.filter(isPlain).filter((one) => one.required || one.example || one.secret || one.key === "username");
  const given = offered.filter((one) => values[one.key]);
  const isForFile = !!secret || type.keys.some((one) => one.setBy === "file" && (one.required || given.includes(one)));
  const entries = (keys: PluginKey[]) => ({ type: type.name, ...Object.fromEntries(keys.map(({ key }) => [key, values[key]])) });
  const inFile = [...new Set([...secrets.filter((one) => one.required), ...(secret ? [secret] : [])])];
  const whole = { ...entries(given), ...Object.fromEntries(inFile.map((one) => placeFor(one, type, name))) };
  const lines = yaml({ telemetry: { sinks: { [name]: whole } } });
  const saving = useAction(async () => {
    if (!saved && (await allSinks()).some((one) => one.name === name)) {
      setTaken(name);
      return;
    }
    // The API could not check a sink that lacks a required key of the file.
    if (!type.keys.some((one) => one.setBy === "file" && one.required)) {
      const body = { changes: { [`telemetry.sinks.${name}`]: entries(given.filter((one) => one.setBy !== "file")) } };
      await call("PATCH /configuration", { query: { dryRun: isForFile }, body });
    }
    if (isForFile) {
      setChecked(lines);
      return;
    }
    toast(words.sinkSaved(name));
    onSaved(name);
    onClose();
  });
  const labels = { ...words.sinkKeys, url: t().system.url, username: t().common.username, format: words.format };
  const hints = { ...keyHints(`sinks.${type.name}`), ...words.sinkHints, format: "" };
  return (
    <form
      class="form"
      onSubmit={(event) => {
        event.preventDefault();
        void saving.run();
      }}
    >
      {saved && <DeclaredWarning kind="sinks" name={saved.name} />}
      <div class="grid-2">
        <TextField
          label={t().common.name}
          placeholder="plant-db-1"
          error={taken === name ? words.nameTaken : undefined}
          value={name}
          onInput={setName}
          disabled={!!saved}
          required
          mono
        />
        <SelectField
          label={words.type}
          value={type.name}
          options={types.map((one) => [one.name, one.title])}
          onChange={setChosen}
        />
      </div>
      <KeyFields keys={offered} first={first} words={{ labels, hints }} entry={values} onChange={setValues} />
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
          {saving.failure && <Problem of={saving.failure} />}
          <FormActions
            onCancel={onClose}
            verb={isForFile ? words.showLines : saved ? t().common.save : t().common.add}
            busy={saving.busy}
          />
        </>
      )}
    </form>
  );
}

/** A secret goes into a file of its own, if the type has a key for that. */
function placeFor(secret: PluginKey, type: PluginExtension, sink: string): [string, string] {
  const file = `${secret.key}-file`;
  return type.keys.some((one) => one.key === file) ? [file, `/etc/relais/${sink}-${secret.key}`] : [secret.key, "..."];
}
