import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { BellPlus, Pencil, Trash2 } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { RuleDefinitionCondition, TelemetryRule } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { at } from "../../route";
import { t } from "../../text";
import { duration } from "../../text/format";
import { A, Button, confirm, cut, Dialog, Empty, FormActions, Problem, TextField, Unanswered } from "../../ui";
import { DeclaredWarning } from "../declared";
import { type AlarmDraft, definitionOf, draftOf, hasLimits, isRaisedBy, secondsOf } from "../telemetry/draft";
import { allRules } from "../telemetry/shared";
import { NewAlarm } from "./add-alarm";
import { AlarmFields } from "./alarm-form";
import { ChannelChoice } from "./channels";
import { reading } from "./readings";
import { cardClass, Flags } from "./status";
import { submitting } from "./submitting";
import { isSame } from "../../api/same";
import { changedMeanwhile, conflict, nullIfNotFound } from "../../api/versions";
import "./home.css";

/** `states` has the words for off and on, if its field is binary. */
type SetAlarm = { rule: string; draft: AlarmDraft; unit: string; states: string[] };

function alarmsOf(rule: TelemetryRule): SetAlarm[] {
  const { alarms, fields } = draftOf(rule.definition);
  const { off, on } = t().values.states;
  return alarms.map((draft) => {
    const field = fields.find((one) => one.name === draft.field);
    const isBinary = field?.map.length === 2 && ["", "0.5"].includes(draft.above + draft.below);
    return { rule: rule.name, draft, unit: field?.unit ?? "", states: isBinary ? [off, on] : [] };
  });
}

/** Reads the rule again, so that it keeps what has changed since the list was read. */
async function replace({ rule: name, draft }: SetAlarm, by: RuleDefinitionCondition[]): Promise<void> {
  const rule = await call("GET /rules/{name}", { path: { name } }).catch(nullIfNotFound);
  if (!rule?.alarms?.some((one) => one.name === draft.name)) {
    throw conflict(t().notifications.alarmGone);
  }
  if (!draftOf(rule).alarms.some((one) => isSame(one, draft))) {
    throw changedMeanwhile();
  }
  await call("PUT /rules/{name}", { path: { name }, basedOn: rule, body: { ...rule, alarms: rule.alarms.flatMap((one) => (one.name === draft.name ? by : one)) } });
}

function sentence({ draft, unit, states }: SetAlarm): string {
  const limits = [draft.below, draft.above].filter(Boolean).map((one) => reading(Number(one), unit));
  const state = hasLimits(draft.kind) ? states[Number(draft.kind === "above")] : null;
  const seconds = secondsOf(draft.duration);
  const repeat = secondsOf(draft.repeat ?? "");
  const reminder = repeat ? ` · ${t().telemetry.repeated(duration(repeat))}` : "";
  return (state ?? `${t().telemetry.conditions[draft.kind]} ${limits.join(" … ")}`) + (seconds ? ` · ${duration(seconds)}` : "") + reminder;
}

/** The alarms that people have set, in all data rules. */
export function SetAlarms(): JSX.Element {
  const words = t().notifications;
  const rules = useAsked((signal) => allRules(signal), []);
  const active = useAsked((signal) => call("GET /alarms", { query: { limit: 1_000 }, signal }), [], 5_000);
  const [open, setOpen] = useState<SetAlarm | null>(null);
  const [isAdding, setAdding] = useState(false);
  const isActive = ({ rule, draft }: SetAlarm): boolean =>
    !!active.data?.items.some(({ watch }) => watch?.series.measurement === rule && isRaisedBy(draft, watch.title, watch.series.tags ?? []));
  const all = rules.data?.flatMap(alarmsOf).toSorted((one, other) => Number(isActive(other)) - Number(isActive(one)));
  const close = (): void => {
    setOpen(null);
    setAdding(false);
    rules.refresh();
  };
  const card = (one: SetAlarm): JSX.Element => {
    const { name, field, channels } = one.draft;
    const condition = { status: active.data && !active.failure ? "ok" : "unknown", alarms: isActive(one) ? [t().system.isActive] : [] } as const;
    const title = t().telemetry.removeOne(cut(name));
    const warning = <DeclaredWarning kind="data-rules" name={one.rule} />;
    const remove = (): Promise<boolean> => confirm({ title, text: sentence(one), warning, verb: t().common.remove, act: () => replace(one, []) });
    return (
      <li class={cardClass(condition)} key={`${one.rule}/${name}`}>
        <h2 class="home-title">{cut(name)}</h2>
        <Flags of={condition} />
        <p>{sentence(one)}</p>
        <A href={at("/rules/:name", { name: one.rule })} class="small">
          {cut([one.rule, field].filter(Boolean).join(" · "))}
        </A>
        <p class="quiet small">{channels.length > 0 ? `${words.tell}: ${cut(channels.join(", "))}` : words.noChannel}</p>
        {may("administrator") && (
          <div class="row home-foot">
            <Button small icon={Pencil} onClick={() => setOpen(one)}>
              {t().common.edit}
            </Button>
            <Button small icon={Trash2} label={title} onClick={() => void remove().then(close)} />
          </div>
        )}
      </li>
    );
  };
  return (
    <>
      <Unanswered of={rules} known={!!all} />
      {may("administrator") && (
        <div class="row">
          <Button icon={BellPlus} onClick={() => setAdding(true)}>
            {t().telemetry.addAlarm}
          </Button>
        </div>
      )}
      {all?.length === 0 && <Empty icon={BellPlus} title={words.noneSet} />}
      <ul class="home-cards">{all?.map(card)}</ul>
      {isAdding && <NewAlarm onClose={close} />}
      {open && <Editing of={open} onClose={close} />}
    </>
  );
}

function Editing({ of, onClose }: { of: SetAlarm; onClose: () => void }): JSX.Element {
  const [draft, setDraft] = useState(of.draft);
  const set = (part: Partial<AlarmDraft>): void => setDraft((before) => ({ ...before, ...part }));
  const alarms = definitionOf({ ...draftOf({ filter: "" }), alarms: [draft] })?.alarms;
  const saving = useAction(async (by: RuleDefinitionCondition[]) => {
    await replace(of, by);
    onClose();
  });
  return (
    <Dialog title={cut(of.draft.name)} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => alarms && saving.run(alarms))}>
        <DeclaredWarning kind="data-rules" name={of.rule} />
        <AlarmFields of={draft} states={of.states} set={set} />
        <TextField label={t().notifications.alarmText} value={draft.name} onInput={(name) => set({ name })} required />
        <ChannelChoice of={draft.channels} onChange={(channels) => set({ channels })} />
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions onCancel={onClose} verb={t().common.save} busy={saving.busy} disabled={!alarms} />
      </form>
    </Dialog>
  );
}
