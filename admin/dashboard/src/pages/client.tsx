import { Activity, CircleSlash, Eraser, Inbox, Send, ShieldBan, Trash2, Unplug, Waypoints } from "lucide";
import { call } from "../api/call";
import { may } from "../api/session";
import type { Client as ClientOf, Device, InFlightMessage, KeptSession } from "../api/types";
import { useAsked, usePaged } from "../api/use";
import { go, setQuery } from "../route";
import { t } from "../text";
import { bytes, duration, num, rate } from "../text/format";
import {
  Ago,
  Button,
  Card,
  type Column,
  confirm,
  cut,
  Empty,
  Facts,
  List,
  Loading,
  Name,
  Notice,
  Page,
  Problem,
  State,
  Tabs,
  Time,
} from "../ui";
import { Connections, forgetPast, LastConnection, Refusals, Values } from "./client-past";
import { ClientTimeline } from "./client-timeline";
import { DeviceState, isCurrent } from "./device-state";
import { disconnect } from "./disconnect";
import { ReleaseButtons } from "./session-release";
import { SubscriptionList } from "./subscription-list";
import { explainLink } from "./explain-link";
import { QueueMessages } from "./queue-messages";
import { SharedBacklogWarning } from "./shared-backlogs";

const EVERY_MILLIS = 5_000;

export default function Client({ clientId }: Record<string, string>) {
  const words = t().clients;
  const id = clientId!;
  const asked = useAsked((signal) => call("GET /clients/{clientId}", { path: { clientId: id }, signal }), [id], EVERY_MILLIS);
  const gone = asked.failure?.status === 404;
  const client = gone ? undefined : asked.data;
  const persistent = client?.persistent ?? false;
  const session = useAsked(
    async (signal) => (persistent ? keptSession(id, signal) : undefined),
    [id, persistent],
    EVERY_MILLIS,
  );
  const remembered = useAsked((signal) => call("GET /devices/{clientId}", { path: { clientId: id }, signal }), [id], 3_000);
  const forgotten = remembered.failure?.status === 404;
  const past = forgotten ? undefined : remembered.data;
  const failure = [asked.failure, remembered.failure].find((one) => one && one.status !== 404);
  const answered = [asked, remembered].every((one) => one.data ?? one.failure);
  const refresh = () => {
    asked.refresh();
    session.refresh();
    remembered.refresh();
  };
  const owner = session.data?.owner;
  const known = { id, client, past, onChange: refresh };
  return (
    <Page
      title={words.client(cut(id))}
      name={<Name of={id} />}
      about={
        client?.connected ? (
          <State tone="good">
            <span>
              {words.isConnected}, <Ago of={client.connectedAt} />
            </span>
          </State>
        ) : client ? (
          <State>{words.isAway}</State>
        ) : (
          past && <DeviceState of={past} />
        )
      }
      back={{ href: "/clients", text: words.back }}
      actions={<Actions {...known} />}
    >
      {failure && <Problem of={failure} onRetry={refresh} />}
      {gone && forgotten && (
        <Card>
          <Empty icon={CircleSlash} title={words.none}>
            <p>{words.noneText(cut(id))}</p>
            <p>{may("operator") ? words.noneWait : words.noneWaitViewer}</p>
          </Empty>
        </Card>
      )}
      {past?.duplicate && <Notice tone="warn">{t().devices.duplicateText}</Notice>}
      {owner && past?.refusedLogin?.reason === "not-authorized" && isCurrent(past, past.refusedLogin) && (
        <Notice tone="warn">{words.ownedText(cut(owner))}</Notice>
      )}
      {may("operator") && !!client?.inFlightMessages && <Stuck clientId={id} />}
      {answered && (client ?? past) && (
        <div class="grid-2">
          {client?.connected ? <Connection of={client} lastSeen={past?.lastSeen} /> : past?.lastSeen && <LastConnection of={past} />}
          {client && <Session of={client} kept={session.data} onChange={refresh} />}
          {past && <Refusals of={past} />}
        </div>
      )}
      {answered ? <Views {...known} /> : <Loading />}
    </Page>
  );
}

/** `client` is there while it has a session, and `past` while a node remembers it. */
type Known = { id: string; client: ClientOf | undefined; past: Device | undefined; onChange(): void };

