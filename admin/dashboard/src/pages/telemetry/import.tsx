import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { FileUp } from "lucide";
import { call } from "../../api/call";
import type { HistoryImport } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { t } from "../../text";
import { num } from "../../text/format";
import { Button, CheckField, Dialog, Loading, Notice, Problem, SelectField, TextField, Unanswered } from "../../ui";
import { DEFAULT_ENCODING, EncodingField } from "../../ui/EncodingField";
import { FileField } from "../../ui/FileField";
import { submitting } from "../home/submitting";
import { ImportCounts, ImportPreview } from "./import-preview";
import { allRules, destinations, HISTORY } from "./shared";
import { localZone } from "./view";

const PROGRESS_MILLIS = 1_000;

/** `tags` and `texts` are lists with commas. */
const BLANK = {
  encoding: DEFAULT_ENCODING,
  decimal: "",
  timeZone: "",
  timeColumn: "",
  timeFormat: "",
  tags: "",
  texts: "",
  replace: false,
};
type Options = typeof BLANK;

export function ImportButton({ onImported }: { onImported: () => void }): JSX.Element {
  const words = t().imports;
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button icon={FileUp} onClick={() => setOpen(true)}>
        {words.open}
      </Button>
      {isOpen && (
        <Dialog title={words.title} wide onClose={() => setOpen(false)}>
          <RuleChoice onImported={onImported} onClose={() => setOpen(false)} />
        </Dialog>
      )}
    </>
  );
}

type Callbacks = { onImported: () => void; onClose: () => void };

function RuleChoice(callbacks: Callbacks): JSX.Element {
  const words = t().imports;
  const asked = useAsked((signal) => allRules(signal), []);
  const rules = asked.data?.filter((rule) => destinations(rule.definition).includes(HISTORY)).map((rule) => rule.name);
  if (!rules) {
    return <Unanswered of={asked} known={false} />;
  }
  return rules.length > 0 ? (
    <ImportForm rules={rules} {...callbacks} />
  ) : (
    <Notice actions={<Button href="/rules">{t().telemetry.addRule}</Button>}>{words.noRules}</Notice>
  );
}

function upload(
  file: File,
  rule: string,
  options: Options,
  dryRun: boolean,
  signal?: AbortSignal,
): Promise<HistoryImport> {
  const { tags, texts, encoding, decimal, timeZone, timeColumn, timeFormat, replace } = options;
  const listOf = (text: string): string[] => text.split(",").flatMap((name) => name.trim() || []);
  return call("POST /history/import", {
    query: {
      measurement: rule,
      tag: listOf(tags),
      text: listOf(texts),
      encoding,
      decimal,
      timeZone: timeZone.trim(),
      defaultTimeZone: localZone(),
      timeColumn: timeColumn.trim(),
      timeFormat: timeFormat.trim(),
      replace,
      dryRun,
    },
    raw: { type: "application/octet-stream", content: file },
    signal,
  });
}

function ImportForm({ rules, onImported, onClose }: Callbacks & { rules: readonly string[] }): JSX.Element {
  const words = t().imports;
  const { common, payloads, telemetry } = t();
  const [rule, setRule] = useState(rules[0]!);
  const [file, setFile] = useState<File | null>(null);
  // Each preview uploads the file, so typed options wait for a button.
  const [typed, setTyped] = useState(BLANK);
  const [options, setOptions] = useState(BLANK);
  const [result, setResult] = useState<HistoryImport | null>(null);
  const preview = useAsked(async (signal) => file && upload(file, rule, options, true, signal), [file, rule, options]);
  const importing = useAction(async () => {
    setResult(await upload(file!, rule, options, false));
    onImported();
  });
  const choose = (part: Partial<Options>): void => {
    const next = { ...typed, ...part };
    importing.clear();
    setTyped(next);
    setOptions(next);
  };
  const textField = (
    key: Exclude<keyof Options, "replace">,
    label: string,
    hint: string,
    list?: readonly string[],
  ): JSX.Element => (
    <TextField
      label={label}
      hint={hint}
      list={list}
      value={typed[key]}
      onInput={(text) => setTyped({ ...typed, [key]: text })}
    />
  );

  if (result || importing.busy) {
    return (
      <div class="stack">
        {result ? <ImportCounts of={result} isDone /> : <Progress rule={rule} points={preview.data?.points ?? 0} />}
        <div class="form-actions">
          <Button onClick={onClose}>{common.close}</Button>
        </div>
      </div>
    );
  }
  const failure = importing.failure ?? preview.failure;
  const found = preview.data;
  return (
    <form class="form" onSubmit={submitting(async () => choose({}))}>
      <SelectField
        label={words.rule}
        hint={words.ruleHint}
        value={rule}
        options={rules.map((name) => [name, name])}
        onChange={setRule}
      />
      <FileField label={words.file} hint={file?.name ?? words.fileHint} onChange={setFile} />
      {file && (
        <>
          <div class="grid-2">
            {textField("timeZone", payloads.timeZone, words.timeZoneHint, Intl.supportedValuesOf("timeZone"))}
            <EncodingField value={typed.encoding} onChange={(encoding) => choose({ encoding })} />
            {textField("timeColumn", words.timeColumn, words.timeColumnHint)}
            {textField("timeFormat", payloads.timeFormat, payloads.timeFormatHint)}
            {textField("tags", words.tagColumns, words.tagColumnsHint)}
            {textField("texts", words.textColumns, words.textColumnsHint)}
            <SelectField
              label={payloads.decimal}
              value={typed.decimal}
              options={[["", telemetry.automatic], ...Object.entries(payloads.decimals)]}
              onChange={(decimal) => choose({ decimal })}
            />
          </div>
          <CheckField label={words.replace} checked={typed.replace} onChange={(replace) => choose({ replace })} />
          <p class="small quiet">{words.replaceHint}</p>
          {failure && <Problem of={failure} />}
          {found ? <ImportPreview of={found} replaces={typed.replace} /> : !failure && <Loading />}
        </>
      )}
      <div class="form-actions">
        <Button onClick={onClose}>{common.cancel}</Button>
        {file && <Button type="submit">{words.update}</Button>}
        <Button
          kind="primary"
          disabled={!found || found.points === 0 || typed !== options}
          onClick={() => void importing.run()}
        >
          {words.start}
        </Button>
      </div>
    </form>
  );
}

/** Follows the rule's counter of written points, which also counts live messages. */
function Progress({ rule, points }: { rule: string; points: number }): JSX.Element {
  const words = t().imports;
  const written = useAsked((signal) => allRules(signal, { name: rule }), [rule], PROGRESS_MILLIS).data?.[0]?.written;
  const [before, setBefore] = useState(written);
  if (before === undefined && written !== undefined) {
    setBefore(written);
  }
  const done = Math.min(points, (written ?? 0) - (before ?? written ?? 0));
  return (
    <div class="stack-s" role="status">
      {done > 0 ? (
        <progress aria-label={words.title} max={points} value={done} />
      ) : (
        <progress aria-label={words.title} />
      )}
      <p>{done > 0 ? words.progress(num(done), num(points)) : words.checking}</p>
    </div>
  );
}
