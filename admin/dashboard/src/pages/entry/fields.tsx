import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { PluginKey } from "../../api/types";
import { Description } from "../../manual/Description";
import { t } from "../../text";
import { CheckField, SelectField, TextField, Notice, Problem } from "../../ui";
import { Entries } from "../telemetry/form-parts";
import { edited, type Entry, listOf, STORED, valueAt, withValue } from "./values";
import type { Failure } from "../../api/call";
import { withFieldNames } from "./field-names";
import "../telemetry/telemetry.css";
import "./entry.css";

/** Keys that the dashboard has no words for are shown as the node describes them. */
export type KeyWords = { labels: Record<string, string>; hints: Record<string, string> };

type Form = { keys: PluginKey[]; words: KeyWords; entry: Entry; saved: Entry; onChange(entry: Entry): void };
type Input = { of: PluginKey; label: string; hint?: ComponentChildren; value: unknown; onChange(value: unknown): void };

/** A field for each key that the API takes. All but the `first` are folded away. The keys in `pair` share a row. */
export function KeyFields({ first, pair = [], ...form }: Form & { first: PluginKey[]; pair?: string[] }): JSX.Element {
  const { keys, entry, saved, onChange } = form;
  const more = keys.filter((one) => isPlain(one) && !first.includes(one) && !needsFile(one, keys));
  const field = (one: PluginKey): JSX.Element => <KeyField key={one.key} of={one} {...form} />;
  const paired = first.filter(({ key }) => pair.includes(key));
  const pairRow = (
    <div key="pair" class="grid-2">
      {paired.map(field)}
    </div>
  );
  return (
    <>
      {first.map((setting) => (paired.includes(setting) ? setting === paired[0] && pairRow : field(setting)))}
      {more.length > 0 && (
        <details class="sink-more">
          <summary>{t().telemetry.moreKeys}</summary>
          <div class="form">{more.map(field)}</div>
        </details>
      )}
      {keys.some((one) => one.key === "insecure") && (
        <CheckField
          label={t().telemetry.insecure}
          checked={String(entry.insecure) === "true"}
          onChange={(isOn) => onChange(edited(entry, "insecure", isOn ? "true" : "", saved))}
        />
      )}
    </>
  );
}

/** Whether only the configuration file can set a setting, or a required setting of the same section. */
function needsFile(setting: PluginKey, all: PluginKey[]): boolean {
  const section = setting.key.slice(0, setting.key.lastIndexOf(".") + 1);
  const isRequiredBeside = ({ key, required }: PluginKey): boolean =>
    required && section !== "" && key.startsWith(section) && !key.includes(".", section.length);
  return all.some((other) => other.setBy === "file" && (other === setting || isRequiredBeside(other)));
}

/** Whether a key has one field of its own. */
export function isPlain(one: PluginKey): boolean {
  return !(one.secret && one.setBy === "file") && !one.type.includes("section") && !one.key.includes(".0.") && one.key !== "insecure";
}

function labelOf(key: string, words: KeyWords): string {
  const { token, headers, headerValue } = t().telemetry;
  const shared: Record<string, string> = { name: t().common.name, password: t().common.password, token, headers, value: headerValue };
  return words.labels[key] ?? shared[key] ?? key;
}

/** Shows why an entry of a section was refused, with the labels of the form in place of its settings. */
export function EntryProblem({ of, section, words }: { of: Failure; section: string; words: KeyWords }): JSX.Element {
  const named = (text: string): string => withFieldNames(text, section, (key) => labelOf(key, words));
  const errors = of.problem?.errors?.map(({ field, message }) => named(message.startsWith(`${section}.`) ? message : `${field} ${message}`));
  return errors?.length ? (
    <Notice tone="bad">
      {errors.map((error) => (
        <p>{error}</p>
      ))}
    </Notice>
  ) : (
    <Problem of={of} />
  );
}

