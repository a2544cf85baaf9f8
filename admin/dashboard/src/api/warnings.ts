import { signal } from "@preact/signals";

/** The warnings in the latest responses, by request. */
export const warnings = signal<ReadonlyMap<string, string>>(new Map());

/** Remembers the warning of a response, or forgets the earlier warning of the same request. */
export function noteWarning(request: string, warning: string | null): void {
  if ((warnings.peek().get(request) ?? null) === warning) {
    return;
  }
  const next = new Map(warnings.peek());
  if (warning === null) {
    next.delete(request);
  } else {
    next.set(request, warning);
  }
  warnings.value = next;
}

export function forgetWarnings(): void {
  warnings.value = new Map();
}
