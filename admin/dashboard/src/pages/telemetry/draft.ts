import type { RuleDefinition, RuleDefinitionField } from "../../api/types";
import { durationText, millisOf } from "./view";

/** The seconds that the configuration writes as `never`. */
export const NEVER = 0xffff_ffff;

export type FieldDraft = { from: string; name: string; scale: string; offset: string; type: string; map: string[]; unit: string; template?: string | null };

export type RepublishDraft = Record<"topic" | "payload" | "throttle" | "expiry" | "qos" | "retain", string> &
  Record<"split" | "addTime" | "addPublisher" | "onChange", boolean>;

/** The keys of a rule that are optional texts. */
const TEXTS = [
  "format",
  "proto",
  "protoMessage",
  "readings",
  "nameField",
  "valueField",
  "timeZone",
  "timeFormat",
  "decimal",
  "schema",
  "condition",
] as const;
export type TextKey = (typeof TEXTS)[number];

export type AlarmDraft = {
  name: string;
  field: string;
  tags: string;
  kind: "above" | "below" | "outside" | "silence" | "offline";
  above: string;
  below: string;
  hysteresis?: string;
  duration: string;
  repeat?: string;
  channels: string[];
};

export function hasLimits(kind: AlarmDraft["kind"]): boolean {
  return kind !== "silence" && kind !== "offline";
}

/** A rule as it is typed. It also carries the keys that the form has no input for, so that saving keeps them. */
export type Draft = Record<TextKey, string> & {
  filter: string;
  database?: boolean | null;
  to: string[];
  retention: string;
  fields: FieldDraft[];
  otherFields: boolean;
  timeField: string;
  timeUnit: string;
  alarms: AlarmDraft[];
  tags: string[];
  ignore: string[];
  summaryRetention: string;
  computed: { name: string; expression: string }[];
  /** Without a topic, the rule does not republish. */
  republish: RepublishDraft;
};

export function draftOf(rule: RuleDefinition): Draft {
  const text = (value: unknown) => String(value ?? "");
  const time = (seconds: number | null | undefined) =>
    seconds === NEVER ? "never" : seconds ? durationText(seconds * 1_000) : "";
  const to = rule.republish ?? { topic: "" };
  return {
    ...rule,
    ...(Object.fromEntries(TEXTS.map((key) => [key, text(rule[key])])) as Record<TextKey, string>),
    tags: rule.tags ?? [],
    ignore: rule.ignore ?? [],
    summaryRetention: time(rule.summaryRetentionSeconds),
    computed: rule.computed ?? [],
    republish: {
      ...to,
      payload: text(to.payload),
      throttle: time(to.throttleSeconds),
      expiry: time(to.expirySeconds),
      qos: text(to.qos),
      retain: text(to.retain),
      split: !!to.split,
      addTime: !!to.addTime,
      addPublisher: !!to.addPublisher,
      onChange: !!to.onChange,
    },
    to: rule.to ?? ["history"],
    retention: time(rule.retentionSeconds),
    fields: (rule.fields ?? []).map((one) => ({
      ...one,
      name: text(one.name),
      scale: numberText(one.scale),
      offset: numberText(one.offset),
      type: text(one.type),
      map: one.map ?? [],
      unit: text(one.unit),
    })),
    otherFields: rule.otherFields ?? false,
    timeField: text(rule.timeField),
    timeUnit: text(rule.timeUnit),
    alarms: (rule.alarms ?? []).map((one) => ({
      ...one,
      field: text(one.field),
      tags: (one.tags ?? []).join(", "),
      kind: one.offline ? "offline" : one.silenceSeconds ? "silence" : !text(one.below) ? "above" : !text(one.above) ? "below" : "outside",
      above: numberText(one.above),
      below: numberText(one.below),
      hysteresis: numberText(one.hysteresis),
      duration: time(one.silenceSeconds || one.durationSeconds),
      repeat: time(one.repeatSeconds),
      channels: one.channels ?? [],
    })),
  };
}

function language(): string {
  return typeof document === "undefined" ? "en" : document.documentElement.lang;
}

/**
 * Null if the text is empty, NaN if it is not a number. A comma is a decimal separator, except in English. Spanish
 * writes thousands as 15.000, so that form is ambiguous there.
 */
export function numberOf(text: string, lang = language()): number | null {
  const isAmbiguous = lang === "es" && /^[+-]?[1-9]\d{0,2}\.\d{3}$/.test(text.trim());
  const number = Number(lang === "en" ? text : text.replace(",", "."));
  return text.trim() === "" ? null : Number.isFinite(number) && !isAmbiguous ? number : NaN;
}

/** The text that `numberOf` reads as this number. */
export function numberText(number: number | null | undefined, lang = language()): string {
  return String(number ?? "").replace(".", lang === "en" ? "." : ",");
}

type FieldChange = { name: string; isScaled: boolean; from: string; to: string };

