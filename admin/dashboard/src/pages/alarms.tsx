import { BellOff, History } from "lucide";
import { call } from "../api/call";
import { ownNode } from "../api/cluster";
import { may } from "../api/session";
import type { Alarm } from "../api/types";
import { usePaged } from "../api/use";
import { at, query, setQuery } from "../route";
import { t } from "../text";
import { bytes, dateTime, duration, millis, pace, percent, value } from "../text/format";
import {
  A,
  Ago,
  Badge,
  Button,
  Card,
  cut,
  Dialog,
  Empty,
  Facts,
  List,
  Name,
  Page,
  State,
  Tabs,
  Time,
  Unanswered,
  visible,
} from "../ui";
import { here } from "./here";
import { AlarmActions, called, hasSeparateSubject, headline } from "./home/alarm-actions";
import { reading } from "./home/readings";
import { Channels } from "./home/channels";
import { SetAlarms } from "./home/set-alarms";
import "./alarms.css";

export default function Alarms() {
  const words = t().system;
  return (
    <Page
      title={t().frame.pages.alarms}
      about={words.alarmsAbout}
      actions={may("operator") && <Button href="/configuration?q=alarms.">{words.thresholds}</Button>}
    >
      <Tabs
        label={t().frame.pages.alarms}
        of={[
          { key: "active", title: words.active, view: () => <Active /> },
          { key: "set", title: t().notifications.setAlarms, view: () => <SetAlarms /> },
          { key: "history", title: words.historyTab, view: () => <Past /> },
          ...(may("administrator") ? [{ key: "channels", title: t().notifications.channels, view: () => <Channels /> }] : []),
        ]}
      />
    </Page>
  );
}

/** A value or threshold in the unit of its alarm. */
function measured({ name, watch }: Alarm, of: number): string {
  switch (name) {
    case "value-out-of-range":
      return reading(of, watch?.unit);
    case "memory-high":
    case "connections-high":
    case "store-nearly-full":
    case "cpu-high":
    case "backlog-high":
    case "history-fills-memory":
      return percent(of);
    case "disk-nearly-full":
      return bytes(of);
    case "sync-slow":
    case "node-stalls":
      return millis(of);
    case "value-missing":
    case "device-offline":
      return duration(of);
    case "certificate-expires":
      return duration(of * 86_400);
    case "connects-refused":
    case "messages-dropped":
      return pace(of);
    default:
      return value(of);
  }
}

/** Some alarms say that something is so; there is nothing to measure. */
function isMeasured(of: Alarm): boolean {
  if (of.name === "disk-nearly-full" && of.subject != null) {
    return false; // the disk of another node
  }
  if (!of.watch && ["value-out-of-range", "value-missing", "device-offline"].includes(of.name)) {
    return false; // it may count series, and its message has the figures
  }
  return ![
    "listener-down",
    "queue-full",
    "configuration-differs",
    "node-gone",
    "no-quorum",
    "node-slow",
    "replica-differs",
    "store-damaged",
    "node-diverged",
    "node-cloned",
    "node-stepped-aside",
    "upgrade-pending",
    "log-lost",
    "directory-failing",
    "plugin-failing",
    "control-characters",
    "sink-failing",
    "backlog-paused",
    "backlog-stalled",
    "backlog-full",
    "bridge-failing",
    "bridge-session-lost",
    "source-failing",
    "webhook-failing",
    "webhook-dropping",
    "permissions-failing",
    "reload-failed",
    "client-without-tenant",
    "denial-misses-tenants",
    "isolated",
    "channel-failing",
    "acme-failing",
    "secrets-missing",
    "secret-key-not-copied",
    "messages-rejected",
    "messages-set-aside",
    "points-rejected",
    "rule-needs-setting",
    "limit-reached",
    "history-damaged",
    "history-incomplete",
    "history-fills-disk",
    "history-deletion-pending",
  ].includes(of.name);
}

function Severity({ of }: { of: Alarm["severity"] }) {
  return <Badge tone={of === "critical" ? "bad" : "warn"}>{t().system.severities[of]}</Badge>;
}

function Client({ id }: { id: string }) {
  return (
    <A href={at("/clients/:clientId", { clientId: id })}>
      <Name of={id} mono />
    </A>
  );
}

