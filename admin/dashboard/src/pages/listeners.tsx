import { Network } from "lucide";
import { hostOf, isEverywhere, isLoopback, parts, urlOf } from "../api/addresses";
import { call } from "../api/call";
import { ownNode } from "../api/cluster";
import { may } from "../api/session";
import type { Listener } from "../api/types";
import { usePaged } from "../api/use";
import { t } from "../text";
import { dateTime, num } from "../text/format";
import {
  Badge,
  Button,
  Card,
  Command,
  CopyButton,
  Empty,
  Facts,
  Loading,
  Name,
  Notice,
  Page,
  Problem,
  State,
} from "../ui";
import { DeclaredBadge } from "./declared";
import { type Editor, useEditor } from "./entry/editor";
import { Snippet } from "./snippet";

const YAML = `listeners:
  - bind: 127.0.0.1:1883
  - bind: 0.0.0.0:8883
    transport: tls
    tls: { certificate: server.crt, key: server.key }
  - bind: 0.0.0.0:8084
    transport: secure-websocket
    tls: { certificate: server.crt, key: server.key }`;

export default function Listeners() {
  const words = t().system;
  const listeners = usePaged((page, signal) => call("GET /listeners", { query: page, signal }), [], 5_000);
  const editor = useEditor("listeners", listeners.refresh);
  return (
    <Page
      title={t().frame.pages.listeners}
      about={words.listenersAbout}
      actions={editor.add || (may("operator") && <Button href="/configuration?q=listeners">{words.listenersChange}</Button>)}
    >
      {listeners.failure && <Problem of={listeners.failure} onRetry={listeners.refresh} />}
      {!listeners.known && !listeners.failure && <Loading />}
      {listeners.known && listeners.items.length === 0 && (
        <Card>
          <Empty icon={Network} title={words.noListeners} />
        </Card>
      )}
      {listeners.items.length > 0 && listeners.items.every((one) => isLoopback(one.address)) && (
        <Notice>{t().start.loopback}</Notice>
      )}
      <div class="grid-2">
        {listeners.items.map((one) => (
          <One key={`${one.node} ${one.address}`} of={one} editor={editor} />
        ))}
      </div>
      {listeners.hasMore && (
        <div class="row">
          <Button onClick={listeners.more}>{t().common.more}</Button>
        </div>
      )}
      <Card title={words.listenersMore}>
        <div class="stack">
          <p class="quiet">{words.listenersMoreText}</p>
          <Snippet text={YAML} label={words.listenersMore} />
        </div>
      </Card>
      {editor.dialog}
    </Page>
  );
}

function One({ of, editor }: { of: Listener; editor: Editor }) {
  const words = t().system;
  const start = t().start;
  const transports: Record<string, string> = words.transports;
  const unix = of.transport === "unix";
  const local = unix || isLoopback(of.address);
  const { certificate } = of;
  const url = urlOf(of);
  return (
    <Card
      title={<Name of={url} mono />}
      actions={
        <>
          <Badge>{transports[of.transport] ?? of.transport}</Badge>
          <DeclaredBadge kind="listeners" />
          <CopyButton text={url} />
          {editor.buttons(of.name)}
        </>
      }
    >
      <div class="stack">
        <Facts
          of={[
            ownNode.value !== null && [t().common.node, <Name of={of.node} />],
            [start.reach, local ? start.reachLocal : isEverywhere(of) ? start.reachAll : start.reachOne],
            [words.bind, <Name of={of.bind} mono />],
            !!certificate && [start.certificateFor, <Name of={certificate.names.join(", ") || certificate.subject} />],
            !!certificate && [start.certificateIssuer, <Name of={certificate.issuer} />],
            !!certificate && [
              start.certificateEnd,
              <State tone={Date.parse(certificate.expiresAt) < Date.now() ? "bad" : "good"}>
                {dateTime(certificate.expiresAt)}
              </State>,
            ],
            [words.connections, <span class="num">{num(of.connections)}</span>],
            !!of.psk && [words.psk, of.psk === "with-login" ? words.pskWithLogin : words.pskAsUsername],
            of.psk !== "identity-as-username" && [
              words.anonymous,
              <State tone={of.allowAnonymous && !local ? "warn" : "good"}>
                {of.allowAnonymous ? words.anonymousYes : of.allowLocalAnonymous ? start.reachLocal : words.anonymousNo}
              </State>,
            ],
          ]}
        />
        {unix ? (
          <Command
            line={`mosquitto_sub --unix ${url}${of.allowAnonymous ? "" : " -u USER -P PASSWORD"} -v -t "home/#"`}
          />
        ) : of.psk ? (
          <Command
            line={`mosquitto_sub -h ${hostOf(of)} -p ${parts(of.address).port} --psk-identity NAME --psk KEY -v -t "home/#"`}
          />
        ) : (
          <div class="row">
            {of.transport.endsWith("websocket") ? (
              <Button href="/websocket">{words.openWebSocket}</Button>
            ) : (
              <Button href={`/connect?listener=${encodeURIComponent(`${of.node} ${of.address}`)}`}>
                {t().frame.pages.connect}
              </Button>
            )}
          </div>
        )}
      </div>
    </Card>
  );
}