function fieldChanges(saved: RuleDefinition, next: RuleDefinition): FieldChange[] {
  const nameOf = (field: RuleDefinitionField): string => field.name ?? field.from;
  return (next.fields ?? []).map((after) => {
    const before = saved.fields?.find((one) => nameOf(one) === nameOf(after));
    const isScaled = (before?.scale ?? 1) !== (after.scale ?? 1) || (before?.offset ?? 0) !== (after.offset ?? 0);
    return { name: nameOf(after), isScaled, from: before?.unit ?? "", to: after.unit ?? "" };
  });
}

const namesOf = (changes: FieldChange[]): string[] => [...new Set(changes.map((one) => one.name))];

/** The fields that `next` converts to another unit. Their stored values would be shown in the wrong one. */
export function convertedFields(saved: RuleDefinition, next: RuleDefinition): string[] {
  return namesOf(fieldChanges(saved, next).filter(({ isScaled, from, to }) => isScaled && to !== "" && from !== to));
}

/** The fields that get another scale or unit. Either alone can be a correction, such as a calibration. */
export function rescaledFields(saved: RuleDefinition, next: RuleDefinition): string[] {
  return namesOf(fieldChanges(saved, next).filter(({ isScaled, from, to }) => isScaled || (from !== "" && to !== "" && from !== to)));
}

/** Null if the text is empty, NaN if it is not a duration. */
export function secondsOf(text: string): number | null {
  return text.trim() === "" ? null : text.trim() === "never" ? NEVER : Math.ceil((millisOf(text) ?? NaN) / 1_000);
}

/** Splits `site: lyon, machine: m1`. A value can contain commas. */
export function tagsOf(text: string): string[] {
  return text.trim() ? text.split(/,(?=[^,:]+:)/).map((tag) => tag.trim().replace(/\s*:\s*/, ":")) : [];
}

/** Whether an active alarm was raised by this condition. Its title adds the tags that the condition leaves open. */
export function isRaisedBy(alarm: Pick<AlarmDraft, "name" | "tags">, title: string, seriesTags: readonly string[]): boolean {
  const required = tagsOf(alarm.tags);
  const keyOf = (tag: string): string => tag.slice(0, tag.indexOf(":"));
  const open = seriesTags.filter((tag) => !required.includes(tag)).toSorted((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1));
  const values = open.map((tag) => tag.slice(keyOf(tag).length + 1)).join(", ");
  return title === (values ? `${alarm.name} (${values})` : alarm.name);
}

/** Null if a number or duration cannot be read: JSON would turn it into the default. The node checks the rest. */
export function definitionOf(draft: Draft): RuleDefinition | null {
  const unlessEmpty = <T>(list: T[]) => (list.length > 0 ? list : null);
  const fields = draft.fields.map(({ unit, ...one }) => ({
    ...one,
    name: one.name || null,
    scale: numberOf(one.scale),
    offset: numberOf(one.offset),
    type: one.type || null,
    map: unlessEmpty(one.map),
    ...(unit && { unit }),
  }));
  const alarms = draft.alarms.map(({ kind, duration, channels, hysteresis, repeat, ...one }) => ({
    ...one,
    field: (kind !== "offline" && one.field) || null,
    name: one.name.trim(),
    tags: unlessEmpty(tagsOf(one.tags)),
    above: kind === "above" || kind === "outside" ? numberOf(one.above) : null,
    below: kind === "below" || kind === "outside" ? numberOf(one.below) : null,
    durationSeconds: kind === "silence" ? null : secondsOf(duration),
    silenceSeconds: kind === "silence" ? secondsOf(duration) : null,
    offline: kind === "offline" || undefined,
    repeatSeconds: secondsOf(repeat ?? "") ?? undefined,
    ...(hasLimits(kind) && hysteresis && { hysteresis: numberOf(hysteresis) }),
    ...(channels.length > 0 && { channels }),
  }));
  const { throttle, expiry, ...to } = draft.republish;
  const republish = {
    ...to,
    payload: to.payload || null,
    throttleSeconds: secondsOf(throttle),
    expirySeconds: secondsOf(expiry),
    qos: numberOf(to.qos),
    retain: to.retain ? to.retain === "true" : null,
  };
  const { retention, summaryRetention, ...others } = draft;
  const rule = {
    ...others,
    ...Object.fromEntries(TEXTS.map((key) => [key, draft[key] || null])),
    tags: unlessEmpty(draft.tags),
    ignore: unlessEmpty(draft.ignore),
    summaryRetentionSeconds: secondsOf(summaryRetention),
    computed: unlessEmpty(draft.computed),
    republish: to.topic ? republish : null,
    retentionSeconds: secondsOf(retention),
    fields: fields.length > 0 ? fields : null,
    otherFields: fields.length > 0 ? draft.otherFields : null,
    timeField: draft.timeField || null,
    timeUnit: (draft.timeField && draft.timeUnit) || null,
    alarms: alarms.length > 0 ? alarms : null,
  };
  return [rule, republish, ...fields, ...alarms].some((part) => Object.values(part).some(Number.isNaN)) ? null : rule;
}
