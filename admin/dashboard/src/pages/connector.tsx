import type { IconNode } from "lucide";
import { useState } from "preact/hooks";
import { call } from "../api/call";
import { ownNode } from "../api/cluster";
import { may } from "../api/session";
import type { ConnectorState } from "../api/types";
import type { Paged } from "../api/use";
import { t } from "../text";
import { bytes, duration, num } from "../text/format";
import { Badge, Button, Card, Empty, Facts, Name, Notice, Page, SelectField, State, Time, Unanswered, visible } from "../ui";
import { DeclaredBadge } from "./declared";
import type { Editor } from "./entry/editor";
import { useTest } from "./entry/test";
import { FailureActions } from "./failures";
import { PausedBacklogs } from "./paused-backlogs";
import type { SetAsideLists } from "./set-aside/lists";
import { RemovedSetAside, SetAsideBadge, SetAsidePanel } from "./set-aside/panel";
import { Snippet } from "./snippet";
import "./connector.css";

/** The types whose sinks write records instead of points. */
export const BROKERS: Record<string, string> = {
  kafka: "Kafka",
  rabbitmq: "RabbitMQ",
  redis: "Redis",
};

export const TYPES: Record<string, string> = {
  influxdb: "InfluxDB",
  postgresql: "PostgreSQL",
  mysql: "MySQL",
  http: "HTTP",
  mqtt: "MQTT",
  ...BROKERS,
};

const RELOAD = "relais ctl config reload";

/** The page of the bridges or of the sources. */
export function Connectors({
  kind,
  section,
  icon,
  name,
  examples,
  of,
  editor,
  setAside,
}: {
  kind: "bridges" | "sources";
  /** Their key in the configuration. */
  section: string;
  icon: IconNode;
  /** The name in the examples. */
  name: string;
  /** The keys of one entry, by type. */
  examples: Record<string, string>;
  of: Paged<ConnectorState>;
  editor?: Editor;
  setAside?: SetAsideLists;
}) {
  const words = t().connectors[kind];
  const types = Object.keys(examples);
  const [type, setType] = useState(types[0]!);
  const lines = yaml([...section.split("."), unused(name, of.items)], examples[type]!);
  // YAML does not allow the keys of the section a second time.
  const hasSection = of.items.some((one) => one.setIn);
  const howTo = (
    <>
      <p>{hasSection ? t().connectors.addTo(section) : words.howTo}</p>
      {types.length > 1 && (
        <SelectField
          label={t().telemetry.type}
          value={type}
          options={types.map((one) => [one, TYPES[one]!])}
          onChange={setType}
        />
      )}
      <Snippet label="YAML" text={lines.slice(hasSection ? section.split(".").length : 0).join("\n")} />
      {!hasSection && <p class="quiet">{t().connectors.once}</p>}
      <p>{t().telemetry.thenReload}</p>
      <Snippet label={t().telemetry.thenReload} text={RELOAD} />
    </>
  );
  return (
    <Page
      title={t().frame.pages[kind]}
      about={words.about}
      actions={editor?.add || (may("operator") && <Button href={`/configuration?q=${section}`}>{t().system.webhooksChange}</Button>)}
    >
      <Unanswered of={of} known={of.known} />
      {kind === "bridges" && <PausedBacklogs kind="bridge" />}
      {setAside && <RemovedSetAside lists={setAside} />}
      {of.items.toSorted((one, other) => Number(other.failing) - Number(one.failing)).map((one) => (
        <Connector key={one.name} kind={kind} of={one} editor={editor} setAside={setAside} />
      ))}
      {of.items.length > 0 ? (
        <Card title={words.another}>
          <div class="stack">{howTo}</div>
        </Card>
      ) : (
        of.known && (
          <Card flush>
            <Empty icon={icon} title={words.none}>
              {howTo}
            </Empty>
          </Card>
        )
      )}
      {editor?.dialog}
    </Page>
  );
}

