import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call } from "../../api/call";
import type { ConfigurationSection } from "../../api/types";
import { useAction } from "../../api/use";
import { useSecretsCheck } from "../../api/versions";
import { t } from "../../text";
import { keyHints } from "../../text/key-hints";
import { Button, CheckField, Notice, TextField, toast, visible } from "../../ui";
import { submitting } from "../home/submitting";
import { EntryProblem, KeyFields } from "./fields";
import { FileLines } from "./file-lines";
import { change, LAYOUTS, type Saved, type Section } from "./sections";
import { useTest } from "./test";
import { type Entry, withValue, yaml } from "./values";

type Editing = { section: Section; of: ConfigurationSection; saved: Saved | null; onSaved(): void; onClose(): void };

/** Adds or edits an entry of a section. What the API cannot save is shown as lines for the file. */
export function EntryForm({ section, of, saved, onSaved, onClose }: Editing): JSX.Element {
  const words = t().entries;
  const { common, telemetry } = t();
  const layout = LAYOUTS[section];
  const [name, setName] = useState(saved?.name ?? "");
  const [entry, setEntry] = useState((saved?.value ?? layout.blank ?? {}) as Entry);
  const [hasSecret, setHasSecret] = useState(false);
  const [submitted, setSubmitted] = useState<string | null>(null);
  const checkSecrets = useSecretsCheck();
  const examples = layout.first(entry);
  const keys = of.keys.filter((one) => !hasSecret || !["password", "headers"].includes(one.key)).map((one) => ({
    ...one,
    example: examples[one.key] || one.example,
    required: (one.key in examples || one.setBy === "file") && (one.required || (hasSecret && one.key === "username")),
  }));
  const isForFile = hasSecret || !!of.whyNot;
  const whole = hasSecret ? { ...withValue(entry, "password", ""), ...layout.secret?.(String(entry.name ?? name)) } : entry;
  // A list in the file replaces that of the API, so the other entries must move with this one.
  const others = of.entries.filter((one) => one.name !== saved?.name).map((one) => one.value);
  const lines = yaml({ [section]: of.list ? [...others, whole] : { [name]: whole } });
  const body = { name, value: entry };
  const test = useTest(async () => {
    setSubmitted(null);
    if (!of.whyNot) {
      await change(section, saved, body, true);
    }
    return call("POST /configuration/sections/{section}/test", { path: { section }, body });
  }, lines);
  const saving = useAction(async () => {
    setSubmitted(lines);
    if (of.whyNot) {
      await call("POST /configuration/sections/{section}/test", { path: { section }, query: { dryRun: true }, body });
    } else {
      await change(section, saved, body, isForFile, checkSecrets);
    }
    if (!isForFile) {
      toast(words.saved);
      onSaved();
      onClose();
    }
  });
  const keyWords = {
    labels: { ...words.labels, url: t().system.url, username: common.username, filter: common.filter, qos: common.qos },
    hints: { ...keyHints(section), name: "", username: "", filter: "", transport: "", ...words[section].hints },
  };

  return (
    <form class="form" onSubmit={submitting(saving.run)}>
      {of.whyNot && (
        <Notice>
          {words.forFile}
          <p lang="en">{visible(of.whyNot)}</p>
        </Notice>
      )}
      {saved && <p class="quiet">{words[section].editText}</p>}
      {!of.list && <TextField label={common.name} value={name} onInput={(text) => setName(text.trim())} disabled={!!saved} required mono />}
      <KeyFields
        keys={keys}
        first={Object.keys(examples).flatMap((key) => keys.filter((one) => one.key === key))}
        words={keyWords}
        entry={entry}
        saved={(saved?.value ?? {}) as Entry}
        onChange={setEntry}
      />
      {layout.secret && <CheckField label={telemetry.hasSecret} checked={hasSecret} onChange={setHasSecret} />}
      {submitted === lines && saving.failure ? <EntryProblem of={saving.failure} section={section} words={keyWords} /> : test.result}
      {isForFile && submitted === lines && !saving.busy && !saving.failure ? (
        <FileLines why={hasSecret ? telemetry.secretText : words.wholeList} lines={lines} />
      ) : (
        <div class="form-actions">
          <Button onClick={onClose}>{common.cancel}</Button>
          {!hasSecret && test.button}
          <Button kind="primary" type="submit" busy={saving.busy}>
            {isForFile ? telemetry.showLines : saved ? common.save : common.add}
          </Button>
        </div>
      )}
    </form>
  );
}
