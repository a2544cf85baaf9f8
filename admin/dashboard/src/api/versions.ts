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

/** The result of a request, or null if the resource does not exist. */
export async function ifExists<T>(request: Promise<T>): Promise<T | null> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof Failure && error.status === 404) {
      return null;
    }
    throw error;
  }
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
  const current = await ifExists(request);
  if (!current || !isSame(partOf(current), opened)) {
    throw changedMeanwhile();
  }
  return current;
}
