import type { CustomDevice, CustomDeviceEntity } from "../../api/types";
import { numberOf, numberText, secondsOf } from "../telemetry/draft";
import { durationText } from "../telemetry/view";

export type Kind = CustomDeviceEntity["kind"];

export const CUSTOM_PREFIX = "custom:";

const TEXTS = [
  "name",
  "topic",
  "template",
  "unit",
  "deviceClass",
  "commandTopic",
  "commandTemplate",
  "payloadOn",
  "payloadOff",
] as const;

/** An entity as it is typed. `id` is empty until the entity is saved. */
export type EntityDraft = Record<(typeof TEXTS)[number] | "id" | "min" | "max" | "options", string> & {
  kind: Kind;
  retain: boolean;
};

export type DeviceDraft = {
  name: string;
  room: string;
  entities: EntityDraft[];
  availability: string;
  online: string;
  offline: string;
  expiry: string;
};

export function isCustom(id: string): boolean {
  return id.startsWith(CUSTOM_PREFIX);
}

export function isControl(kind: Kind): boolean {
  return kind !== "value" && kind !== "binary";
}

export function entityDraftOf(entity: CustomDeviceEntity): EntityDraft {
  return {
    ...(Object.fromEntries(TEXTS.map((key) => [key, entity[key] ?? ""])) as Record<(typeof TEXTS)[number], string>),
    id: entity.id,
    kind: entity.kind,
    min: numberText(entity.min),
    max: numberText(entity.max),
    options: entity.options?.join("\n") ?? "",
    retain: entity.retain ?? false,
  };
}

export function deviceDraftOf({ name, room, entities, availability, expireAfterSeconds }: CustomDevice): DeviceDraft {
  return {
    name,
    room: room ?? "",
    entities: entities.map(entityDraftOf),
    availability: availability?.topic ?? "",
    online: availability?.online ?? "",
    offline: availability?.offline ?? "",
    expiry: expireAfterSeconds ? durationText(expireAfterSeconds * 1_000) : "",
  };
}

/**
 * Returns a key or an ID for a name, which differs from those that are taken. A name in another script gets a hash,
 * because a new value would otherwise take over the history and alarms of a removed value.
 */
export function keyOf(name: string, taken: readonly string[]): string {
  const plain = name.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
  const words = (plain.match(/[a-z\d]+/g)?.join("-") ?? "id").slice(0, 50);
  const hash = plain.split("").reduce((sum, letter) => (Math.imul(sum, 31) + letter.charCodeAt(0)) >>> 0, 0);
  const stem = /[a-z\d]/.test(plain) && !/(?![a-z])\p{L}/u.test(plain) ? words : `${words}-${hash.toString(36)}`;
  let key = stem;
  for (let number = 2; taken.includes(key); number++) {
    key = `${stem}-${number}`;
  }
  return key;
}

function given(text: string, applies = true): string | undefined {
  return applies && text.trim() !== "" ? text.trim() : undefined;
}

/** Leaves out what was typed for another kind. */
function entityOf(draft: EntityDraft, id: string): CustomDeviceEntity {
  const { kind } = draft;
  const isBinary = kind === "binary" || kind === "switch";
  const topic = given(draft.topic, kind !== "button");
  const limit = (text: string): number | undefined => (kind === "number" ? (numberOf(text) ?? undefined) : undefined);
  return {
    id,
    kind,
    name: draft.name.trim(),
    topic,
    template: given(draft.template, topic !== undefined),
    unit: given(draft.unit, kind === "value" || kind === "number"),
    deviceClass: given(draft.deviceClass),
    commandTopic: given(draft.commandTopic, isControl(kind)),
    commandTemplate: given(draft.commandTemplate, isControl(kind)),
    payloadOn: given(draft.payloadOn, isBinary || kind === "button"),
    payloadOff: given(draft.payloadOff, isBinary),
    min: limit(draft.min),
    max: limit(draft.max),
    options: kind === "choice" ? draft.options.split("\n").flatMap((line) => given(line) ?? []) : undefined,
    retain: (isControl(kind) && draft.retain) || undefined,
  };
}

/** Null if a number or a duration is invalid. */
export function customDeviceOf(draft: DeviceDraft): CustomDevice | null {
  const ids = draft.entities.map(({ id }) => id);
  const entities = draft.entities.map((entity) => {
    const id = entity.id || keyOf(entity.name, ids);
    ids.push(id);
    return entityOf(entity, id);
  });
  const seconds = secondsOf(draft.expiry);
  const topic = given(draft.availability);
  return [seconds, ...entities.flatMap(({ min, max }) => [min, max])].some(Number.isNaN)
    ? null
    : {
        name: draft.name.trim(),
        room: given(draft.room),
        entities,
        availability: topic ? { topic, online: given(draft.online), offline: given(draft.offline) } : undefined,
        expireAfterSeconds: seconds ?? undefined,
      };
}