function yaml(path: string[], entry: string): string[] {
  return [
    ...path.map((key, depth) => `${"  ".repeat(depth)}${key}:`),
    ...entry.split("\n").map((line) => "  ".repeat(path.length) + line),
  ];
}

function unused(name: string, taken: readonly ConnectorState[]): string {
  let free = name;
  for (let number = 2; taken.some((one) => one.name === free); number++) {
    free = `${name}-${number}`;
  }
  return free;
}

type ConnectorProps = { kind: "bridges" | "sources"; of: ConnectorState; editor?: Editor; setAside?: SetAsideLists };

function Connector({ kind, of, editor, setAside }: ConnectorProps) {
  const test = useTest(() => call("POST /bridges/{name}/test", { path: { name: of.name } }), undefined, !!of.failing);
  const words = t().connectors;
  const [tone, state] = of.failing
    ? (["bad", t().telemetry.states.failing] as const)
    : of.connected
      ? (["good", words.connected] as const)
      : ([undefined, words.connecting] as const);
  const failures = of.type === "mqtt" ? "GET /bridges/{name}/failures" : "GET /sources/{name}/failures";
  // The last error can be a single rejected message, or a lost session.
  const hasOtherProblem = !!of.problem && of.problem !== of.lastError;
  const ofBridge = [
    [t().system.sent, num(of.sent)],
    [t().telemetry.backlog, num(of.backlog)],
    [words.backlogSize, bytes(of.backlogBytes)],
    [t().telemetry.lost, num(of.lost)],
  ];
  return (
    <Card
      title={
        <>
          {of.name} <Badge>{TYPES[of.type] ?? of.type}</Badge>
          <DeclaredBadge kind={kind} name={of.name} /> {setAside && <SetAsideBadge lists={setAside} entry={of.name} />}
        </>
      }
      actions={
        <>
          {of.type === "mqtt" && may("operator") && test.button}
          {editor?.buttons(of.name)}
        </>
      }
    >
      <div class="stack">
        <div class="grid-2">
          <Facts
            of={[
              [t().common.state, <State tone={tone}>{state}</State>],
              [t().common.address, <Name of={of.address} mono />],
              of.oldestSeconds > 0 && [t().queues.oldest, t().queues.atLeast(duration(of.oldestSeconds))],
              ownNode.value !== null && [t().common.node, <Name of={of.node} />],
              !!of.setIn && [t().telemetry.setIn, <Name of={of.setIn} mono />],
            ]}
          />
          <Figures
            of={[
              [words.received, num(of.received)],
              ...(of.type === "mqtt" ? ofBridge : []),
              [t().telemetry.rejected, num(of.rejected)],
            ]}
          />
        </div>
        {hasOtherProblem && (
          <Notice tone="warn">
            {words.problem}
            <p lang="en">{visible(of.problem!)}</p>
          </Notice>
        )}
        <LastError of={{ ...of, failing: of.failing && !hasOtherProblem }} />
        {setAside && <SetAsidePanel lists={setAside} entry={of.name} />}
        {test.result}
        <FailureActions
          ask={of.rejected > 0 && ((signal) => call(failures, { path: { name: of.name }, signal }))}
          skip={of.failing && of.backlog > 0 && (() => call("POST /bridges/{name}/skip", { path: { name: of.name } }))}
        />
      </div>
    </Card>
  );
}

/** Counters, each as a label and a number. */
export function Figures({ of }: { of: readonly string[][] }) {
  return (
    <dl class="connector-figures">
      {of.map(([label, figure]) => (
        <div>
          <dt class="quiet small">{label}</dt>
          <dd class="num">{figure}</dd>
        </div>
      ))}
    </dl>
  );
}

export function LastError({ of }: { of: Pick<ConnectorState, "failing" | "lastError" | "lastErrorAt"> }) {
  return of.lastError ? (
    <Notice tone={of.failing ? "warn" : undefined}>
      {t().system.lastError} · <Time of={of.lastErrorAt} />
      <p lang="en">{visible(of.lastError)}</p>
    </Notice>
  ) : null;
}
