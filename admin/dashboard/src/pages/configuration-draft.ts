import { signal } from "@preact/signals";
import { call, Failure } from "../api/call";
import { isSame } from "../api/same";
import { whenAccountLeaves } from "../api/session";
import type { ConfigurationKey } from "../api/types";

/** What is to be set, by key; null takes back what was set. Kept while other pages are looked at. */
export const draft = signal<Readonly<Record<string, unknown>>>({});

/** The settings that the page showed when each key entered the draft. */
const shownBefore = new Map<string, readonly ConfigurationKey[]>();

function valuesOf(settings: readonly ConfigurationKey[], key: string): unknown {
  return settings.filter((one) => `${one.key}.`.startsWith(`${key}.`)).map((one) => [one.key, one.pending ?? one.value]);
}

/** The keys of the draft that somebody else has changed since they were edited. */
export function outdatedKeys(current: readonly ConfigurationKey[]): string[] {
  return Object.keys(draft.value).filter((key) => !isSame(valuesOf(shownBefore.get(key) ?? [], key), valuesOf(current, key)));
}

whenAccountLeaves(() => {
  draft.value = {};
});

/** A value of the draft as the node would write it. */
export function written(value: unknown): string | null {
  return value === null ? null : typeof value === "string" ? value : JSON.stringify(value);
}

/** Tries a key together with the draft. What is wrong with others is told when all is reviewed. */
export async function put(key: string, value: unknown, shown: readonly ConfigurationKey[]): Promise<void> {
  const next = { ...draft.value, [key]: value };
  try {
    await call("PATCH /configuration", { query: { dryRun: true }, body: { changes: next } });
  } catch (error) {
    const fields = error instanceof Failure ? (error.problem?.errors ?? []).map((one) => one.field) : [];
    if (fields.length === 0 || fields.some((field) => field === key || field.startsWith(`${key}.`))) {
      throw error;
    }
  }
  if (!Object.hasOwn(draft.value, key)) {
    shownBefore.set(key, shown);
  }
  draft.value = next;
}

/** Takes a key out of the draft. */
export function without(key: string): void {
  const { [key]: _, ...rest } = draft.value;
  draft.value = rest;
}
