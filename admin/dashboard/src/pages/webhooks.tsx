import { Webhook as WebhookIcon } from "lucide";
import { call } from "../api/call";
import { ownNode } from "../api/cluster";
import { may } from "../api/session";
import type { Webhook } from "../api/types";
import { usePaged } from "../api/use";
import { query, setQuery } from "../route";
import { t } from "../text";
import { num } from "../text/format";
import { A, Ago, Badge, Button, Card, cut, Dialog, Empty, Facts, List, Name, Notice, Page, State, Time, visible } from "../ui";
import { DeclaredBadge } from "./declared";
import { type Editor, useEditor } from "./entry/editor";
import { useTest } from "./entry/test";
import { FailureActions } from "./failures";
import { here } from "./here";
import { PausedBacklogs } from "./paused-backlogs";
import { useSetAside } from "./set-aside/lists";
import { RemovedSetAside, SetAsideBadge, SetAsidePanel } from "./set-aside/panel";
import { Snippet } from "./snippet";

const YAML = `webhooks:
  - name: office
    url: https://office.example.com/mqtt
    events: [client.connected, client.disconnected, message.dropped]
    headers:
      - { name: Authorization, value-file: /etc/relais/office-token }
  - name: alarms
    url: https://alarms.example.com/in
    events: [message.published]
    topics: ["plant/+/alarm"]`;

/** In a cluster, each node has its own copy of a webhook. */
function keyOf(one: Webhook): string {
  return ownNode.value === null ? one.name : `${one.name}@${one.node}`;
}

export default function Webhooks() {
  const words = t().system;
  const webhooks = usePaged((page, signal) => call("GET /webhooks", { query: page, signal }), [], 5_000);
  const editor = useEditor("webhooks", webhooks.refresh);
  const setAside = useSetAside("webhook");
  const open = webhooks.items.find((one) => keyOf(one) === query("webhook"));
  return (
    <Page
      title={t().frame.pages.webhooks}
      about={words.webhooksAbout}
      actions={editor.add || (may("operator") && <Button href="/configuration?q=webhooks">{words.webhooksChange}</Button>)}
    >
      <PausedBacklogs kind="webhook" />
      <RemovedSetAside lists={setAside} />
      <Card flush>
        <List
          of={webhooks}
          label={t().frame.pages.webhooks}
          rowKey={keyOf}
          href={(one) => here("webhook", keyOf(one))}
          columns={[
            {
              key: "name",
              title: t().common.name,
              width: "7.5rem",
              cell: (one) => (
                <>
                  <A href={here("webhook", keyOf(one))}>
                    <Name of={one.name} />
                  </A>
                  <DeclaredBadge kind="webhooks" name={one.name} />
                </>
              ),
            },
            {
              key: "state",
              title: t().common.state,
              width: "8.5rem",
              cell: (one) => (
                <span class="wrapped">
                  <HowIs of={one} />
                  <SetAsideBadge lists={setAside} entry={one.name} />
                </span>
              ),
            },
            {
              key: "url",
              title: words.url,
              width: "16rem",
              wide: true,
              cell: (one) => (
                <div class="wrapped">
                  <Name of={one.url} mono />
                  <div class="quiet small">{cut(one.events.join(", "), 60)}</div>
                </div>
              ),
            },
            { key: "queued", title: words.queued, width: "6rem", end: true, wide: true, cell: (one) => num(one.queuedEvents) },
            { key: "sent", title: words.sent, width: "6rem", end: true, cell: (one) => num(one.sentEvents) },
            { key: "dropped", title: words.dropped, width: "6.5rem", end: true, wide: true, cell: (one) => num(dropped(one)) },
            {
              key: "error",
              title: words.lastError,
              wide: true,
              cell: (one) => (
                <span class="wrapped small">
                  <Ago of={one.lastErrorAt} />
                  {one.lastError && <span lang="en">: {cut(one.lastError, 120)}</span>}
                </span>
              ),
            },
          ]}
          empty={
            <Empty icon={WebhookIcon} title={words.noWebhooks}>
              <p>{words.noWebhooksText}</p>
              <Snippet text={YAML} label={words.webhooksYaml} />
            </Empty>
          }
        />
      </Card>
      {webhooks.items.length > 0 && (
        <Card title={words.webhooksMore}>
          <div class="stack">
            <p class="quiet">{words.noWebhooksText}</p>
            <Snippet text={YAML} label={words.webhooksYaml} />
            <p class="quiet">{t().connectors.once}</p>
          </div>
        </Card>
      )}
      {editor.dialog}
      {open && !editor.dialog && (
        <Dialog title={words.webhook} wide onClose={() => setQuery({ webhook: "" })}>
          <div class="stack">
            {open.lastError && (
              <Notice tone={open.problem ? "bad" : undefined}>
                <Time of={open.lastErrorAt} />: <span lang="en">{visible(open.lastError)}</span>
              </Notice>
            )}
            <Facts
              of={[
                [t().common.name, <Name of={open.name} />],
                ownNode.value !== null && [t().common.node, <Name of={open.node} />],
                [words.url, <Name of={open.url} mono />],
                [
                  words.events,
                  <span class="row">
                    {open.events.map((one) => (
                      <Badge key={one}>
                        <Name of={one} />
                      </Badge>
                    ))}
                  </span>,
                ],
                open.topics.length > 0 && [
                  words.topics,
                  <ul>
                    {open.topics.map((one) => (
                      <li key={one}>
                        <Name of={one} mono />
                      </li>
                    ))}
                  </ul>,
                ],
                [words.queued, <span class="num">{num(open.queuedEvents)}</span>],
                [words.sent, <span class="num">{num(open.sentEvents)}</span>],
                [words.retries, <span class="num">{num(open.retries)}</span>],
                [words.droppedQueueFull, <span class="num">{num(open.droppedQueueFull)}</span>],
                [words.droppedFailed, <span class="num">{num(open.droppedFailed)}</span>],
                [words.droppedRefused, <span class="num">{num(open.droppedRefused)}</span>],
              ]}
            />
            <SetAsidePanel lists={setAside} entry={open.name} />
            <Actions of={open} editor={editor} />
          </div>
        </Dialog>
      )}
    </Page>
  );
}

function Actions({ of, editor }: { of: Webhook; editor: Editor }) {
  const which = { path: { name: of.name }, query: { node: of.node } };
  const test = useTest(() => call("POST /webhooks/{name}/test", which));
  return (
    <>
      <div class="row">
        {may("operator") && test.button}
        {editor.buttons(of.name)}
      </div>
      {test.result}
      <FailureActions
        ask={dropped(of) > 0 && ((signal) => call("GET /webhooks/{name}/failures", { ...which, signal }))}
        skip={!!of.problem && of.queuedEvents > 0 && (() => call("POST /webhooks/{name}/skip", which))}
      />
    </>
  );
}

function dropped(of: Webhook): number {
  return of.droppedQueueFull + of.droppedFailed + of.droppedRefused;
}

function HowIs({ of }: { of: Webhook }) {
  const words = t().system;
  return of.problem ? (
    <State tone="bad">{words.webhookFails}</State>
  ) : dropped(of) > 0 ? (
    <State tone="warn">{words.webhookDropped}</State>
  ) : (
    <State tone={of.sentEvents > 0 ? "good" : undefined}>{of.sentEvents > 0 ? words.webhookSends : words.webhookWaits}</State>
  );
}
