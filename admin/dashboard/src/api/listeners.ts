import { hostOf, isEverywhere } from "./addresses";
import { call } from "./call";
import { isHere } from "./cluster";
import { useAsked } from "./use";

export function useListeners() {
  return useAsked((signal) => call("GET /listeners", { query: { limit: 100 }, signal }), []);
}

/**
 * What `mosquitto_pub` and `mosquitto_sub` need to find this node, to be put behind their names: nothing, or
 * ` -h broker -p 1884`.
 *
 * @returns undefined: not known yet; null: there is no plain TCP listener
 */
export function useMosquitto(): string | null | undefined {
  const listeners = useListeners();
  if (!listeners.data) {
    return undefined;
  }
  const tcp = listeners.data.items.find((one) => isHere(one) && one.transport === "tcp");
  if (!tcp) {
    return null;
  }
  const port = tcp.address.slice(tcp.address.lastIndexOf(":") + 1);
  const more = port === "1883" ? "" : ` -p ${port}`;
  // Through a tunnel, the address of the page is not that of the node.
  const host = isEverywhere(tcp) && !tcp.allowLocalAnonymous ? hostOf(tcp) : location.hostname.replace(/^\[|\]$/g, "");
  const login = tcp.allowAnonymous || tcp.allowLocalAnonymous ? "" : " -u USER -P PASSWORD";
  return (host === "localhost" ? more : ` -h ${host}${more}`) + login;
}
