import { useState } from "preact/hooks";
import { Plus } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { RuleDefinition, TelemetryRule } from "../../api/types";
import { usePaged } from "../../api/use";
import { at, go } from "../../route";
import { t } from "../../text";
import { num, pace } from "../../text/format";
import { A, Ago, Button, Card, cut, List, Name, Page, State } from "../../ui";
import { DeclaredBadge } from "../declared";
import { PausedBacklogs } from "../paused-backlogs";
import { useRates } from "../rates";
import { NEVER } from "./draft";
import { RuleEditor } from "./editor";
import { destinations, HowToBegin, REFRESH_MILLIS } from "./shared";

/** For this long, a dropped message counts as the state of a rule. */
const RECENT_MILLIS = 90_000;

export default function Rules() {
  const words = t().telemetry;
  const rules = usePaged((query, signal) => call("GET /rules", { query, signal }), [], REFRESH_MILLIS);
  const rateOf = useRates(
    rules.items,
    (one) => one.name,
    (one) => one.received,
  );
  const [adding, setAdding] = useState<RuleDefinition | null>(null);
  const href = ({ name }: { name: string }) => at("/rules/:name", { name });
  return (
    <Page
      title={t().frame.pages.rules}
      about={words.rulesAbout}
      actions={
        may("administrator") && (
          <>
            <Button icon={Plus} onClick={() => setAdding({ filter: "", database: true, retentionSeconds: NEVER })}>
              {words.addDatabase}
            </Button>
            <Button kind="primary" icon={Plus} onClick={() => setAdding({ filter: "" })}>
              {words.addRule}
            </Button>
          </>
        )
      }
    >
      <PausedBacklogs kind="rule" />
      <Card flush>
        <List
          of={rules}
          label={t().frame.pages.rules}
          rowKey={(one) => one.name}
          href={href}
          columns={[
            {
              key: "name",
              title: t().common.name,
              width: "9rem",
              cell: (one) => (
                <>
                  <A href={href(one)}>{one.name}</A>
                  <DeclaredBadge kind="data-rules" name={one.name} />
                </>
              ),
            },
            { key: "state", title: t().common.state, width: "7.5rem", cell: (one) => <RuleState of={one} /> },
            {
              key: "filter",
              title: t().common.filter,
              width: "13rem",
              wide: true,
              cell: ({ definition }) => (definition.database ? words.database : <Name of={definition.filter} mono />),
            },
            {
              key: "to",
              title: words.destinations,
              width: "8rem",
              wide: true,
              cell: ({ definition }) => [...destinations(definition), definition.republish?.topic].filter(Boolean).join(", "),
            },
            { key: "rate", title: words.messageRate, width: "6rem", end: true, cell: (one) => pace(rateOf(one)) },
            ...(["backlog", "failed", "lost"] as const).map((key) => ({
              key,
              title: words[key],
              width: key === "lost" ? "5.5rem" : "6.25rem",
              end: true,
              wide: true,
              cell: (one: TelemetryRule) => num(one[key]),
            })),
            {
              key: "error",
              title: t().system.lastError,
              wide: true,
              cell: (one) =>
                one.lastErrorAt ? (
                  <A href={href(one)}>
                    <Ago of={one.lastErrorAt} />: <span lang="en">{cut(one.lastError ?? "", 120)}</span>
                  </A>
                ) : (
                  <Ago of={null} />
                ),
            },
          ]}
          empty={<HowToBegin title={words.noRules} />}
        />
      </Card>
      {adding && (
        <RuleEditor
          title={adding.database ? words.addDatabase : words.addRule}
          name=""
          definition={adding}
          isNew
          onSaved={(name) => go(href({ name }))}
          onClose={() => setAdding(null)}
        />
      )}
    </Page>
  );
}

function RuleState({ of }: { of: TelemetryRule }) {
  const { states } = t().telemetry;
  if (of.problem) {
    return <State tone="bad">{states.failing}</State>;
  }
  if (of.lastDropAt && Date.now() - Date.parse(of.lastDropAt) < RECENT_MILLIS) {
    return <State tone="warn">{states.errors}</State>;
  }
  return of.received > 0 ? <State tone="good">{states.working}</State> : <State>{states.waiting}</State>;
}