function Active() {
  const words = t().system;
  // The API lists the oldest alarms first, so a small page could lack the critical ones.
  const alarms = usePaged((page, signal) => call("GET /alarms", { query: { ...page, limit: 1_000 }, signal }), [], 5_000);
  const criticalFirst = alarms.items.toSorted(
    (first, second) => Number(second.severity === "critical") - Number(first.severity === "critical"),
  );
  return (
    <Card flush>
      <Unanswered of={alarms} known={alarms.known} />
      {alarms.known && alarms.items.length === 0 && (
        <Empty icon={BellOff} title={words.noAlarms}>
          <p>{words.noAlarmsText}</p>
        </Empty>
      )}
      <ul>
        {criticalFirst.map((one) => (
          <li class="alarm" key={one.id}>
            <span class={`dot dot-${one.severity === "critical" ? "bad" : "warn"}`} aria-hidden="true" />
            <div class="alarm-text">
              <div class="row">
                <h2>{headline(one)}</h2>
                <Severity of={one.severity} />
                {hasSeparateSubject(one) && <Name of={one.subject} mono />}
                {one.clientId && <Client id={one.clientId} />}
                {!!one.node && ownNode.value !== null && <Badge>{one.node}</Badge>}
                <span class="quiet small row-end">
                  {words.since} <Ago of={one.raisedAt} />
                </span>
              </div>
              {!one.watch && <p lang="en">{visible(one.message)}</p>}
              {isMeasured(one) && !one.watch?.binary && (
                <p class="quiet small num">{words.against(measured(one, one.value), measured(one, one.threshold))}</p>
              )}
              {one.name.startsWith("queue-") && (
                <p>
                  <A href="/queues">{t().queues.longest}</A>
                </p>
              )}
              {one.name === "backlog-paused" && (
                <p>
                  <A href="/queues">{t().queues.paused}</A>
                </p>
              )}
              {one.name === "messages-set-aside" && (
                <p>
                  {/* The subject is like "sink warehouse". */}
                  <A href={`/${one.subject?.split(" ")[0]}s`}>{t().setAside.title}</A>
                </p>
              )}
              <AlarmActions of={one} onChange={alarms.refresh} />
            </div>
          </li>
        ))}
      </ul>
      {alarms.hasMore && (
        <div class="table-foot">
          <Button small kind="plain" onClick={alarms.more}>
            {t().common.more}
          </Button>
        </div>
      )}
    </Card>
  );
}

function lasted(of: Alarm): string {
  const end = of.clearedAt ? Date.parse(of.clearedAt) : Date.now();
  return duration((end - Date.parse(of.raisedAt)) / 1_000);
}

/** The history has the value that raised an alarm, or the last one if an alarm of a data rule has cleared. */
function pastValue(of: Alarm): string {
  return (of.watch && of.clearedAt ? t().system.lastValue : t().system.firstValue)(measured(of, of.value));
}

function named(of: Alarm): string {
  return of.watch ? cut(of.watch.title, 200) : called(of);
}

function Past() {
  const words = t().system;
  const alarms = usePaged((page, signal) => call("GET /alarms/history", { query: page, signal }), [], 15_000);
  const open = alarms.items.find((one) => one.id === query("alarm"));
  const state = (one: Alarm) =>
    one.clearedAt ? (
      <State tone="good">{words.cleared}</State>
    ) : (
      <State tone={one.severity === "critical" ? "bad" : "warn"}>{words.isActive}</State>
    );
  return (
    <Card flush>
      <List
        of={alarms}
        label={words.historyTab}
        rowKey={(one) => one.id}
        href={(one) => here("alarm", one.id)}
        columns={[
          {
            key: "name",
            title: words.alarm,
            cell: (one) => (
              <span class="wrapped">
                <A href={here("alarm", one.id)}>{named(one)}</A>
                <span class="alarm-details quiet small">
                  {!!one.subject && <span>{visible(one.watch?.series.measurement ?? one.subject)}</span>}
                  <Time of={one.raisedAt} />
                  {one.mutedUntil && <span>{t().notifications.mutedUntil(dateTime(one.mutedUntil))}</span>}
                </span>
              </span>
            ),
          },
          { key: "state", title: t().common.state, width: "8rem", cell: state },
          { key: "severity", title: words.severity, width: "8rem", wide: true, cell: (one) => <Severity of={one.severity} /> },
          { key: "lasted", title: words.lasted, width: "9rem", end: true, wide: true, cell: (one) => lasted(one) },
          {
            key: "value",
            title: words.value,
            width: "13rem",
            end: true,
            wide: true,
            cell: (one) => (isMeasured(one) ? pastValue(one) : <span class="quiet">–</span>),
          },
        ]}
        empty={
          <Empty icon={History} title={words.noHistory}>
            <p>{words.noHistoryText}</p>
          </Empty>
        }
      />
      {open && (
        <Dialog title={named(open)} onClose={() => setQuery({ alarm: "" })}>
          <div class="stack">
            <p lang="en">{visible(open.message)}</p>
            <Facts
              of={[
                [t().common.state, state(open)],
                [words.severity, <Severity of={open.severity} />],
                !!open.node && [t().common.node, <Name of={open.node} />],
                !!open.clientId && [t().common.clientId, <Client id={open.clientId} />],
                !!open.subject && [words.subject, <Name of={open.subject} mono />],
                isMeasured(open) && [words.value, <span class="num">{pastValue(open)}</span>],
                isMeasured(open) && [words.threshold, <span class="num">{measured(open, open.threshold)}</span>],
                [words.raised, <Time of={open.raisedAt} />],
                !!open.clearedAt && [words.clearedAt, <Time of={open.clearedAt} />],
                [words.lasted, <span class="num">{lasted(open)}</span>],
              ]}
            />
            {open.mutedUntil && <AlarmActions of={open} onChange={alarms.refresh} />}
          </div>
        </Dialog>
      )}
    </Card>
  );
}
