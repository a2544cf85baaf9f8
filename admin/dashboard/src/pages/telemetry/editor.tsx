import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { call, type Failure } from "../../api/call";
import type { RuleDefinition } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { t } from "../../text";
import { num } from "../../text/format";
import { CheckField, cut, Dialog, FormActions, Loading, Notice, Problem, SelectField, TextField, toast } from "../../ui";
import { DeclaredWarning } from "../declared";
import { usePausedBacklogs } from "../paused-backlogs";
import { type AlarmDraft, convertedFields, definitionOf, type Draft, draftOf, rescaledFields, secondsOf } from "./draft";
import { DurationField, Entries, ListField, More, NumberField, type Part } from "./form-parts";
import { ComputedFields, Conditions, PayloadLayout } from "./payload-form";
import { namesIn, Preview, type Sample, usePreview } from "./preview";
import { Republishing } from "./republish-form";
import { allRules, allSinks, destinations, HISTORY, UnknownFields, useRetention, useStoredFields } from "./shared";
import { ConditionFields } from "../home/alarm-form";
import { ChannelChoice } from "../home/channels";
import { unchanged } from "../../api/versions";

export function RuleEditor({
  title,
  name: given,
  definition,
  seen = [],
  questions,
  isNew,
  onSaved,
  onClose,
}: {
  title: string;
  name: string;
  definition: RuleDefinition;
  /** Messages for the preview. */
  seen?: readonly Sample[];
  /** Those of a proposal. An answer changes the definition. */
  questions?: ComponentChildren;
  isNew?: boolean;
  onSaved(name: string): void;
  onClose(): void;
}) {
  const words = t().telemetry;
  const [name, setName] = useState(given);
  const [opened] = useState(definition);
  const [taken, setTaken] = useState<string | null>(null);
  const [draft, setDraft] = useState(() => draftOf(definition));
  const [example, setExample] = useState<Sample>({ topic: "", payload: "", encoding: "text" });
  const filter = draft.filter === opened.filter ? draft.filter : draft.filter.trim();
  const saved = JSON.stringify(opened);
  // A saved name may really end in a space.
  const tidy = (text: string): string => (saved.includes(JSON.stringify(text)) ? text : text.trim());
  const fields = draft.fields.map((one) => ({ ...one, from: tidy(one.from), name: tidy(one.name) }));
  const computed = draft.computed.map((one) => ({ ...one, name: tidy(one.name) }));
  const alarms = draft.alarms.map((one) => ({ ...one, name: tidy(one.name), field: tidy(one.field) }));
  const rule = definitionOf({ ...draft, filter, fields, computed, alarms });
  // Alarms and fields without a name change no row, and are incomplete while somebody types them.
  const preview = usePreview(
    definitionOf({
      ...draft,
      filter,
      retention: "",
      summaryRetention: "",
      alarms: [],
      fields: fields.filter((one) => one.from),
      computed: computed.filter((one) => one.name && one.expression),
    }),
    seen,
    example,
  );
  const saving = useAction(async (body: RuleDefinition) => {
    if (isNew && (await allRules(undefined, { name })).some((one) => one.name === name)) {
      setTaken(name);
      return;
    }
    const path = { name };
    const basedOn = isNew ? null : await unchanged(call("GET /rules/{name}", { path }), opened);
    await call("PUT /rules/{name}", { path, body, basedOn });
    toast(words.ruleSaved(name));
    onClose();
    onSaved(name);
  });
  const change = (next: Partial<Draft>) => setDraft((before) => ({ ...before, ...next }));
  const proposed = useRef(draft);
  useEffect(() => {
    if (questions) {
      const before = new Set(Object.entries(proposed.current).map((one) => JSON.stringify(one)));
      proposed.current = draftOf(definition);
      // What the answer has not changed stays as it was edited.
      change(Object.fromEntries(Object.entries(proposed.current).filter((one) => !before.has(JSON.stringify(one)))));
    }
  }, [definition]);
  const stored = namesIn(preview.messages ?? [], "fields");
  const earlier = useStoredFields(name);
  // Once a field is listed, the preview no longer has the others.
  const [sources, setSources] = useState(stored);
  useEffect(() => {
    if (draft.fields.length === 0 || draft.otherFields) {
      setSources(stored);
    }
  }, [preview.messages]);
  const part = { draft, change, fields: sources };
  const rescaled = isNew || !rule ? [] : rescaledFields(opened, rule).filter((field) => earlier.includes(field));
  const converted = isNew || !rule ? [] : convertedFields(opened, rule).filter((field) => earlier.includes(field));
  const filterError = preview.failure?.at("rule.filter");
  return (
    <Dialog title={title} wide onClose={onClose}>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault();
          void (rule && saving.run(rule));
        }}
      >
        {!isNew && <DeclaredWarning kind="data-rules" name={name} />}
        {draft.database && <p class="quiet">{words.databaseAbout}</p>}
        <div class="telemetry-head">
          <TextField
            label={t().common.name}
            hint={words.nameHint}
            error={taken === name ? words.nameTaken : undefined}
            value={name}
            onInput={(text) => setName(text.trim())}
            disabled={!isNew}
            required
            mono
          />
          {!draft.database && (
            <TextField
              label={t().common.filter}
              hint={words.filterHint}
              error={filterError}
              placeholder="plant/{site}/{machine}"
              value={draft.filter}
              onInput={(filter) => change({ filter })}
              required
              mono
            />
          )}
        </div>
        {!draft.database && (
          <div class="stack-s">
            <h3>{words.preview}</h3>
            {questions}
            {preview.failure ? (
              !filterError && <Problem of={preview.failure} />
            ) : preview.messages ? (
              <Preview messages={preview.messages} />
            ) : (
              <Loading />
            )}
          </div>
        )}
        <div>
          {!draft.database && (
            <>
              <More title={words.tryMessage}>
                <div class="telemetry-head">
                  <TextField
                    label={t().common.topic}
                    value={example.topic}
                    onInput={(topic) => setExample({ ...example, topic })}
                    mono
                  />
                  <TextField
                    label={t().common.payload}
                    value={example.payload}
                    onInput={(payload) => setExample({ ...example, payload })}
                    lines={2}
                    mono
                  />
                </div>
              </More>
              <Republishing {...part} />
            </>
          )}
          <Destinations {...part} />
          {!draft.database && (
            <>
              <PayloadLayout {...part} />
              <Conditions {...part} />
              <Fields {...part} />
              <TimeSource {...part} />
            </>
          )}
          <Alarms {...part} fields={[...new Set([...stored, ...earlier])]} />
        </div>
        {!isNew && <PausedDestinations rule={name} saved={destinations(definition)} chosen={draft.to} />}
        {converted.length > 0 ? (
          <Notice tone="bad">{words.converted(converted.join(", "))}</Notice>
        ) : (
          rescaled.length > 0 && <Notice tone="warn">{words.rescaled(rescaled.join(", "))}</Notice>
        )}
        {saving.failure && <SaveProblem of={saving.failure} draft={draft} />}
        <FormActions
          onCancel={onClose}
          verb={isNew && draft.to.length > 0 ? words.startRecording : t().common.save}
          busy={saving.busy}
          disabled={!rule || converted.length > 0 || (draft.to.length === 0 && !draft.republish.topic)}
        />
      </form>
    </Dialog>
  );
}

