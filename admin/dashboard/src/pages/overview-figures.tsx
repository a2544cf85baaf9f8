import type { JSX } from "preact";
import type { Overview as Figures } from "../api/types";
import { t } from "../text";
import { bytes, millis, num, paced, percent } from "../text/format";
import { A } from "../ui";
import { type Measured, steady } from "./rate-means";

export const RECENT_METRICS = [
  "clientsConnected",
  "messagesReceived",
  "messagesSent",
  "messagesDropped",
  "payloadBytesReceived",
  "payloadBytesSent",
] as const;

type Metric = (typeof RECENT_METRICS)[number];
type Props = { of: Figures; past: (name: Metric) => number[] };

function measured({ of, past }: Props, name: Metric): Measured {
  return { now: of.rates[name] ?? 0, past: past(name) };
}

/** The cards for clients and message rate, which stand beside the health card. */
export function KeyFigures(props: Props): JSX.Element {
  const words = t().overview;
  const { of, past } = props;
  const sessions = of.gauges["sessionsKept"] ?? 0;
  const payloadRate = (direction: "Received" | "Sent"): string => {
    const messages = measured(props, `messages${direction}`);
    const size = steady(measured(props, `payloadBytes${direction}`), messages);
    const { perSecond, perMinute } = t().common;
    return words.bytesNote(steady(messages) >= 1 ? bytes(size) + perSecond : bytes(size * 60) + perMinute);
  };
  return (
    <>
      <div class="card key-figure key-figure-clients">
        <Figure
          label={words.clients}
          value={num(of.gauges["clientsConnected"] ?? 0)}
          note={words.clientsNote(sessions, num(sessions))}
          href="/clients"
        />
        <Trend values={past("clientsConnected")} />
      </div>
      <div class="card key-figure key-figure-in">
        <Figure
          label={words.messagesIn}
          {...paced(steady(measured(props, "messagesReceived")))}
          note={payloadRate("Received")}
          href="/topics"
        />
        <Trend values={past("messagesReceived")} />
      </div>
      <div class="card key-figure key-figure-out">
        <Figure
          label={words.messagesOut}
          {...paced(steady(measured(props, "messagesSent")))}
          note={payloadRate("Sent")}
          href="/subscriptions"
        />
        <Trend values={past("messagesSent")} />
      </div>
    </>
  );
}

/** The secondary figures, in one compact card. */
export function OtherFigures(props: Props): JSX.Element {
  const words = t().overview;
  const { of } = props;
  const gauge = (name: string): number => of.gauges[name] ?? 0;
  const counter = (name: string): string => num(of.counters[name] ?? 0);
  return (
    <div class="card other-figures">
      <Figure
        label={words.subscriptions}
        value={num(gauge("subscriptions"))}
        note={words.subscriptionsNote(gauge("subscriptionsKept"), num(gauge("subscriptionsKept")))}
        href="/subscriptions"
      />
      <Figure
        label={words.retained}
        value={num(gauge("messagesRetained"))}
        note={words.retainedNote(gauge("messagesDelayed"), num(gauge("messagesDelayed")))}
        href="/retained"
      />
      <Figure
        label={words.queued}
        value={num(gauge("messagesQueued"))}
        note={words.queuedNote}
        href="/slow-subscribers"
      />
      <Figure
        label={words.dropped}
        {...paced(steady(measured(props, "messagesDropped")))}
        note={words.droppedNote(counter("messagesDropped"))}
        href="/drops"
      />
      <Figure
        label={words.refusedMessages}
        value={counter("messagesRefused")}
        note={words.sinceStartup}
        href="/clients?only=refused"
      />
      <Figure
        label={words.refusedLogins}
        value={counter("connectsRefused")}
        note={words.sinceStartup}
        href="/clients?only=refused"
      />
      <Figure {...latency(of)} href="/nodes" />
    </div>
  );
}

type FigureText = { label: string; value: string; unit?: string | undefined; note?: string | undefined };

/** The most informative latency that the node measures, or its CPU usage if it measures none. */
function latency({ gauges }: Figures): FigureText {
  const words = t().overview;
  const ack = gauges["ackMillisP99"];
  const replication = gauges["replicationMillisP99"];
  const sync = replication ?? gauges["storeSyncMillisP99"];
  if (ack !== undefined) {
    const syncName = replication === undefined ? words.latency : t().nodes.replication;
    const note = sync ? `${syncName}: ${millis(sync)}` : ack ? undefined : t().home.notMeasured;
    return { label: words.ack, value: ack ? millis(ack) : "–", note };
  }
  return sync === undefined
    ? { label: words.cpu, value: percent(gauges["cpuPercent"] ?? 0), note: words.cpuOf }
    : { label: words.latency, value: sync ? millis(sync) : "–", note: words.latencyNote };
}

function Figure({ label, value, unit, note, href }: FigureText & { href: string }): JSX.Element {
  return (
    <A href={href} class="stat">
      <span class="stat-label">{label}</span>
      <span class="stat-value">
        {value}
        {unit && <span class="stat-unit"> {unit}</span>}
      </span>
      {note !== undefined && <span class="stat-note">{note}</span>}
    </A>
  );
}

/** The last minutes of a figure as an area that starts at zero. The charts further down have the exact values. */
function Trend({ values }: { values: readonly number[] }): JSX.Element {
  const highest = Math.max(...values) || 1;
  const points = values.map((value, index) => `${(100 * index) / (values.length - 1)},${94 - (76 * value) / highest}`);
  return (
    <svg class="trend" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      {values.length > 1 && (
        <>
          <polygon points={`0,100 ${points.join(" ")} 100,100`} />
          <polyline points={points.join(" ")} vector-effect="non-scaling-stroke" />
        </>
      )}
    </svg>
  );
}
