import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { Monitor, Server, Smartphone, Thermometer, Unplug } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { Badge, Card, Icon, Name, Problem, State } from "../../ui";
import type { Logged, Role, Run } from "./lessons";
import type { Message } from "./packets";

const ICONS = { sensor: Thermometer, phone: Smartphone, display: Monitor };

/** The clients on both sides of the broker, and below them their packets. `children` belong to the sensor. */
export function Stage({ run, receivers, children }: { run: Run; receivers: Role[]; children: ComponentChildren }) {
  const words = t().learn;
  return (
    <>
      <div class="stage">
        <Client run={run} role="sensor">
          {children || <p class="quiet small">{words.sensorAbout}</p>}
        </Client>
        <Broker run={run} roles={["sensor", ...receivers]} />
        <div class="stage-receivers">
          {receivers.map((role) => (
            <Client run={run} role={role}>
              <p class="quiet small">{run[role].inbox.value.length === 0 ? words.nothingReceived : words.received}</p>
              <Messages of={run[role].inbox.value} run={run} />
            </Client>
          ))}
        </div>
      </div>
      <Packets run={run} />
    </>
  );
}

function Client({ run, role, children }: { run: Run; role: Role; children: ComponentChildren }) {
  const words = t().learn;
  const connected = run[role].connected.value;
  return (
    <section class={`card actor actor-${role}${connected ? " is-connected" : ""}`} aria-label={words.roles[role]}>
      <header>
        <h2>
          <Icon of={ICONS[role]} /> {words.roles[role]}
        </h2>
        <State tone={connected ? "good" : undefined}>{connected ? words.connected : words.away}</State>
      </header>
      {children}
    </section>
  );
}

/** Only the API is asked here: this is what the broker knows, not what the page expects. */
async function askBroker(run: Run, signal: AbortSignal) {
  if (run.turn.peek() === 0) {
    return null;
  }
  const query = { filter: run.clientIds };
  const [clients, sessions, retained] = await Promise.all([
    call("GET /clients", { query, signal }),
    call("GET /sessions", { query, signal }),
    call("GET /retained", { query: { filter: `${run.root}#` }, signal }),
  ]);
  const detailed = clients.items.map(async (client) => {
    const { clientId } = client;
    return {
      ...client,
      will: sessions.items.some((one) => one.clientId === clientId && one.will),
      filters:
        client.subscriptions > 0 ? (await call("GET /subscriptions", { query: { clientId }, signal })).items : [],
      queue:
        client.queuedMessages > 0 && may("operator")
          ? (await call("GET /clients/{clientId}/queue", { path: { clientId }, signal })).items
          : [],
    };
  });
  return { clients: await Promise.all(detailed), retained: retained.items };
}

function Broker({ run, roles }: { run: Run; roles: Role[] }) {
  const words = t().learn;
  const view = useAsked((signal) => askBroker(run, signal), []);
  // The last packet of a step may still be on its way, so the second look comes soon.
  const looks = useRef(0);
  useEffect(() => {
    looks.current = 0;
    view.refresh();
  }, [run.done.value]);
  useEffect(() => {
    const timer = view.loading ? undefined : setTimeout(view.refresh, looks.current++ < 2 ? 400 : 4_000);
    return () => clearTimeout(timer);
  }, [view.loading, view.data]);
  const { clients = [], retained = [] } = view.data ?? {};
  return (
    <section class="card actor actor-broker" aria-label={words.broker}>
      <header>
        <h2>
          <Icon of={Server} /> {words.broker}
        </h2>
        <span class="quiet small">{words.knows}</span>
      </header>
      {view.failure && <Problem of={view.failure} />}
      {clients.length === 0 && <p class="quiet small">{words.nobody}</p>}
      {roles.map((role) => {
        const client = clients.find((one) => one.clientId === run[role].clientId);
        return (
          client && (
            <div class="actor-fact" key={role}>
              <p>
                <strong>{words.roles[role]}</strong>{" "}
                <span class="quiet">
                  {client.connected ? words.connected : words.away}
                  {client.persistent && `, ${words.persistent}`}
                </span>
              </p>
              {client.filters.map((one) => (
                <p>
                  {words.subscribed} <Topic of={one.filter} run={run} />
                </p>
              ))}
              {client.will && <Badge tone="warn">{words.willStored}</Badge>}
              {client.queuedMessages > 0 && <Badge tone="warn">{words.queued(client.queuedMessages)}</Badge>}
              <Messages of={client.queue} run={run} />
            </div>
          )
        );
      })}
      {retained.length > 0 && (
        <div class="actor-fact">
          <Badge tone="warn">{words.retained}</Badge>
          <Messages of={retained} run={run} />
        </div>
      )}
    </section>
  );
}

