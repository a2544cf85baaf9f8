import { call } from "./call";
import type { DeclaredLookup } from "./types";

export type DeclaredKind = DeclaredLookup["kind"];

/** How long a batch collects names, so that the rows of a table share one request. */
const BATCH_MILLIS = 20;

type Batch = { names: Set<string>; declared: Promise<Set<string>> };

const batches = new Map<DeclaredKind, Batch>();

/** Whether `relais ctl apply` manages at least one of these entries. */
export async function isAnyDeclared(kind: DeclaredKind, names: readonly string[]): Promise<boolean> {
  if (names.length === 0) {
    return false;
  }
  const batch = batches.get(kind) ?? startBatch(kind);
  names.forEach((name) => batch.names.add(name));
  const declared = await batch.declared;
  return names.some((name) => declared.has(name));
}

function startBatch(kind: DeclaredKind): Batch {
  const names = new Set<string>();
  const lookUp = async (): Promise<Set<string>> => {
    await new Promise((resolve) => setTimeout(resolve, BATCH_MILLIS));
    batches.delete(kind);
    return new Set(await call("POST /declared/lookup", { body: { kind, names: [...names] } }));
  };
  const batch = { names, declared: lookUp() };
  batches.set(kind, batch);
  return batch;
}