function KeyField({ of, keys, words, entry, saved, onChange }: Form & { of: PluginKey }): JSX.Element {
  const input: Input = {
    of,
    label: labelOf(of.key, words),
    hint: of.secret ? t().telemetry.secretHint : (words.hints[of.key] ?? <Description of={of.meaning} />),
    value: valueAt(entry, of.key),
    onChange: (value) => onChange(edited(entry, of.key, value, saved)),
  };
  if (of.type === "list of sections") {
    return <Rows {...input} keys={keys} words={words} />;
  }
  if (of.type.startsWith("list of")) {
    return of.choices.length > 0 ? <Checks {...input} /> : <Lines {...input} />;
  }
  return <Single {...input} />;
}

function Single({ of, value, onChange, ...named }: Input): JSX.Element {
  // Nobody sees a space at either end, but a filter with one matches other topics.
  const [typed, setTyped] = useState("");
  const type = (text: string): void => {
    setTyped(text);
    onChange(text.trim());
  };
  if (of.secret) {
    // What is typed replaces the stored secret as a whole.
    const replace = (text: string): void => onChange(value === STORED ? text.replace(/^\*{7}$|\*{8}/, "") : text);
    return <TextField {...named} type="password" autocomplete="new-password" value={String(value ?? "")} onInput={replace} />;
  }
  const choices = of.type === "true or false" ? ["true", "false"] : of.choices;
  const texts: Record<string, string> =
    of.key === "format" ? t().telemetry.formats : { "": t().entries.byDefault, true: t().common.yes, false: t().common.no };
  return choices.length > 0 ? (
    <SelectField
      {...named}
      value={String(value ?? of.defaultValue ?? "")}
      options={(of.defaultValue ? choices : ["", ...choices]).map((one) => [one, texts[one] ?? one])}
      onChange={(chosen) => onChange(chosen === of.defaultValue ? "" : chosen)}
    />
  ) : (
    <TextField
      {...named}
      placeholder={of.defaultValue ?? of.example ?? ""}
      value={typed.trim() === value ? typed : String(value ?? "")}
      onInput={type}
      required={of.required}
      mono
    />
  );
}

/** One value a line, because a topic can contain a comma. */
function Lines({ of, label, hint, value, onChange }: Input): JSX.Element {
  const [text, setText] = useState(listOf(value).join("\n"));
  const type = (typed: string): void => {
    const list = typed.split("\n").flatMap((line) => line.trim() || []);
    setText(typed);
    onChange(list.length > 0 ? list : "");
  };
  const example = listOf(of.defaultValue ?? of.example).join("\n");
  const about = (
    <>
      {hint} {t().entries.oneALine}
    </>
  );
  return <TextField label={label} hint={about} placeholder={example} value={text} onInput={type} lines={2} mono />;
}

function Checks({ of, label, value, onChange }: Input): JSX.Element {
  const chosen = listOf(value);
  return (
    <fieldset class="entry-group entry-checks">
      <legend>{label}</legend>
      {of.choices.map((one) => (
        <CheckField
          label={one}
          checked={chosen.includes(one)}
          onChange={(isOn) => onChange(isOn ? [...chosen, one] : chosen.filter((other) => other !== one))}
        />
      ))}
    </fieldset>
  );
}

function Rows({ of, label, hint, value, onChange, keys, words }: Input & Pick<Form, "keys" | "words">): JSX.Element {
  const prefix = `${of.key}.0.`;
  const columns = keys.filter((one) => one.key.startsWith(prefix) && one.setBy !== "file");
  return (
    <fieldset class="entry-group">
      <legend>{label}</legend>
      <span class="field-hint">{hint}</span>
      <Entries<Entry> of={(value ?? []) as Entry[]} add={t().entries.addRow} blank={{}} onChange={onChange}>
        {(row, _, index) =>
          columns.map((one) => {
            const key = one.key.slice(prefix.length);
            const change = (text: unknown): void => onChange((value as Entry[]).with(index, withValue(row, key, text)));
            return <Single of={one} label={labelOf(key, words)} value={row[key]} onChange={change} />;
          })
        }
      </Entries>
    </fieldset>
  );
}