function Topic({ of, run }: { of: string; run: Run }) {
  return <Name of={of.replace(run.root, "")} mono />;
}

function Value({ of }: { of: string }) {
  return <strong class="message-value">{of === "" ? t().learn.empty : <Name of={of} mono />}</strong>;
}

function Messages({ of, run }: { of: readonly Message[]; run: Run }) {
  return of.length === 0 ? null : (
    <ul class="actor-messages">
      {of.map((one) => (
        <li>
          <Topic of={one.topic} run={run} /> <Value of={one.payload} />
        </li>
      ))}
    </ul>
  );
}

function Packets({ run }: { run: Run }) {
  const words = t().learn;
  const log = run.log.value;
  const box = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => {
    box.current?.scrollTo(0, box.current.querySelector<HTMLElement>(".is-new")?.offsetTop ?? 0);
  }, [log]);
  return (
    <Card title={words.packets} actions={<span class="quiet small">{log.length > 0 && words.packetsHint}</span>}>
      {log.length === 0 ? (
        <p class="quiet">{words.noPackets}</p>
      ) : (
        <ol class="wire" ref={box}>
          {log.map((one) => (
            <Arrow key={one.number} of={one} run={run} />
          ))}
        </ol>
      )}
    </Card>
  );
}

function Arrow({ of, run }: { of: Logged; run: Run }) {
  const words = t().learn;
  const left = of.role === "sensor";
  const names = `wire-row ${left ? "is-left" : "is-right"}${of.turn === run.turn.value ? " is-new" : ""}`;
  if (of.way === "cut") {
    return (
      <li class={`${names} wire-cut`}>
        <Icon of={Unplug} /> {words.cut(words.roles[of.role])}
      </li>
    );
  }
  const { packet, bytes, way } = of;
  const refused = (packet.code ?? 0) >= 0x80;
  const message = packet.will ?? packet;
  const meanings: Record<string, string> = words.meanings;
  const ends = [words.roles[of.role], words.broker];
  const flags = [
    message.qos !== undefined && `QoS ${message.qos}`,
    packet.retain && "RETAIN",
    packet.dup && "DUP",
    packet.sessionPresent && words.resumed,
  ];
  return (
    <li class={`${names}${refused || way === "lost" ? " is-lost" : ""}`}>
      <details>
        <summary class={left === (way === "sent") ? "to-right" : "to-left"}>
          <span class="wire-ends">{(way === "sent" ? ends : ends.toReversed()).join(" → ")}</span>
          <strong class="wire-type">{packet.type}</strong>
          {packet.will && <Badge tone="warn">{words.lessons.will.title}</Badge>}
          {message.topic !== undefined ? (
            <Topic of={message.topic} run={run} />
          ) : (
            <span class="quiet">{refused ? words.refused : meanings[packet.type]}</span>
          )}
          {message.payload !== undefined && <Value of={message.payload} />}
          {flags.map((flag) => flag && <span class="wire-ends">{flag}</span>)}
          {way === "lost" && <Badge tone="bad">{words.lost}</Badge>}
        </summary>
        <p class="wire-bytes mono">
          {bytes ? Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ") : words.secret}
        </p>
      </details>
    </li>
  );
}