function Views({ id, client, past, onChange }: Known) {
  const { clients: words, devices } = t();
  const operator = may("operator");
  const onEntry = () => {
    if (!client) {
      // It comes: what was being watched stays in sight.
      setQuery({ tab: "timeline" });
      onChange();
    }
  };
  const tabs = [
    past && past.state !== "refused" && { key: "values", title: devices.values, view: () => <Values of={past.values} /> },
    client && {
      key: "subscriptions",
      title: titled(words.tabs.subscriptions, client.subscriptions),
      view: () => (
        <Card flush>
          <SubscriptionList clientId={id} onChange={onChange} />
        </Card>
      ),
    },
    operator && client && { key: "queue", title: titled(words.tabs.queue, client.queuedMessages), view: () => <Queue of={client} /> },
    operator &&
      client && { key: "in-flight", title: titled(words.tabs.inFlight, client.inFlightMessages), view: () => <InFlight clientId={id} /> },
    !!past?.connections.length && { key: "connections", title: devices.connections, view: () => <Connections of={past.connections} /> },
    operator && { key: "timeline", title: words.tabs.timeline, view: () => <ClientTimeline clientId={id} onEntry={onEntry} /> },
  ].filter((tab) => !!tab);
  return tabs.length === 0 ? null : <Tabs label={words.views} of={tabs} />;
}

function titled(word: string, count: number) {
  return (
    <>
      {word} <span class="quiet num">{num(count)}</span>
    </>
  );
}

/** The session that outlives the connection, which the list of sessions knows more of. */
async function keptSession(clientId: string, signal: AbortSignal): Promise<KeptSession | undefined> {
  const { items } = await call("GET /sessions", { query: { filter: clientId, limit: 1_000 }, signal });
  return items.find((one) => one.clientId === clientId);
}

function Actions({ id, client, past, onChange }: Known) {
  const words = t().clients;
  if (!may("operator")) {
    return null;
  }
  const encoded = encodeURIComponent(id);
  return (
    <>
      <Button icon={Waypoints} href={explanationOf(id, client, past)}>
        {words.explain}
      </Button>
      <Button icon={Activity} href={`/traces?clientId=${encoded}`}>
        {words.trace}
      </Button>
      <Button icon={ShieldBan} href={`/bans?kind=client&value=${encoded}`}>
        {words.ban}
      </Button>
      {past && (
        <Button icon={Eraser} onClick={async () => (await forgetPast(id)) && (client ? onChange() : go("/clients"))}>
          {t().devices.forget}
        </Button>
      )}
      {client?.connected && (
        <Button kind="danger" icon={Unplug} onClick={async () => (await disconnect([client])) && onChange()}>
          {words.disconnect}
        </Button>
      )}
      {client && (
        <Button kind="danger" icon={Trash2} onClick={async () => (await removeSession(client)) && onChange()}>
          {words.removeSession}
        </Button>
      )}
    </>
  );
}

/** The node knows all about a connected client. It does not keep the user name of a refused login. */
function explanationOf(clientId: string, client: ClientOf | undefined, past: Device | undefined): string {
  const refused = past?.refusedLogin;
  if (client?.connected) {
    return explainLink({ clientId });
  }
  return refused && !(Date.parse(past.lastSeen ?? "") > Date.parse(refused.time))
    ? explainLink({ tab: "connect", clientId, address: refused.address, listener: refused.listener, incomplete: true })
    : explainLink({ clientId, username: past?.username, address: past?.address });
}

function removeSession(client: ClientOf): Promise<boolean> {
  const words = t().clients;
  const { clientId } = client;
  const messages = client.queuedMessages + client.inFlightMessages;
  return confirm({
    title: words.removeTitle,
    text: (
      <div class="stack-s">
        <p>
          {words.removeText(
            words.removeSubscriptions(client.subscriptions, num(client.subscriptions)),
            words.removeQueued(messages, num(messages)),
            cut(clientId),
          )}
        </p>
        <p class="quiet">{client.connected ? words.removeConnected : words.removeAway}</p>
      </div>
    ),
    warning: <SharedBacklogWarning clientId={clientId} />,
    verb: words.removeSession,
    done: words.removed,
    act: () => call("DELETE /clients/{clientId}", { path: { clientId }, query: { session: true } }),
  });
}

function Connection({ of, lastSeen }: { of: ClientOf; lastSeen: Device["lastSeen"] }) {
  const words = t().clients;
  const common = t().common;
  return (
    <Card title={words.connection}>
      <Facts
        of={[
          [words.connectedSince, <Time of={of.connectedAt} />],
          !!lastSeen && [t().devices.lastSeen, <Ago of={lastSeen} />],
          [common.address, <Name of={of.address} />],
          [words.listener, <Name of={of.listener} />],
          [words.protocol, of.protocol ? `MQTT ${of.protocol}` : "–"],
          [
            common.username,
            of.username === null || of.username === undefined ? (
              <span class="quiet">{words.noUser}</span>
            ) : (
              <Name of={of.username} />
            ),
          ],
          [words.keepAlive, of.keepAliveSeconds > 0 ? duration(of.keepAliveSeconds) : words.noKeepAlive],
          [
            words.publishes,
            of.messagesPerSecond === 0
              ? words.nothingLately
              : `${rate(of.messagesPerSecond)}${common.perSecond} (${bytes(Math.ceil(of.bytesPerSecond))}${common.perSecond})`,
          ],
          !!of.node && [words.onNode, <Name of={of.node} />],
        ]}
      />
    </Card>
  );
}

