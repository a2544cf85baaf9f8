import { effect, signal } from "@preact/signals";
import { useState } from "preact/hooks";
import { isLoopback, webSocketUrls } from "../../api/addresses";
import { isHere } from "../../api/cluster";
import { leadsTo, openMqttSocket, relayUrl } from "../../api/mqtt-relay";
import { may, session } from "../../api/session";
import type { Listener } from "../../api/types";
import { t } from "../../text";
import { Button, Notice, TextField } from "../../ui";
import { Snippet } from "../snippet";
import type { Access, Trouble } from "./device";

type Entered = Omit<Access, "sockets">;

/** What the user entered. It is never saved, and the dashboard's own token never reaches MQTT. */
const entered = signal<Entered | null>(null);

/** Whether each address leads to this broker. */
const probes = new Map<string, Promise<boolean>>();

effect(() => {
  if (session.value === null) {
    entered.value = null;
    probes.clear();
  }
});

/**
 * Without a listener that fits, the address is that of a proxy in front of the dashboard. If the address does not lead
 * to this broker, an operator's connections go through the dashboard's port.
 */
export function accessTo(listeners: readonly Listener[]): Access {
  const web = listeners.filter((one) => isHere(one) && one.transport.endsWith("websocket"));
  const usual = webSocketUrls(web.filter(isReachable))[0] ?? `${location.origin.replace("http", "ws")}/mqtt`;
  const { url, username, password } = entered.value ?? { url: usual, username: "", password: "" };
  const direct = (): WebSocket => openMqttSocket(url);
  const sockets = async (): Promise<(() => WebSocket)[]> => {
    if (!may("operator") || web.length === 0) {
      return [direct];
    }
    if (!probes.has(url)) {
      probes.set(url, leadsTo(url, [...new Set(listeners.map((one) => one.node))]));
    }
    const relayed = (): WebSocket => openMqttSocket(relayUrl());
    // A proxy may serve the address without passing the probe on.
    return (await probes.get(url)) ? [direct, relayed] : [relayed, direct];
  };
  return { url, username, password, sockets };
}

function isReachable(listener: Listener): boolean {
  return (
    (location.protocol === "http:" || listener.transport === "secure-websocket") &&
    (isLoopback(location.host) || !isLoopback(listener.address))
  );
}

/** Says why the devices of this page cannot continue, and what to do. `name` begins their topics and client IDs. */
export function Obstacle({
  of,
  name,
  listeners,
  onRetry,
}: {
  of: Trouble;
  name: string;
  listeners: readonly Listener[];
  onRetry(): void;
}) {
  const words = t().start;
  const [access, setAccess] = useState<Entered>(accessTo(listeners));
  const web = listeners.filter((one) => isHere(one) && one.transport.endsWith("websocket"));
  const needsTls = location.protocol === "https:" && !web.some((one) => one.transport === "secure-websocket");
  const cause =
    of.kind !== "unreachable" || web.some(isReachable)
      ? of.kind
      : needsTls
        ? "needsTls"
        : web.length === 0
          ? "noListener"
          : "loopback";
  const field = (key: keyof Entered) => ({
    value: access[key],
    onInput: (value: string) => setAccess({ ...access, [key]: value }),
  });
  const rules = cause === "rule" || cause === "silent";
  return (
    <form
      class="stack"
      onSubmit={(event) => {
        event.preventDefault();
        entered.value = access;
        probes.clear();
        onRetry();
      }}
    >
      <Notice tone="bad">
        <p>{words.obstacles[cause]}</p>
        {of.code !== undefined && (
          <p>{t().websocket.troubleSaid(t().websocket.reasons[of.code] ?? `0x${of.code.toString(16)}`)}</p>
        )}
        {of.kind === "unreachable" && web.length > 0 && (
          <p>{may("operator") ? words.relayFailed : words.relayNeedsOperator}</p>
        )}
        {rules && <p>{words.ruleNeeded(`${name}/#`)}</p>}
      </Notice>
      {cause === "noListener" && (
        <Snippet
          label={t().frame.pages.listeners}
          text={`- { bind: "${isLoopback(location.host) ? "127.0.0.1" : "0.0.0.0"}:8083", transport: websocket }`}
        />
      )}
      {of.kind === "unreachable" && (
        <TextField label={words.url} hint={words.urlHint} mono required {...field("url")} />
      )}
      {(rules || cause === "login") && (
        <div class="grid-2">
          <TextField label={words.username} autocomplete="off" {...field("username")} />
          <TextField label={words.password} type="password" autocomplete="new-password" {...field("password")} />
        </div>
      )}
      <div class="row">
        <Button kind="primary" type="submit">
          {t().common.retry}
        </Button>
        {of.kind === "unreachable" && <Button href="/listeners">{t().frame.pages.listeners}</Button>}
        {cause === "login" && may("operator") && <Button href="/users">{t().frame.pages.users}</Button>}
        {(rules || cause === "login") && may("operator") && (
          <Button href="/authorization">{t().frame.pages.authorization}</Button>
        )}
      </div>
    </form>
  );
}
