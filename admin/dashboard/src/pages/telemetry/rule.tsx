import { useState } from "preact/hooks";
import { ChartLine, Pencil, SearchX, Trash2 } from "lucide";
import { call } from "../../api/call";
import { unchanged } from "../../api/versions";
import { may } from "../../api/session";
import type { RuleDefinition, TelemetryRule } from "../../api/types";
import { useAsked } from "../../api/use";
import { go } from "../../route";
import { t } from "../../text";
import { bytes, duration, num, pace, value } from "../../text/format";
import {
  A,
  Badge,
  Button,
  Card,
  confirm,
  cut,
  Empty,
  Facts,
  Name,
  Notice,
  Page,
  Stat,
  Time,
  Unanswered,
  visible,
} from "../../ui";
import { DeclaredBadge, DeclaredWarning } from "../declared";
import { PausedBacklogs } from "../paused-backlogs";
import { useRates } from "../rates";
import { FailedMessages, reasonName } from "../failures";
import { PendingDeletions } from "./deletions";
import { RuleEditor } from "./editor";
import { formatName } from "./payload-form";
import {
  allRules,
  destinations,
  HISTORY,
  REFRESH_MILLIS,
  UnknownFields,
  useRetention,
  useStoredFields,
} from "./shared";
import { addressOf } from "./view";

export default function Rule({ name = "" }: Record<string, string>) {
  const words = t().telemetry;
  const rules = useAsked((signal) => allRules(signal, { name }), [name], REFRESH_MILLIS);
  const rateOf = useRates(
    rules.data,
    (one) => one.name,
    (one) => one.received,
  );
  const rule = rules.data?.find((one) => one.name === name);
  const stored = useStoredFields(name);
  const [editing, setEditing] = useState(false);
  const remove = async () => {
    const alarms = (rule?.definition.alarms ?? []).map((one) => one.name);
    const act = async () => {
      const basedOn = await unchanged(call("GET /rules/{name}", { path: { name } }), alarms, (now) => (now.alarms ?? []).map((one) => one.name));
      await call("DELETE /rules/{name}", { path: { name }, basedOn });
    };
    const lost = alarms.length > 0 ? ` ${words.removeRuleAlarms(num(alarms.length), cut(alarms.join(", "), 300))}` : "";
    const warning = <DeclaredWarning kind="data-rules" name={name} />;
    if (await confirm({ title: words.removeOne(name), text: words.removeRuleText + lost, warning, verb: t().common.remove, act })) {
      go("/rules");
    }
  };
  const actions = rule && (
    <>
      <DeclaredBadge kind="data-rules" name={name} />
      {rule.received > rule.failed && destinations(rule.definition).includes(HISTORY) && (
        <Button icon={ChartLine} href={addressOf({ charts: [{ measurement: name, field: "", tags: [] }] })}>
          {words.openHistory}
        </Button>
      )}
      {may("administrator") && !rule.setIn && (
        <>
          <Button icon={Pencil} onClick={() => setEditing(true)}>
            {t().common.edit}
          </Button>
          <Button kind="danger" icon={Trash2} onClick={remove}>
            {t().common.remove}
          </Button>
        </>
      )}
    </>
  );
  return (
    <Page title={cut(name)} back={{ href: "/rules", text: t().frame.pages.rules }} actions={actions}>
      <Unanswered of={rules} known={!!rules.data} />
      <PausedBacklogs kind="rule" name={name} />
      {rules.data && !rule && <Empty icon={SearchX} title={words.noSuchRule} />}
      {rule && (
        <>
          <PendingDeletions measurement={name} revision={JSON.stringify(rule.definition)} />
          <div class="stats">
            <Stat
              label={words.received}
              value={pace(rateOf(rule))}
              note={words.totals(num(rule.received), num(rule.written))}
            />
            {typeof rule.republished === "number" && (
              <Stat label={t().payloads.republished} value={num(rule.republished)} />
            )}
            <Stat label={words.backlog} value={num(rule.backlog)} note={bytes(rule.backlogBytes)} />
            <Stat label={words.failed} value={num(rule.failed)} note={words.failedNote} />
            <Stat label={words.lost} value={num(rule.lost)} note={words.lostNote} />
          </div>
          {rule.lastError && (
            <Notice tone="warn">
              {t().system.lastError} · <Time of={rule.lastErrorAt} />
              <p lang="en">{visible(rule.lastError)}</p>
            </Notice>
          )}
          {destinations(rule.definition).includes(HISTORY) && (
            <UnknownFields of={rule.definition.alarms ?? []} known={stored} />
          )}
          <Definition of={rule.definition} setIn={rule.setIn} />
          {Object.keys(rule.failures).length > 0 && <Failures of={rule} />}
          {editing && (
            <RuleEditor
              title={words.editRule}
              name={name}
              definition={rule.definition}
              onSaved={rules.refresh}
              onClose={() => setEditing(false)}
            />
          )}
        </>
      )}
    </Page>
  );
}

