import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call } from "../../api/call";
import type { DiscoveredDevice, DiscoveredDeviceEntity, RuleDefinitionCondition, StoredField } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { t } from "../../text";
import { CheckField, Dialog, FormActions, Name, Problem, SelectField, TextField, toast } from "../../ui";
import { DeclaredWarning } from "../declared";
import { type AlarmDraft, definitionOf, draftOf, hasLimits } from "../telemetry/draft";
import { DurationField, NumberField } from "../telemetry/form-parts";
import { ChannelChoice } from "./channels";
import { entityName, statesOf, reading } from "./readings";
import { submitting } from "./submitting";
import { conflict, nullIfNotFound } from "../../api/versions";

/** When an alarm is raised. */
export function ConditionFields({ of: one, set }: { of: AlarmDraft; set: (part: Partial<AlarmDraft>) => void }): JSX.Element {
  const words = t().telemetry;
  const kinds = Object.entries(words.conditions) as [AlarmDraft["kind"], string][];
  const { kind } = one;
  return (
    <>
      <SelectField
        label={words.condition}
        hint={kind === "offline" && words.offlineHint}
        value={kind}
        options={kinds}
        onChange={(next) => set({ kind: next })}
      />
      {(kind === "below" || kind === "outside") && (
        <NumberField label={words.lowerLimit} value={one.below} onInput={(below) => set({ below })} required />
      )}
      {(kind === "above" || kind === "outside") && (
        <NumberField label={words.upperLimit} value={one.above} onInput={(above) => set({ above })} required />
      )}
      {hasLimits(kind) && (
        <NumberField label={words.hysteresis} value={one.hysteresis ?? ""} onInput={(hysteresis) => set({ hysteresis })} />
      )}
      <DurationField
        label={words.lasting}
        value={one.duration}
        onInput={(duration) => set({ duration })}
        required={kind === "silence"}
      />
      <DurationField label={words.repeat} value={one.repeat ?? ""} onInput={(repeat) => set({ repeat })} />
    </>
  );
}

/** The same for any value. `states` has the words for off and on, if it is binary. */
export function AlarmFields({ of, states: [off, on], set }: Parameters<typeof ConditionFields>[0] & { states: string[] }): JSX.Element {
  const words = t().telemetry;
  return off && on ? (
    <>
      <SelectField
        label={words.condition}
        hint={of.kind === "offline" && words.offlineHint}
        value={of.kind}
        options={[["above", on], ["below", off], ["silence", words.conditions.silence], ["offline", words.conditions.offline]]}
        onChange={(kind) => set({ kind, above: "0.5", below: "0.5" })}
      />
      <DurationField label={words.lasting} value={of.duration} onInput={(duration) => set({ duration })} />
      <DurationField label={words.repeat} value={of.repeat ?? ""} onInput={(repeat) => set({ repeat })} />
    </>
  ) : (
    <ConditionFields of={of} set={set} />
  );
}

/** Where a value is stored. It begins the history of its device if there is none. */
export async function storedField(device: DiscoveredDevice, entity: DiscoveredDeviceEntity): Promise<StoredField> {
  const kept = entity.history ? device : await call("POST /discovery/devices/{device}/history", { path: { device: device.id } });
  const found = kept.entities.find((one) => one.id === entity.id)?.history;
  if (!found) {
    throw conflict(t().home.notStored);
  }
  return found;
}

type AlarmValue = Pick<DiscoveredDeviceEntity, "name" | "nameTerms" | "value" | "unit" | "binary" | "deviceClass" | "history">;

/**
 * What a new alarm watches. `owner` names the device or the series, and `stored` starts the history if necessary.
 * With `mayBeNumber`, the value only looks binary, so the user can choose limits instead.
 */
export type AlarmSubject = { owner: string; entity: AlarmValue; mayBeNumber?: boolean; stored: () => Promise<StoredField> };

export function subjectOfEntity(device: DiscoveredDevice, entity: DiscoveredDeviceEntity): AlarmSubject {
  const { recorded } = entity;
  const compared = recorded ? { ...entity, value: recorded.value ?? null, unit: recorded.unit ?? null } : entity;
  return { owner: device.name, entity: compared, stored: () => storedField(device, entity) };
}