/** Names the alarm or field that an error is about, where the node gives its position. */
function SaveProblem({ of, draft }: { of: Failure; draft: Draft }) {
  const errors = of.problem?.errors ?? [];
  const named = errors.flatMap(({ field, message }) => {
    const [, list, index, key] = /^(alarms|fields|computed)\[(\d+)\]\.(.+)$/.exec(field) ?? [];
    const name = list && draft[list as "alarms" | "fields" | "computed"][Number(index)]?.name;
    return name ? `${cut(name)}: ${key} ${message}` : [];
  });
  return named.length > 0 && named.length === errors.length ? <Notice tone="bad">{named.map((one) => <div>{one}</div>)}</Notice> : <Problem of={of} />;
}

function Destinations({ draft: { to, retention, summaryRetention, republish }, change }: Part) {
  const words = t().telemetry;
  const sinks = useAsked(allSinks, []);
  const names = new Set([HISTORY, ...(sinks.data ?? []).map((one) => one.name), ...to]);
  const kept = useRetention(secondsOf(retention));
  return (
    <More title={words.storage} state={[to.join(", "), to.includes(HISTORY) && kept].filter(Boolean).join(" · ")}>
      {sinks.failure && <Problem of={sinks.failure} onRetry={sinks.refresh} />}
      <div class="grid-2">
        <fieldset class="telemetry-group">
          <legend class="field-label">{words.destinations}</legend>
          <div class="series-values">
            {[...names].map((name) => (
              <CheckField
                label={name}
                checked={to.includes(name)}
                onChange={(on) => change({ to: on ? [...to, name] : to.filter((one) => one !== name) })}
              />
            ))}
          </div>
          {to.length === 0 && !republish.topic && <p class="field-error">{words.noDestination}</p>}
        </fieldset>
        <DurationField
          label={words.retention}
          hint={words.retentionHint}
          value={retention}
          onInput={(text) => change({ retention: text })}
        />
        <DurationField
          label={t().payloads.summaries}
          hint={t().payloads.summariesHint}
          value={summaryRetention}
          onInput={(text) => change({ summaryRetention: text })}
        />
      </div>
    </More>
  );
}

/** Explains what happens to the messages of destinations that are not selected. */
function PausedDestinations({ rule, saved, chosen }: { rule: string; saved: string[]; chosen: readonly string[] }) {
  const words = t().telemetry;
  const paused = usePausedBacklogs({ kind: "rule", name: rule }).data ?? [];
  const notes = [
    ...saved.filter((sink) => !chosen.includes(sink)).map(words.destinationRemoved),
    ...paused.flatMap(({ destination, messages }) =>
      destination && !chosen.includes(destination) ? words.destinationPaused(destination, num(messages)) : [],
    ),
  ];
  return notes.length === 0 ? null : (
    <Notice tone="warn">
      {notes.map((note) => (
        <p>{note}</p>
      ))}
    </Notice>
  );
}

