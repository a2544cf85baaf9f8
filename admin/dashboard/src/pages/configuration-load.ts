import { call } from "../api/call";
import type { ConfigurationKey } from "../api/types";
import { all } from "../api/use";

/** Requests all settings of the node. It needs the operator role. */
export async function loadSettings(signal: AbortSignal): Promise<ConfigurationKey[]> {
  return (await all((query) => call("GET /configuration", { query, signal }), Infinity, signal)).items;
}
