import type { ComponentChildren, JSX } from "preact";
import { ownNode } from "../api/cluster";
import type { Node } from "../api/types";
import { t } from "../text";
import { millis, num, pace, percent } from "../text/format";
import { Badge, type Column, Name, State, Table, type Tone } from "../ui";
import { steady } from "./rate-means";
import { usePastRates } from "./rates";

const TONES: Record<string, Tone> = {
  ready: "good",
  starting: "warn",
  draining: "warn",
  "no-quorum": "bad",
  gone: "bad",
};

const HISTORY_TONES: Record<string, Tone> = {
  complete: "good",
  checking: "warn",
  copying: "warn",
  stalled: "bad",
  partial: "bad",
  damaged: "bad",
};

/** A row for each node: its state, its load, and in a cluster how well it keeps up. */
export function NodeTable({ nodes }: { nodes: readonly Node[] }) {
  const words = t().nodes;
  const columns: Column<Node>[] = [
    { key: "id", title: t().common.node, cell: (one) => <Name of={one.id} /> },
    {
      key: "state",
      title: t().common.state,
      width: "8.5rem",
      cell: (one) => <NodeState of={one} />,
    },
    {
      key: "role",
      title: words.role,
      width: "9rem",
      cell: (one) => <Badge tone={one.role === "leader" ? "accent" : undefined}>{words.roles[one.role] ?? one.role}</Badge>,
    },
    { ...figure(words.clients, num, (one) => (one.version ? one.connections : null)), width: "5.5rem" },
    figure(words.received, (now, one) => <Rate node={one.id} name="messagesReceived" now={now} />, (one) => one.messagesReceivedPerSecond),
    figure(words.sent, (now, one) => <Rate node={one.id} name="messagesSent" now={now} />, (one) => one.messagesSentPerSecond),
    figure(t().overview.cpu, percent, (one) => one.cpuPercent),
  ];
  if (ownNode.value !== null) {
    columns.push(
      { ...figure(words.lag, num, (one) => one.lag), width: "5.25rem" },
      // 0 means that the node had nothing to replicate.
      figure(words.replication, millis, (one) => one.replicationMillisP99 || null),
    );
  }
  return (
    <>
      <Table label={t().frame.pages.nodes} columns={columns} rows={nodes} rowKey={(one) => one.id} />
      {ownNode.value !== null && nodes.some((one) => one.history) && (
        <div class="table-foot" style={{ columnGap: "var(--s5)" }}>
          <strong>{words.history}</strong>
          {nodes.map((one) => (
            <span class="row" key={one.id}>
              <Name of={one.id} />
              <HistoryState of={one} />
            </span>
          ))}
        </div>
      )}
    </>
  );
}

export function NodeState({ of }: { of: Node }) {
  return <State tone={TONES[of.state]}>{t().nodes.states[of.state] ?? of.state}</State>;
}

function HistoryState({ of }: { of: Node }): JSX.Element {
  const history = of.history;
  if (!history) {
    return <>–</>;
  }
  const progress = history.totalBytes > 0 ? ` ${percent(Math.floor((100 * history.copiedBytes) / history.totalBytes))}` : "";
  return (
    <span title={history.detail ?? undefined}>
      <State tone={HISTORY_TONES[history.state]}>{(t().nodes.historyStates[history.state] ?? history.state) + progress}</State>
    </span>
  );
}

function Rate({ node, name, now }: { node: string; name: string; now: number }) {
  const past = usePastRates([name], node);
  return <>{pace(steady({ now, past: past(name) }))}</>;
}

function figure(
  title: string,
  format: (value: number, one: Node) => ComponentChildren,
  of: (one: Node) => number | null | undefined,
): Column<Node> {
  const cell = (one: Node) => {
    const value = of(one);
    return typeof value === "number" ? format(value, one) : "–";
  };
  return { key: title, title, width: "6.25rem", end: true, wide: true, cell };
}
