import { call } from "../api/call";
import type { ConfigurationKey } from "../api/types";

const PAGE_SIZE = 1_000;

/** Requests all settings of the node. It needs the operator role. */
export async function loadSettings(signal: AbortSignal): Promise<ConfigurationKey[]> {
  const settings: ConfigurationKey[] = [];
  let cursor: string | null | undefined;
  do {
    const page = await call("GET /configuration", { query: { limit: PAGE_SIZE, cursor }, signal });
    settings.push(...page.items);
    cursor = page.next;
  } while (cursor);
  return settings;
}
