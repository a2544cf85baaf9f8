import { isHere } from "./cluster";
import type { Listener } from "./types";

const SCHEMES: Record<string, string> = { tcp: "mqtt", tls: "mqtts", websocket: "ws", "secure-websocket": "wss" };

/** Host and port of an address like `[0:0:0:0:0:0:0:1]:1883`. The host is in its short form, `::1`. */
export function parts(address: string): { host: string; port: string } {
  const colon = address.lastIndexOf(":");
  const host = address.slice(0, colon);
  return {
    host: bare(URL.canParse(`http://${host}`) ? new URL(`http://${host}`).hostname : host),
    port: address.slice(colon + 1),
  };
}

function bare(host: string): string {
  return host.replace(/^\[|\]$/g, "");
}

/** Takes a host, with or without a port. */
export function isLoopback(address: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[[0:]+:1\])(:\d+)?$|^::1$/.test(address);
}

export function isEverywhere(listener: Listener): boolean {
  return ["0.0.0.0", "::"].includes(parts(listener.address).host);
}

/** The host that a device should use. The one in the address bar is known to work, unless it is loopback. */
export function hostOf(listener: Listener): string {
  if (!isEverywhere(listener)) {
    return parts(listener.address).host;
  }
  const page = bare(location.hostname);
  if (isHere(listener) && !isLoopback(page)) {
    return page;
  }
  return listener.hosts?.[0] ?? (isHere(listener) ? page : listener.node);
}

/** The address as clients write it, like `ws://192.168.1.20:8083/mqtt`. */
export function urlOf(listener: Listener, host = hostOf(listener)): string {
  if (listener.transport === "unix") {
    return listener.address;
  }
  const path = listener.path ?? /^[a-z-]+:\/\/[^/]+(\/.*)$/.exec(listener.name)?.[1] ?? "";
  return `${SCHEMES[listener.transport]}://${host.includes(":") ? `[${host}]` : host}:${parts(listener.address).port}${path}`;
}

/** Sorts WebSocket addresses. Those that use TLS as the page does come first. */
export function byFit(a: string, b: string): number {
  const fits = (url: string) => Number(url.startsWith("wss:") === (location.protocol === "https:"));
  return fits(b) - fits(a);
}

/** The WebSocket listeners as this page reaches them, sorted by {@link byFit}. */
export function webSocketUrls(listeners: readonly Listener[]): string[] {
  return listeners
    .filter((one) => one.transport.endsWith("websocket"))
    .map((one) => urlOf(one, bare(location.hostname)))
    .sort(byFit);
}
