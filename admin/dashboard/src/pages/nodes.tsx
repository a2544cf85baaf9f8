import { call } from "../api/call";
import { ownNode } from "../api/cluster";
import type { Node } from "../api/types";
import { useAsked } from "../api/use";
import { t } from "../text";
import { duration, rate } from "../text/format";
import { Badge, Card, Command, Facts, Name, Page, Problem, Unanswered } from "../ui";
import { Chart, ZoomNote } from "../ui/Chart";
import { useMetricHistory, zoomed, zoomTo } from "./metric-history";
import { NodeTable } from "./node-table";

export default function Nodes() {
  const words = t().nodes;
  const nodes = useAsked((signal) => call("GET /nodes", { signal }), [], 3_000);
  const all = nodes.data?.items ?? [];
  const cluster = ownNode.value !== null;
  const ready = all.filter((one) => one.state === "ready").length;
  return (
    <Page title={t().frame.pages.nodes} about={nodes.data && (cluster ? words.ready(ready, all.length) : words.single)}>
      <Card flush>
        <Unanswered of={nodes} known={nodes.data !== undefined} />
        {nodes.data && <NodeTable nodes={all} />}
      </Card>
      <ZoomNote zoom={zoomed()} onReset={() => zoomTo(null)} />
      <div class="grid-2">
        {all.map((one) => (
          <One key={one.id} of={one} />
        ))}
        {nodes.data && (cluster ? <Meanings /> : <TryCluster />)}
      </div>
    </Page>
  );
}

function One({ of }: { of: Node }) {
  const words = t().nodes;
  return (
    <Card title={<Name of={of.id} />} actions={of.id === ownNode.value && <Badge>{words.own}</Badge>}>
      <div class="stack">
        <Facts
          of={[
            [t().common.address, <Name of={of.address} mono />],
            !!of.version && [words.version, of.version],
            !!of.version && [words.uptime, duration(of.uptimeSeconds)],
          ]}
        />
        {of.version && <Messages node={of.id} />}
        {of.state === "gone" && <p class="quiet">{words.gone}</p>}
      </div>
    </Card>
  );
}

function Messages({ node }: { node: string }) {
  const words = t().overview;
  const history = useMetricHistory(["messagesReceived", "messagesSent"], 900, node);
  if (history.failure) {
    return <Problem of={history.failure} onRetry={history.refresh} />;
  }
  return (
    <div class="stack-s">
      <h3>{words.messages}</h3>
      <Chart
        label={`${words.messages}, ${node}`}
        times={history.times}
        onZoom={history.onZoom}
        format={rate}
        lines={[history.line(words.messagesIn, "messagesReceived"), history.line(words.messagesOut, "messagesSent")]}
      />
    </div>
  );
}

function Meanings() {
  const words = t().nodes;
  return (
    <Card title={words.meanings}>
      <Facts
        of={[
          [words.role, words.roleMeans],
          [words.lag, words.lagMeans],
          [words.replication, words.replicationMeans],
          [words.leaderChanges, words.leaderChangesMeans],
        ]}
      />
    </Card>
  );
}

function TryCluster() {
  const words = t().nodes;
  return (
    <Card title={words.tryTitle}>
      <div class="stack">
        <p class="quiet">{words.tryText}</p>
        <Command line="./relais cluster try" />
      </div>
    </Card>
  );
}