function firstDraft({ value: now, binary, deviceClass }: AlarmValue): AlarmDraft {
  const margin = deviceClass === "temperature" ? 6 : Math.max(1, Math.abs(Number(now)) / 4);
  const limit = (side: number): string => (binary ? "0.5" : typeof now === "number" ? String(Math.round(now + side * margin)) : "");
  const isBattery = deviceClass === "battery" && !binary;
  return {
    name: "",
    field: "",
    tags: "",
    kind: typeof now === "string" ? "silence" : isBattery ? "below" : "above",
    above: limit(1),
    below: isBattery ? "15" : limit(-1),
    duration: typeof now === "string" ? "2h" : binary && !/door|window|opening|lock/.test(deviceClass) ? "0s" : "5m",
    channels: [],
  };
}

function proposedName(device: string, entity: AlarmValue, kind: AlarmDraft["kind"]): string {
  const { names } = t().notifications;
  if (!hasLimits(kind)) {
    return `${device} ${names[kind]}`;
  }
  if (entity.binary) {
    const subject = device.toLowerCase().includes(entityName(entity).toLowerCase()) ? "" : ` ${entityName(entity)}`;
    return device + `${subject} ${statesOf(entity)[Number(kind === "above")] ?? ""}`.toLowerCase();
  }
  return entity.deviceClass === "temperature" && kind !== "outside"
    ? `${device} ${kind === "above" ? names.warm : names.cold}`
    : `${device} ${entityName(entity).toLowerCase()} ${names[kind]}`;
}

async function addAlarm({ measurement, field, tags }: StoredField, alarm: RuleDefinitionCondition): Promise<void> {
  const rule = await call("GET /rules/{name}", { path: { name: measurement } }).catch(nullIfNotFound);
  if (!rule || rule.alarms?.some((one) => one.name === alarm.name)) {
    throw conflict(rule ? t().notifications.taken : t().home.notStored);
  }
  const alarms = [...(rule.alarms ?? []), { ...alarm, field: alarm.offline ? null : field, tags }];
  await call("PUT /rules/{name}", { path: { name: measurement }, body: { ...rule, alarms }, basedOn: rule });
}

/** A new alarm, filled in from the current value. */
export function AlarmDialog({ owner, entity: given, mayBeNumber, stored, onClose }: AlarmSubject & { onClose: () => void }): JSX.Element {
  const words = t().notifications;
  const [entity, setEntity] = useState(given);
  const [draft, setDraft] = useState(() => firstDraft(entity));
  const [ownName, setOwnName] = useState<string | null>(null);
  const set = (part: Partial<AlarmDraft>): void =>
    setDraft((before) => ({ ...before, ...(part.kind === "silence" && { duration: "2h" }), ...(part.kind === "offline" && { duration: "5m" }), ...part }));
  useAsked(async (signal) => {
    const items = (await call("GET /channels", { signal })).items.filter((one) => one.type !== "heartbeat");
    set(items.length === 1 ? { channels: items.map((one) => one.name ?? "") } : {});
  }, []);
  const setIsNumber = (isNumber: boolean): void => {
    const next = { ...given, binary: !isNumber };
    setEntity(next);
    setDraft({ ...firstDraft(next), repeat: draft.repeat, channels: draft.channels });
  };
  const name = ownName ?? proposedName(owner, entity, draft.kind);
  const alarm = definitionOf({ ...draftOf({ filter: "" }), alarms: [{ ...draft, name }] })?.alarms?.[0];
  const saving = useAction(async (wanted: RuleDefinitionCondition) => {
    await addAlarm(await stored(), wanted);
    toast(words.alarmSaved);
    onClose();
  });
  return (
    <Dialog title={t().telemetry.addAlarm} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => alarm && saving.run(alarm))}>
        <p>
          <Name of={entityName(entity)} /> · <strong>{reading(entity.value, entity.unit, statesOf(entity))}</strong>
        </p>
        {entity.history && <DeclaredWarning kind="data-rules" name={entity.history.measurement} />}
        {mayBeNumber && <CheckField label={words.isNumber} checked={!entity.binary} onChange={setIsNumber} />}
        <AlarmFields of={draft} states={statesOf(entity)} set={set} />
        <TextField label={words.alarmText} value={name} onInput={setOwnName} required />
        <ChannelChoice of={draft.channels} onChange={(channels) => set({ channels })} />
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions onCancel={onClose} verb={t().common.save} busy={saving.busy} disabled={!alarm} />
      </form>
    </Dialog>
  );
}
