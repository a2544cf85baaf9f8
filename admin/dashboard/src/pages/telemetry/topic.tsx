import { useEffect, useRef, useState } from "preact/hooks";
import { ChartLine, Hourglass, Split } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { ProposedRule, TelemetryRule } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { at } from "../../route";
import { t } from "../../text";
import { A, Button, cut, Empty, Notice, Problem, Select, Unanswered, visible } from "../../ui";
import { AddAlarmButton } from "../home/add-alarm";
import { AddDeviceButton } from "../home/add-device";
import type { Last, TopicTree } from "../topic-tree";
import { Curve, fittingRange, mostTelling } from "./curve";
import { useDeviceIndex } from "./devices";
import { RuleEditor } from "./editor";
import { matched, splitTopic } from "./filter";
import type { Sample } from "./preview";
import { type Answers, Questions } from "./questions";
import { allRules, destinations, HISTORY, REFRESH_MILLIS } from "./shared";
import type { DeviceIndex } from "./subjects";
import { addressOf, type Choice, LAST_HOUR, LENGTHS, localZone } from "./view";

/** What a request for a proposal can carry. */
const SAMPLES_MAX = 500;
const SAMPLE_CHARS_MAX = 300_000;

/** The stored curve of a topic, and the offers to store or split its messages. */
export function StoredTopic({ tree, topic, last }: { tree: TopicTree; topic: string; last: Last | null }) {
  const words = t().telemetry;
  const rules = useAsked((signal) => allRules(signal, { topic }), [topic], 5_000);
  const [offer, setOffer] = useState<(ProposedRule & { seen: Sample[]; answers: Answers }) | null>(null);
  const [isNew, setNew] = useState(false);
  const proposing = useAction(async (splits: boolean, answers: Answers = {}) => {
    const seen = offer?.seen ?? lastMessages(tree, topic);
    const messages: Sample[] = seen[0]?.topic === topic ? seen : [{ topic, payload: "{}", encoding: "text" }];
    const said = (answer: boolean) => Object.keys(answers).filter((id) => answers[id] === answer);
    const { name, rule, questions } = await call("POST /rules/proposal", {
      query: { yes: said(true), no: said(false) },
      body: { messages, timeZone: localZone() },
    });
    const republish = { topic: splitTopic(rule.filter, rule.tags ?? []), split: true };
    setOffer({ name, seen, answers, questions, rule: splits ? { ...rule, to: [], fields: [], republish } : rule });
  });
  if (!rules.data) {
    return rules.failure && <Problem of={rules.failure} onRetry={rules.refresh} />;
  }
  const matching = rules.data.filter((one) => matched(one.definition.filter, topic));
  const rule = matching.find((one) => destinations(one.definition).includes(HISTORY));
  const republishing = matching.find((one) => one.definition.republish);
  const isOpen = last !== null && !topic.startsWith("$");
  const splits = isOpen && !republishing && may("administrator") && /^\s*[[{]/.test(last.payload);
  return (
    <>
      {rule && <Stored key={rule.name} rule={rule} topic={topic} isNew={isNew} />}
      {isOpen && (!rule || splits || republishing) && (
        <div class="history-offer">
          {!rule && <p class="quiet">{may("administrator") ? words.notStored : words.notStoredAsk}</p>}
          {!rule && may("administrator") && (
            <Button kind="primary" icon={ChartLine} onClick={() => proposing.run(false)}>
              {words.keepHistory}
            </Button>
          )}
          {!rule && last.encoding !== "base64" && <AddDeviceButton sample={{ topic, payload: last.cut ? undefined : last.payload }} />}
          {splits && (
            <Button icon={Split} onClick={() => proposing.run(true)}>
              {t().payloads.splitIntoTopics}
            </Button>
          )}
          {republishing && (
            <A class="small" href={at("/rules/:name", { name: republishing.name })}>
              {t().payloads.republishedBy(republishing.name)}
            </A>
          )}
          {proposing.failure && <Problem of={proposing.failure} />}
        </div>
      )}
      {offer && (
        <RuleEditor
          title={offer.rule.republish ? t().payloads.splitIntoTopics : words.keepHistory}
          name={offer.name}
          definition={offer.rule}
          seen={offer.seen}
          questions={
            <Questions
              of={offer.questions ?? []}
              failure={proposing.failure}
              onAnswer={(id, answer) => void proposing.run(!!offer.rule.republish, { ...offer.answers, [id]: answer })}
            />
          }
          isNew
          onClose={() => setOffer(null)}
          onSaved={() => {
            setNew(true);
            rules.refresh();
          }}
        />
      )}
    </>
  );
}

/** The recent messages of a topic, and then the last one of each other topic with the same first level. */
function lastMessages(tree: TopicTree, topic: string): Sample[] {
  const nodes = new Set([tree.find(topic)!, tree.find(topic.split("/", 1)[0]!)!]);
  for (const node of nodes) {
    node.children.forEach((child) => nodes.add(child));
  }
  let room = SAMPLE_CHARS_MAX;
  return [...nodes]
    .flatMap((node) => {
      const earlier = node.topic() === topic ? (tree.history(topic)?.messages.slice(-20, -1) ?? []) : [];
      return [...earlier, node.last].flatMap((one): Sample[] =>
        one && !one.cut ? [{ topic: node.topic(), payload: one.payload, encoding: one.encoding, ...one.original }] : [],
      );
    })
    .slice(0, SAMPLES_MAX)
    .filter((one) => (room -= JSON.stringify(one).length) > 0);
}

function Stored({ rule, topic, isNew }: { rule: TelemetryRule; topic: string; isNew: boolean }) {
  const words = t().telemetry;
  const { tags, field } = matched(rule.definition.filter, topic)!;
  const latest = useAsked(
    (signal) => call("GET /history/latest", { query: { measurement: rule.name, tag: tags, limit: 1 }, signal }),
    [rule.definition.filter],
    REFRESH_MILLIS,
  );
  // With {field}, several topics write into one series.
  const readings = (latest.data?.items[0]?.values ?? []).filter((one) => {
    const sources = rule.definition.fields?.filter(({ name }) => name === one.field).map(({ from }) => from) ?? [];
    // In the rule of a device, a field names its whole topic.
    return (
      field === null ||
      (sources.length > 0 ? sources : [one.field]).some(
        (source) => source === topic || source === field || source.startsWith(`${field}.`),
      )
    );
  });
  const devices = useDeviceIndex();
  const fieldName = (name: string) => devices.data?.fieldName({ measurement: rule.name, field: name, tags }) ?? name;
  const [chosen, setChosen] = useState<string>();
  const reading = readings.find((one) => one.field === chosen) ?? mostTelling(readings);
  const choice = reading && { measurement: rule.name, field: reading.field, tags };
  useEffect(() => setChosen(reading?.field), [reading?.field]);
  const place = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (isNew) {
      place.current!.focus(); // the button that had the focus is gone
    }
  }, [isNew]);
  return (
    <div class="history-stored stack-s" ref={place} tabIndex={-1}>
      <div class="row">
        <h3>{t().frame.pages.history}</h3>
        {choice && (
          <span class="row-end row">
            {devices.data && <AddAlarmButton choice={choice} devices={devices.data} />}
            <Button small icon={ChartLine} href={addressOf({ charts: [choice] })}>
              {words.openHistory}
            </Button>
          </span>
        )}
      </div>
      <div class="stack-s">
        <Unanswered of={latest} known={!!latest.data} />
        {choice && readings.length > 1 && (
          <Select
            label={words.field}
            value={choice.field}
            options={readings.map((one) => [one.field, cut(fieldName(one.field), 40)])}
            onChange={setChosen}
          />
        )}
        {choice && <Unanswered of={devices} known={!!devices.data} />}
        {choice && devices.data && <Recent choice={choice} devices={devices.data} />}
        {latest.data && !choice && (
          <Empty icon={Hourglass} title={words.waiting}>
            <p>{words.waitingText}</p>
          </Empty>
        )}
        {latest.data && !choice && rule.lastError && (
          <Notice tone="warn">
            <span lang="en">{visible(rule.lastError)}</span>
          </Notice>
        )}
        <A class="small" href={at("/rules/:name", { name: rule.name })}>
          {words.storedBy(rule.name)}
        </A>
      </div>
    </div>
  );
}

function Recent({ choice, devices }: { choice: Choice; devices: DeviceIndex }) {
  const range = useAsked(async (signal) => (await fittingRange([choice], LENGTHS, signal)) ?? LAST_HOUR, [JSON.stringify(choice)], 10_000);
  return range.data ? (
    <Curve choices={[choice]} devices={devices} range={range.data} aggregate="auto" height={180} />
  ) : (
    <Unanswered of={range} known={false} />
  );
}