function Fields({ draft, change, fields }: Part) {
  const words = t().telemetry;
  const listed = draft.fields.map((one) => one.name || one.from).join(", ");
  const others = draft.otherFields ? ` ${words.andOthers}` : "";
  return (
    <More title={words.fields} state={listed ? listed + others : words.allFields}>
      <p class="quiet small">{words.fieldsHint}</p>
      <Entries
        of={draft.fields}
        add={words.addField}
        blank={{ from: "", name: "", scale: "", offset: "", type: "", map: [], unit: "" }}
        onChange={(next) => change({ fields: next })}
      >
        {(one, set) => (
          <>
            <TextField
              label={words.sourceField}
              list={fields}
              value={one.from}
              onInput={(from) => set({ from })}
              required
            />
            <TextField
              label={words.storeAs}
              placeholder={one.from}
              value={one.name}
              onInput={(name) => set({ name })}
            />
            <NumberField label={words.scale} placeholder="1" value={one.scale} onInput={(scale) => set({ scale })} />
            <NumberField
              label={words.offset}
              placeholder="0"
              value={one.offset}
              onInput={(offset) => set({ offset })}
            />
            <TextField label={t().boards.unit} value={one.unit} onInput={(unit) => set({ unit })} />
            {typeof one.template === "string" && (
              <TextField label={t().home.template} mono lines={2} value={one.template} onInput={(template) => set({ template })} required />
            )}
            <SelectField
              label={words.type}
              value={one.type}
              options={[["", words.automatic], ...Object.entries(t().payloads.types)]}
              onChange={(type) => set({ type })}
            />
            <ListField
              label={t().payloads.map}
              placeholder="ON=1, OFF=0"
              of={one.map}
              onChange={(map) => set({ map })}
            />
          </>
        )}
      </Entries>
      {draft.fields.length > 0 && (
        <CheckField
          label={words.otherFields}
          checked={draft.otherFields}
          onChange={(otherFields) => change({ otherFields })}
        />
      )}
      <SelectField
        label={t().payloads.decimal}
        hint={t().payloads.decimalHint}
        value={draft.decimal}
        options={[["", words.automatic], ...Object.entries(t().payloads.decimals)]}
        onChange={(decimal) => change({ decimal })}
      />
      <ComputedFields draft={draft} change={change} fields={fields} />
    </More>
  );
}

function TimeSource({ draft, change, fields }: Part) {
  const words = t().telemetry;
  return (
    <More title={t().common.time} state={draft.timeField || words.arrival}>
      <div class="grid-2">
        <TextField
          label={words.timeField}
          hint={words.timeHint}
          list={fields}
          value={draft.timeField}
          onInput={(timeField) => change({ timeField })}
        />
        <SelectField
          label={words.timeUnit}
          value={draft.timeUnit}
          disabled={!draft.timeField}
          options={[
            ["", words.automatic],
            ["s", "s"],
            ["ms", "ms"],
            ["us", "µs"],
            ["ns", "ns"],
          ]}
          onChange={(timeUnit) => change({ timeUnit })}
        />
        <TextField
          label={t().payloads.timeZone}
          hint={t().payloads.timeZoneHint}
          list={Intl.supportedValuesOf("timeZone")}
          value={draft.timeZone}
          onInput={(timeZone) => change({ timeZone })}
        />
        <TextField
          label={t().payloads.timeFormat}
          hint={t().payloads.timeFormatHint}
          value={draft.timeFormat}
          onInput={(timeFormat) => change({ timeFormat })}
          mono
        />
      </div>
    </More>
  );
}

function Alarms({ draft: { alarms }, change, fields }: Part) {
  const words = t().telemetry;
  const blank: AlarmDraft = {
    name: `alarm-${alarms.length + 1}`,
    field: "",
    tags: "",
    kind: "above",
    above: "",
    below: "",
    duration: "5m",
    channels: [],
  };
  return (
    <More title={t().frame.pages.alarms} state={alarms.map((one) => one.name).join(", ") || words.noAlarms}>
      <p class="quiet small">{words.alarmsHint}</p>
      <Entries of={alarms} add={words.addAlarm} blank={blank} onChange={(next) => change({ alarms: next })}>
        {({ kind, ...one }, set) => (
          <>
            <TextField label={t().system.alarm} value={one.name} onInput={(name) => set({ name })} required />
            {kind !== "offline" && (
              <TextField
                label={words.field}
                list={fields}
                placeholder={kind === "silence" ? words.allFields : ""}
                value={one.field}
                onInput={(field) => set({ field })}
                required={kind !== "silence"}
              />
            )}
            <ConditionFields of={{ kind, ...one }} set={set} />
            <TextField
              label={words.onlyTags}
              hint={words.tagsHint}
              value={one.tags}
              onInput={(tags) => set({ tags })}
            />
            <ChannelChoice of={one.channels} onChange={(channels) => set({ channels })} />
          </>
        )}
      </Entries>
      <UnknownFields of={alarms} known={fields} />
    </More>
  );
}
