import { useState } from "preact/hooks";
import { hostOf, isLoopback, parts, urlOf } from "../../api/addresses";
import { isHere, ownNode } from "../../api/cluster";
import { useListeners } from "../../api/listeners";
import { may } from "../../api/session";
import type { Listener } from "../../api/types";
import { query, setQuery } from "../../route";
import { t } from "../../text";
import { Button, Card, Notice, Page, SelectField, Tabs, TextField, Unanswered } from "../../ui";
import { Snippet } from "../snippet";
import { FirstSteps } from "./first-steps";
import { RECIPES } from "./recipes";

const keyOf = (one: Listener) => `${one.node} ${one.address}`;

/** The lowest is offered first: open to other machines, on this node, and without certificates. */
const rank = (one: Listener) =>
  (isLoopback(one.address) ? 4 : 0) + (isHere(one) ? 0 : 2) + (one.transport === "tls" ? 1 : 0);

/** With TLS, a device must use a name in the certificate. */
function nameOf(listener: Listener): string {
  const host = hostOf(listener);
  const names = listener.certificate?.names ?? [];
  const fits = names.includes(host) || names.includes(host.replace(/^[^.]+/, "*"));
  return fits ? host : (names.find((one) => !/[*:]/.test(one) && !isLoopback(one)) ?? host);
}

export default function Connect() {
  const words = t().start;
  const asked = useListeners();
  const listeners = (asked.data?.items ?? [])
    .filter((one) => one.transport === "tcp" || (one.transport === "tls" && !one.psk))
    .sort((a, b) => rank(a) - rank(b));
  const chosen = listeners.find((one) => keyOf(one) === query("listener")) ?? listeners[0];
  return (
    <Page title={t().frame.pages.connect} about={words.connectText}>
      <Unanswered of={asked} known={asked.data !== undefined} />
      {chosen && <Instructions of={chosen} listeners={listeners} />}
      {asked.data && !chosen && <Notice tone="warn">{words.noTcp}</Notice>}
      <FirstSteps withoutDevice />
    </Page>
  );
}

function Instructions({ of, listeners }: { of: Listener; listeners: Listener[] }) {
  const words = t().start;
  const [typed, setTyped] = useState<string | null>(null);
  const host = typed?.trim() || nameOf(of);
  const target = {
    host,
    port: parts(of.address).port,
    tls: of.transport === "tls",
    login: !(isLoopback(host) ? of.allowLocalAnonymous : of.allowAnonymous),
  };
  const others = of.hosts?.filter((one) => one !== host) ?? [];
  return (
    <Card>
      <div class="stack">
        {isLoopback(of.address) && <Notice tone="warn">{words.loopback}</Notice>}
        <div class="grid-2">
          <SelectField
            label={words.listener}
            value={keyOf(of)}
            onChange={(listener) => {
              setTyped(null);
              setQuery({ listener });
            }}
            options={listeners.map(
              (one) => [keyOf(one), urlOf(one) + (ownNode.value === null ? "" : ` (${one.node})`)] as const,
            )}
          />
          <TextField
            label={words.host}
            hint={`${words.hostHint} ${others.length > 0 ? words.otherHosts(others.join(", ")) : ""}`}
            mono
            value={typed ?? host}
            onInput={setTyped}
          />
        </div>
        {target.login && <Notice>{words.needsUser}</Notice>}
        {target.tls && <Notice>{words.needsCertificate}</Notice>}
        <Tabs
          label={words.kinds}
          of={(Object.keys(RECIPES) as (keyof typeof RECIPES)[]).map((key) => ({
            key,
            title: RECIPES[key].title,
            view: () => (
              <>
                <p>{words.recipes[key]}</p>
                {isLoopback(host) && (key === "esp32" || key === "tasmota") ? (
                  <Notice tone="bad">{words.notForBoards}</Notice>
                ) : (
                  RECIPES[key]
                    .texts(target)
                    .map((text, index) => <Snippet text={text} label={`${RECIPES[key].title} ${index + 1}`} />)
                )}
              </>
            ),
          }))}
        />
        <div class="row">
          {target.login && may("operator") && <Button href="/users">{words.addUser}</Button>}
          <Button href="/clients">{words.seeClients}</Button>
          <Button href="/topics">{words.seeTopics}</Button>
        </div>
      </div>
    </Card>
  );
}
