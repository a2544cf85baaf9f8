import { useState } from "preact/hooks";
import { Footprints } from "lucide";
import { call } from "../api/call";
import { members, ownNode } from "../api/cluster";
import { now } from "../api/live";
import { useAsked } from "../api/use";
import { query, setQuery } from "../route";
import { t } from "../text";
import { bytes, compact, duration, percent, rate } from "../text/format";
import { Button, Card, Loading, Page, Problem, Select } from "../ui";
import { ConfigurationWarnings } from "./configuration-warnings";
import { Chart, ZoomNote } from "../ui/Chart";
import { useMetricHistory, zoomed, zoomTo } from "./metric-history";
import { NodeTable } from "./node-table";
import { KeyFigures, OtherFigures, RECENT_METRICS } from "./overview-figures";
import { HealthCard } from "./overview-health";
import { usePastRates } from "./rates";
import { FirstSteps } from "./start/first-steps";
import { DevicesAtAGlance } from "./home/device-cards";
import { AlarmSummary, useActiveAlarms } from "./home/health";
import "./overview.css";

/** In seconds. */
const RANGES = { m5: 300, h1: 3_600, h6: 21_600, h24: 86_400 } as const;
type Range = keyof typeof RANGES;

/** What the charts are of. */
const CHARTED = [
  "messagesReceived",
  "messagesSent",
  "messagesDropped",
  "messagesRefused",
  "clientsConnected",
  "connectsAccepted",
  "connectsRefused",
  "heapUsedBytes",
  "heapLiveBytes",
  "directBytes",
  "cpuPercent",
] as const;

const FIRST_STEPS_KEY = "relais.first-steps";

export default function Overview() {
  const words = t().overview;
  const figures = now.value;
  const nodes = useAsked((signal) => call("GET /nodes", { query: { limit: 100 }, signal }), [], 5_000);
  const node = nodes.data?.items.find((one) => one.id === figures?.node);
  const cluster = ownNode.value === null ? undefined : nodes.data && members.value;
  const active = useActiveAlarms();
  const past = usePastRates(RECENT_METRICS);
  const [isDismissed, setDismissed] = useState(() => localStorage.getItem(FIRST_STEPS_KEY) !== null);
  const dismiss = (wanted: boolean): void => {
    if (wanted) {
      localStorage.setItem(FIRST_STEPS_KEY, "dismissed");
    } else {
      localStorage.removeItem(FIRST_STEPS_KEY);
    }
    setDismissed(wanted);
    // The button that had the focus disappears.
    document.getElementById("content")?.focus({ preventScroll: true });
    scrollTo(0, 0);
  };
  const about = cluster
    ? `${t().nodes.ready(cluster.filter((one) => one.state === "ready").length, cluster.length)} ${t().nodes.added}`
    : figures && node && words.about(node.id, node.version ?? "–", duration(figures.uptimeSeconds));
  return (
    <Page title={words.title} about={about}>
      <div class="stats">
        <HealthCard alarms={active.alarms} nodes={nodes.data && !nodes.stale ? (cluster ?? []) : undefined} />
        {figures && <KeyFigures of={figures} past={past} />}
      </div>
      {!figures && (nodes.failure ? <Problem of={nodes.failure} onRetry={nodes.refresh} /> : <Loading />)}
      {active.alarms?.length ? <AlarmSummary {...active} /> : null}
      <ConfigurationWarnings />
      {!isDismissed && <FirstSteps onDismiss={() => dismiss(true)} />}
      {figures && <OtherFigures of={figures} past={past} />}
      <DevicesAtAGlance />
      {cluster && (
        <Card flush title={t().nodes.cluster} actions={<Button small href="/nodes">{t().nodes.show}</Button>}>
          <NodeTable nodes={cluster} />
        </Card>
      )}
      <Charts />
      {isDismissed && (
        <div class="row">
          <Button kind="plain" small icon={Footprints} onClick={() => dismiss(false)}>
            {t().start.showFirstSteps}
          </Button>
        </div>
      )}
    </Page>
  );
}

function Charts() {
  const words = t().overview;
  const range = Object.hasOwn(RANGES, query("range")) ? (query("range") as Range) : "m5";
  const history = useMetricHistory(CHARTED, RANGES[range]);
  const { times, line, onZoom } = history;
  const cpu = ownNode.value === null ? words.cpuOf : t().nodes.busiest;
  return (
    <>
      <div class="row">
        <ZoomNote zoom={zoomed()} onReset={() => zoomTo(null)} />
        <div class="row row-end">
          <Select
            label={words.range}
            value={range}
            onChange={(chosen) => setQuery({ range: chosen, zoom: "" })}
            options={(Object.keys(RANGES) as Range[]).map((key) => [key, words.ranges[key]] as const)}
          />
        </div>
      </div>
      {history.failure && <Problem of={history.failure} onRetry={history.refresh} />}
      <div class="grid-2">
        <Card title={words.messages}>
          <Chart
            label={words.messages}
            times={times}
            onZoom={onZoom}
            format={rate}
            lines={[
              line(words.incoming, "messagesReceived"),
              line(words.outgoing, "messagesSent"),
              line(words.dropped, "messagesDropped"),
              line(words.refused, "messagesRefused"),
            ]}
          />
        </Card>
        <Card title={words.connections}>
          <Chart
            label={words.connections}
            times={times}
            onZoom={onZoom}
            format={compact}
            lines={[
              line(words.connected, "clientsConnected"),
              line(words.newConnections, "connectsAccepted"),
              line(words.refusedConnections, "connectsRefused"),
            ]}
          />
        </Card>
        <Card title={words.memory}>
          <Chart
            label={words.memory}
            times={times}
            onZoom={onZoom}
            format={bytes}
            lines={[
              line(words.heapUsed, "heapUsedBytes"),
              line(words.heapLive, "heapLiveBytes"),
              line(words.direct, "directBytes"),
            ]}
          />
        </Card>
        <Card title={words.cpu}>
          <Chart label={words.cpu} times={times} onZoom={onZoom} format={percent} lines={[line(cpu, "cpuPercent")]} />
        </Card>
      </div>
    </>
  );
}
