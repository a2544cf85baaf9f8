import { effect, signal } from "@preact/signals";
import { useState } from "preact/hooks";
import { isLoopback, webSocketUrls } from "../../api/addresses";
import { isHere } from "../../api/cluster";
import { may, session } from "../../api/session";
import type { Listener } from "../../api/types";
import { t } from "../../text";
import { Button, Notice, TextField } from "../../ui";
import { Snippet } from "../snippet";
import type { Access, Trouble } from "./device";

/** What the user entered. It is never saved, and the dashboard's own token never reaches MQTT. */
const entered = signal<Access | null>(null);

effect(() => {
  if (session.value === null) {
    entered.value = null;
  }
});

/** Without a listener that fits, the address is that of a proxy in front of the dashboard. */
export function accessTo(listeners: readonly Listener[]): Access {
  const url =
    webSocketUrls(listeners.filter(isHere).filter(isReachable))[0] ?? `${location.origin.replace("http", "ws")}/mqtt`;
  return entered.value ?? { url, username: "", password: "" };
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
  const [access, setAccess] = useState(accessTo(listeners));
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
  const field = (key: keyof Access) => ({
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
        onRetry();
      }}
    >
      <Notice tone="bad">
        <p>{words.obstacles[cause]}</p>
        {of.code !== undefined && (
          <p>{t().websocket.troubleSaid(t().websocket.reasons[of.code] ?? `0x${of.code.toString(16)}`)}</p>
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