function Session({ of, kept, onChange }: { of: ClientOf; kept: KeptSession | undefined; onChange(): void }) {
  const words = t().clients;
  const common = t().common;
  const expiry = of.sessionExpirySeconds;
  return (
    <Card
      title={words.session}
      actions={may("operator") && kept?.owner && <ReleaseButtons clientId={of.clientId} owner={kept.owner} onChange={onChange} />}
    >
      <Facts
        of={[
          [words.persistent, of.persistent ? common.yes : common.no],
          !!kept && [words.owner, kept.owner ? <Name of={kept.owner} /> : <span class="quiet">{words.noOwner}</span>],
          [
            words.expiry,
            expiry === null || expiry === undefined
              ? common.never
              : expiry === 0 && !of.persistent
                ? words.expiryWith
                : words.expiryAfter(duration(expiry)),
          ],
          !of.connected && !!kept?.endsAt && [words.endsAt, <Ends at={kept.endsAt} />],
          [words.subscriptions, <span class="num">{num(of.subscriptions)}</span>],
          [
            words.queuedMessages,
            <span class="num">
              {kept ? words.queuedBytes(num(of.queuedMessages), bytes(kept.queuedBytes)) : num(of.queuedMessages)}
            </span>,
          ],
          [words.inFlightMessages, <span class="num">{num(of.inFlightMessages)}</span>],
          kept?.will === true && [words.will, words.willSet],
        ]}
      />
    </Card>
  );
}

function Ends({ at }: { at: string }) {
  return (
    <>
      <Ago of={at} />{" "}
      <span class="quiet">
        (<Time of={at} />)
      </span>
    </>
  );
}

function Queue({ of }: { of: ClientOf }) {
  const words = t().clients;
  const { clientId } = of;
  const queue = usePaged(
    (page, signal) => call("GET /clients/{clientId}/queue", { path: { clientId }, query: page, signal }),
    [clientId],
    EVERY_MILLIS,
  );
  // The messages of a clean session wait in memory, where they cannot be listed.
  const isHidden = !of.persistent && of.queuedMessages > 0;
  return (
    <QueueMessages
      queue={queue}
      empty={
        <Empty icon={Inbox} title={isHidden ? words.inMemory(num(of.queuedMessages)) : words.noQueue}>
          <p>{isHidden ? words.inMemoryText : words.noQueueText}</p>
        </Empty>
      }
    />
  );
}

/** Names the oldest message in flight, if the client seems to ignore it. */
function Stuck({ clientId }: { clientId: string }) {
  const oldest = useAsked(
    (signal) => call("GET /clients/{clientId}/in-flight", { path: { clientId }, query: { limit: 1 }, signal }),
    [clientId],
    EVERY_MILLIS,
  ).data?.items[0];
  return oldest?.stuck ? (
    <Notice tone="warn">{t().clients.stuck(cut(oldest.topic ?? "?"), bytes(oldest.payloadBytes))}</Notice>
  ) : null;
}

function InFlight({ clientId }: { clientId: string }) {
  const words = t().clients;
  const common = t().common;
  const inFlight = usePaged(
    (page, signal) => call("GET /clients/{clientId}/in-flight", { path: { clientId }, query: page, signal }),
    [clientId],
    EVERY_MILLIS,
  );
  const columns: Column<InFlightMessage>[] = [
    { key: "packetId", title: words.packetId, width: "104px", end: true, cell: (one) => one.packetId },
    { key: "topic", title: common.topic, cell: (one) => <Name of={one.topic} mono /> },
    { key: "qos", title: common.qos, width: "64px", end: true, cell: (one) => one.qos },
    { key: "size", title: common.size, width: "104px", end: true, wide: true, cell: (one) => bytes(one.payloadBytes) },
    {
      key: "state",
      title: words.waitsFor,
      width: "120px",
      cell: (one) => (one.state === "released" ? "PUBCOMP" : one.qos === 1 ? "PUBACK" : "PUBREC"),
    },
    { key: "place", title: words.place, width: "120px", end: true, wide: true, cell: (one) => num(one.sequence) },
  ];
  return (
    <Card flush>
      <List
        of={inFlight}
        label={words.tabs.inFlight}
        columns={columns}
        rowKey={(one) => one.sequence}
        empty={
          <Empty icon={Send} title={words.noInFlight}>
            <p>{words.noInFlightText}</p>
          </Empty>
        }
      />
    </Card>
  );
}
