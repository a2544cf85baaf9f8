import type { RuleDefinition } from "../../api/types";
import { durationText, millisOf } from "./view";

/** The seconds that the configuration writes as `never`. */
export const NEVER = 0xffff_ffff;

export type FieldDraft = { from: string; name: string; scale: string; offset: string };

export type AlarmDraft = {
  name: string;
  field: string;
  tags: string;
  kind: "above" | "below" | "outside" | "silence";
  above: string;
  below: string;
  duration: string;
};

/** A rule as it is typed. */
export type Draft = {
  filter: string;
  to: string[];
  retention: string;
  fields: FieldDraft[];
  otherFields: boolean;
  timeField: string;
  timeUnit: string;
  alarms: AlarmDraft[];
};

export function draftOf(rule: RuleDefinition): Draft {
  const text = (value: string | number | null | undefined) => String(value ?? "");
  const time = (seconds: number | null | undefined) =>
    seconds === NEVER ? "never" : seconds ? durationText(seconds * 1_000) : "";
  return {
    filter: rule.filter,
    to: rule.to ?? ["history"],
    retention: time(rule.retentionSeconds),
    fields: (rule.fields ?? []).map((one) => ({
      from: one.from,
      name: text(one.name),
      scale: text(one.scale),
      offset: text(one.offset),
    })),
    otherFields: rule.otherFields ?? false,
    timeField: text(rule.timeField),
    timeUnit: text(rule.timeUnit),
    alarms: (rule.alarms ?? []).map((one) => ({
      name: one.name,
      field: text(one.field),
      tags: (one.tags ?? []).join(", "),
      kind: one.silenceSeconds ? "silence" : !text(one.below) ? "above" : !text(one.above) ? "below" : "outside",
      above: text(one.above),
      below: text(one.below),
      duration: time(one.silenceSeconds || one.durationSeconds),
    })),
  };
}

/** Null if the text is empty, NaN if it is not a number. */
export function numberOf(text: string): number | null {
  return text.trim() === "" ? null : Number.isFinite(Number(text)) ? Number(text) : NaN;
}

/** Null if the text is empty, NaN if it is not a duration. */
export function secondsOf(text: string): number | null {
  return text.trim() === "" ? null : text.trim() === "never" ? NEVER : Math.ceil((millisOf(text) ?? NaN) / 1_000);
}

/** Null if a number or duration cannot be read: JSON would turn it into the default. The node checks the rest. */
export function definitionOf(draft: Draft): RuleDefinition | null {
  const fields = draft.fields.map((one) => ({
    from: one.from,
    name: one.name || null,
    scale: numberOf(one.scale),
    offset: numberOf(one.offset),
  }));
  const alarms = draft.alarms.map(({ kind, ...one }) => ({
    name: one.name,
    field: one.field || null,
    // A value can contain commas.
    tags: one.tags.trim() ? one.tags.trim().split(/,\s*(?=[^,:]+:)/) : null,
    above: kind === "above" || kind === "outside" ? numberOf(one.above) : null,
    below: kind === "below" || kind === "outside" ? numberOf(one.below) : null,
    durationSeconds: kind === "silence" ? null : secondsOf(one.duration),
    silenceSeconds: kind === "silence" ? secondsOf(one.duration) : null,
  }));
  const rule = {
    filter: draft.filter,
    to: draft.to,
    retentionSeconds: secondsOf(draft.retention),
    fields: fields.length > 0 ? fields : null,
    otherFields: fields.length > 0 ? draft.otherFields : null,
    timeField: draft.timeField || null,
    timeUnit: (draft.timeField && draft.timeUnit) || null,
    alarms: alarms.length > 0 ? alarms : null,
  };
  return [rule, ...fields, ...alarms].some((part) => Object.values(part).some(Number.isNaN)) ? null : rule;
}
