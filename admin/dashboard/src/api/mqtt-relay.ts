import { address } from "./call";
import { session } from "./session";

const PROBE_MILLIS = 3_000;

/** The WebSocket address at which the dashboard's own port carries MQTT to a listener. It needs the operator role. */
export function relayUrl(): string {
  return location.origin.replace("http", "ws") + address("GET /mqtt");
}

/** Opens a WebSocket for MQTT. Only the relay gets the dashboard's token, which it does not pass on to the listener. */
export function openMqttSocket(url: string): WebSocket {
  const { origin, pathname } = new URL(url);
  const token = origin + pathname === relayUrl() ? session.value?.token : undefined;
  return new WebSocket(url, token ? ["mqtt", `bearer.${token}`] : ["mqtt"]);
}

/**
 * Whether a WebSocket address leads to one of these nodes. Through an SSH tunnel, the address can belong to another
 * broker on the user's own machine, which must not get the user's credentials.
 */
export function leadsTo(url: string, nodes: readonly string[]): Promise<boolean> {
  return new Promise((resolve) => {
    let socket: WebSocket;
    try {
      socket = new WebSocket(
        url,
        nodes.map((node) => `relais-node.${node}`),
      );
    } catch {
      resolve(false); // not a URL, or one that the browser forbids
      return;
    }
    const finish = (): void => {
      clearTimeout(timer);
      resolve(socket.readyState === WebSocket.OPEN && socket.protocol.startsWith("relais-node."));
      socket.onopen = socket.onclose = null;
      socket.close();
    };
    const timer = setTimeout(finish, PROBE_MILLIS);
    socket.onopen = socket.onclose = finish;
  });
}
