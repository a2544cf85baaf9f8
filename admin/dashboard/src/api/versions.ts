import { useState } from "preact/hooks";
import { t } from "../text";
import { call, Failure } from "./call";
import { isSame } from "./same";

/** A failure that the page has found itself. */
export function conflict(detail: string): Failure {
  return new Failure(409, { type: "about:blank", title: detail, status: 409, detail });
}

export function changedMeanwhile(): Failure {
  return conflict(t().entries.changedMeanwhile);
}

/** For `catch`: makes a missing resource a result, and so a deletion safe to repeat. */
export function nullIfNotFound(error: unknown): null {
  if (error instanceof Failure && error.status === 404) {
    return null;
  }
  throw error;
}

/**
 * Reads a resource again, for the `basedOn` of a save. Fails if it is no longer what the form began with.
 *
 * @param partOf selects what the form edits
 */
export async function unchanged<T extends object>(
  request: Promise<T>,
  opened: unknown,
  partOf: (current: T) => unknown = (current): T => current,
): Promise<T> {
  const current = await request.catch(nullIfNotFound);
  if (!current || !isSame(partOf(current), opened)) {
    throw changedMeanwhile();
  }
  return current;
}

/** Sends a request when a form opens. Its result, or its failure, is for the form's save. */
export function useReadAtOpening<T>(read: () => Promise<T>): Promise<T> {
  const [result] = useState(() => {
    const request = read();
    void Promise.allSettled([request]); // a form that is cancelled never awaits it
    return request;
  });
  return result;
}

/** Fails if a secret below one of these keys of the configuration has changed since the form opened. */
export type SecretsCheck = (...keys: string[]) => Promise<void>;

/** A form sees only the masks of secrets, so it must look for their changes in the revisions. */
export function useSecretsCheck(): SecretsCheck {
  const opened = useReadAtOpening(() => call("GET /configuration/revisions", { query: { limit: 1 } }));
  return async (...keys) => {
    const known = (await opened).items[0]?.number ?? 0;
    const { items } = await call("GET /configuration/revisions");
    const changes = items.filter((revision) => revision.number > known).flatMap((revision) => revision.changes);
    if (
      changes.some((change) => keys.some((key) => change.key.startsWith(`${key}.`)) && change.before === change.after)
    ) {
      throw changedMeanwhile();
    }
  };
}
