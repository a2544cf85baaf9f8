import { t } from "../text";
import { Failure } from "./call";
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
