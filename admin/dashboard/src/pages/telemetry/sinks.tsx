import { useEffect, useState } from "preact/hooks";
import { Database, Pencil, Plus, Trash2 } from "lucide";
import { call } from "../../api/call";
import { ownNode } from "../../api/cluster";
import { may } from "../../api/session";
import type { TelemetrySink } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { at } from "../../route";
import { t } from "../../text";
import { bytes, calendarPeriod, num, pace } from "../../text/format";
import {
  A,
  Badge,
  Button,
  Card,
  confirm,
  Empty,
  Facts,
  Name,
  Page,
  Problem,
  State,
  Unanswered,
} from "../../ui";
import { DeclaredBadge, DeclaredWarning } from "../declared";
import { PausedBacklogs } from "../paused-backlogs";
import { useRates } from "../rates";
import { BROKERS, Figures, LastError, TYPES } from "../connector";
import { useTest } from "../entry/test";
import { FailureActions } from "../failures";
import { type SetAsideLists, useSetAside } from "../set-aside/lists";
import { RemovedSetAside, SetAsideBadge, SetAsidePanel } from "../set-aside/panel";
import { allSinks, HISTORY, REFRESH_MILLIS } from "./shared";
import { type SavedSink, savedSink, SinkDialog } from "./sink-form";

export default function Sinks() {
  const words = t().telemetry;
  const sinks = useAsked(allSinks, [], REFRESH_MILLIS);
  const setAside = useSetAside("sink");
  const keyOf = (one: TelemetrySink) => `${one.name}@${one.node}`;
  const rateOf = useRates(sinks.data, keyOf, (one) => one.written);
  const [adding, setAdding] = useState(false);
  const [added, setAdded] = useState<string | null>(null);
  const onAdded = (name: string) => {
    setAdded(name);
    sinks.refresh();
  };
  return (
    <Page
      title={t().frame.pages.sinks}
      about={words.sinksAbout}
      actions={
        may("administrator") && (
          <Button kind="primary" icon={Plus} onClick={() => setAdding(true)}>
            {words.addSink}
          </Button>
        )
      }
    >
      <Unanswered of={sinks} known={!!sinks.data} />
      <PausedBacklogs kind="rule" />
      <RemovedSetAside lists={setAside} />
      {sinks.data?.toSorted((one, other) => Number(other.failing) - Number(one.failing)).map((one) => (
        <Sink key={keyOf(one)} of={one} rate={pace(rateOf(one))} isNew={one.name === added} setAside={setAside} onChanged={sinks.refresh} />
      ))}
      {sinks.data?.every((one) => one.type === HISTORY) && (
        <Card>
          <Empty icon={Database} title={words.noSinks}>
            <p>{words.noSinksText}</p>
          </Empty>
        </Card>
      )}
      {adding && <SinkDialog onSaved={onAdded} onClose={() => setAdding(false)} />}
    </Page>
  );
}

type SinkProps = { of: TelemetrySink; rate: string; isNew: boolean; setAside: SetAsideLists; onChanged(): void };

function Sink({ of, rate, isNew, setAside, onChanged }: SinkProps) {
  const words = t().telemetry;
  const { name } = of;
  const isOutside = of.type !== HISTORY;
  const test = useTest(() => call("POST /sinks/{name}/test", { path: { name } }), undefined, of.failing, of.address);
  useEffect(() => {
    if (isNew) {
      void test.run();
    }
  }, [isNew]);
  const [edited, setEdited] = useState<SavedSink | null>(null);
  const edit = useAction(async () => setEdited(await savedSink(name)));
  const onSaved = () => {
    onChanged();
    void test.run();
  };
  const remove = () =>
    confirm({
      title: words.removeOne(name),
      text: of.rules.length > 0 ? words.sinkInUse(of.rules.join(", ")) : words.removeSinkText,
      warning: <DeclaredWarning kind="sinks" name={name} />,
      verb: t().common.remove,
      act: () =>
        call("PATCH /configuration", { body: { changes: { [`telemetry.sinks.${name}`]: null } } }).then(onChanged),
    });
  const isBroker = of.type in BROKERS;
  const figures = [
    [isBroker ? words.recordRate : words.pointRate, rate],
    [isBroker ? t().system.sent : words.written, num(of.written)],
    [words.backlog, num(of.backlog)],
    [words.rejected, num(of.failed)],
    [words.lost, num(of.lost)],
  ];
  const isPaused = of.rules.length === 0 && of.backlog > 0;
  const [tone, state] = isPaused
    ? (["warn", "paused"] as const)
    : of.failing
      ? (["bad", "failing"] as const)
      : of.written > 0
        ? (["good", "working"] as const)
        : ([undefined, of.rules.length > 0 ? "waiting" : "unused"] as const);
  return (
    <Card
      title={
        <>
          {name} <Badge>{isOutside ? (TYPES[of.type] ?? of.type) : words.builtIn}</Badge>
          <DeclaredBadge kind="sinks" name={name} /> <SetAsideBadge lists={setAside} entry={name} />
        </>
      }
      actions={
        <>
          {isOutside && may("operator") && test.button}
          {isOutside && may("administrator") && !of.setIn && (
            <>
              <Button small icon={Pencil} busy={edit.busy} onClick={() => edit.run()}>
                {t().common.edit}
              </Button>
              <Button small kind="plain" icon={Trash2} label={words.removeOne(name)} onClick={remove} />
            </>
          )}
        </>
      }
    >
      <div class="stack">
        <div class="grid-2">
          <Facts
            of={[
              [t().common.state, <State tone={tone}>{words.states[state]}</State>],
              !!of.address && [t().common.address, <Name of={of.address} mono />],
              ownNode.value !== null && [t().common.node, <Name of={of.node} />],
              [
                t().frame.pages.rules,
                <span class="row">
                  {of.rules.map((rule) => (
                    <A href={at("/rules/:name", { name: rule })}>{rule}</A>
                  ))}
                  {of.rules.length === 0 && (isPaused ? words.sinkPaused : words.unused)}
                  {of.rules.length === 0 && !isPaused && may("administrator") && <A href="/rules">{words.useSink}</A>}
                </span>,
              ],
              of.sizeBytes != null && [words.sizeOnDisk, bytes(of.sizeBytes)],
              of.growthBytesPerDay != null && [words.growth, words.sizePerDay(bytes(of.growthBytesPerDay))],
              !!of.diskFullAt && [words.diskFullAt, calendarPeriod(Date.parse(of.diskFullAt), "day")],
              isOutside && !!of.setIn && [words.setIn, <Name of={of.setIn} mono />],
            ]}
          />
          <Figures of={figures} />
        </div>
        <LastError of={of} />
        <SetAsidePanel lists={setAside} entry={name} />
        {isOutside && (
          <FailureActions
            ask={of.failed > 0 && ((signal) => call("GET /sinks/{name}/failures", { path: { name }, signal }))}
            skip={of.failing && (() => call("POST /sinks/{name}/skip", { path: { name } }).then(onChanged))}
          />
        )}
        {edit.failure && <Problem of={edit.failure} />}
        {test.result}
      </div>
      {edited && <SinkDialog saved={edited} onSaved={onSaved} onClose={() => setEdited(null)} />}
    </Card>
  );
}
