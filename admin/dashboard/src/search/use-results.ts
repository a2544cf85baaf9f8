import { useMemo, useRef } from "preact/hooks";
import { Failure } from "../api/call";
import { may } from "../api/session";
import { useAsked } from "../api/use";
import { loadSettings } from "../pages/configuration-load";
import { ROOT } from "../root";
import { t } from "../text";
import type { ManualIndex, ManualSearch } from "./manual-search";
import { rank, type SearchResult } from "./rank";

/** Ranks pages, settings and sections of the manual. The index and the settings are loaded once the user types. */
export function useSearchResults(query: string): { results: SearchResult[]; isIncomplete: boolean } {
  const hasTyped = useRef(false);
  const isNeeded = (hasTyped.current ||= query !== "");
  const manual = useAsked(async (signal) => (isNeeded ? loadManual(signal) : undefined), [isNeeded]);
  const settings = useAsked(
    async (signal) => (isNeeded && may("operator") ? (await loadSettings(signal)).map(({ key }) => key) : undefined),
    [isNeeded],
  );
  const text = t();
  const results = useMemo(
    () => rank(query, { text, may, manual: manual.data, settings: settings.data }),
    [query, text, manual.data, settings.data],
  );
  return { results, isIncomplete: manual.failure !== null || settings.failure !== null };
}

async function loadManual(signal: AbortSignal): Promise<ManualSearch> {
  let response: Response;
  try {
    response = await fetch(`${ROOT}/manual/search.json`, { signal });
    if (response.ok) {
      const { ManualSearch } = await import("./manual-search");
      return new ManualSearch((await response.json()) as ManualIndex);
    }
  } catch (error) {
    throw signal.aborted ? error : new Failure(0, null);
  }
  throw new Failure(response.status, null);
}