function Definition({ of, setIn }: { of: RuleDefinition; setIn: string | null | undefined }) {
  const words = t().telemetry;
  const retention = useRetention(of.retentionSeconds);
  const fields = (of.fields ?? []).map(({ from, name, scale, offset }) => (
    <p class="mono">
      {name && name !== from && `${cut(name)} = `}
      {cut(from)}
      {(scale ?? 1) !== 1 && ` × ${scale}`}
      {!!offset && ` ${offset < 0 ? "−" : "+"} ${Math.abs(offset)}`}
    </p>
  ));
  const alarms = (of.alarms ?? []).map((one) => {
    const limits = (["below", "above"] as const).flatMap((side) => {
      const limit = one[side];
      return typeof limit === "number" ? `${words.conditions[side]} ${value(limit)}` : [];
    });
    const seconds = one.silenceSeconds || one.durationSeconds;
    return (
      <p>
        <Badge>{one.name}</Badge> {one.field && <Name of={one.field} mono />}{" "}
        {limits.join(` ${words.or} `) || words.conditions[one.offline ? "offline" : "silence"]} {!!seconds && words.during(duration(seconds))}{" "}
        {!!one.tags?.length && `(${cut(one.tags.join(", "), 200)})`}
        {!!one.repeatSeconds && ` · ${words.repeated(duration(one.repeatSeconds))}`}
      </p>
    );
  });
  return (
    <Card title={words.definition}>
      <Facts
        of={[
          of.database ? [words.database, words.databaseAbout] : [t().common.filter, <Name of={of.filter} mono />],
          !!of.condition && [t().payloads.onlyIf, <Name of={of.condition} mono />],
          !!of.republish && [t().payloads.republish, <Name of={of.republish.topic} mono />],
          !!of.format && [t().payloads.format, formatName(of.format)],
          !!of.tags && [t().payloads.tags, <Name of={of.tags.join(", ")} mono />],
          destinations(of).length > 0 && [words.destinations, <A href="/sinks">{destinations(of).join(", ")}</A>],
          destinations(of).includes(HISTORY) && [words.retention, retention],
          [words.fields, fields.length > 0 ? [fields, of.otherFields && words.andOthers] : words.allFields],
          !of.database && [
            t().common.time,
            of.timeField ? <Name of={of.timeField + (of.timeUnit ? ` (${of.timeUnit})` : "")} mono /> : words.arrival,
          ],
          [t().frame.pages.alarms, alarms.length > 0 ? alarms : words.noAlarms],
          !!setIn && [words.setIn, <Name of={setIn} mono />],
        ]}
      />
    </Card>
  );
}

function Failures({ of }: { of: TelemetryRule }) {
  const words = t().telemetry;
  return (
    <Card title={words.unreadable}>
      <div class="stack">
        <div class="row">
          {Object.entries(of.failures).map(([reason, count]) => (
            <Badge tone="warn">
              {reasonName(reason)} · {num(count)}
            </Badge>
          ))}
          <span class="quiet small">{words.sinceStart}</span>
        </div>
        {may("operator") && <Payloads name={of.name} />}
      </div>
    </Card>
  );
}

function Payloads({ name }: { name: string }) {
  const asked = useAsked((signal) => call("GET /rules/{name}/failures", { path: { name }, signal }), [name], 5_000);
  return (
    <>
      <Unanswered of={asked} known={!!asked.data} />
      <FailedMessages of={asked.data?.items ?? []} />
    </>
  );
}
