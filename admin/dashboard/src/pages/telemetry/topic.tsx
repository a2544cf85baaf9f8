import { useEffect, useRef, useState } from "preact/hooks";
import { ChartLine, Hourglass } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { TelemetryRule } from "../../api/types";
import { useAsked } from "../../api/use";
import { at } from "../../route";
import { t } from "../../text";
import { A, Button, cut, Empty, Notice, Problem, Select, Unanswered, visible } from "../../ui";
import type { Last, TopicTree } from "../topic-tree";
import { Curve, fittingRange, mostTelling } from "./curve";
import { RuleEditor } from "./editor";
import type { Sample } from "./preview";
import { matched, propose } from "./proposal";
import { allRules, destinations, HISTORY, REFRESH_MILLIS } from "./shared";
import { addressOf, type Choice, LENGTHS } from "./view";

/** The stored curve of a topic, or the offer to store it. */
export function StoredTopic({ tree, topic, last }: { tree: TopicTree; topic: string; last: Last | null }) {
  const words = t().telemetry;
  const rules = useAsked(allRules, [], 5_000);
  const [offer, setOffer] = useState<{ name: string; filter: string; seen: Sample[] } | null>(null);
  const [isNew, setNew] = useState(false);
  if (!rules.data) {
    return rules.failure && <Problem of={rules.failure} onRetry={rules.refresh} />;
  }
  const taken = rules.data.map((one) => one.name);
  const rule = rules.data.find(
    (one) => destinations(one.definition).includes(HISTORY) && matched(one.definition.filter, topic),
  );
  if (rule) {
    return <Stored key={rule.name} rule={rule} topic={topic} isNew={isNew} />;
  }
  if (!last || topic.startsWith("$")) {
    return null;
  }
  const open = () => {
    const seen = lastMessages(tree, topic);
    setOffer({ ...propose({ topic, payload: last.payload }, seen, taken), seen });
  };
  return (
    <>
      <div class="history-offer">
        <p class="quiet">{may("administrator") ? words.notStored : words.notStoredAsk}</p>
        {may("administrator") && (
          <Button kind="primary" icon={ChartLine} onClick={open}>
            {words.keepHistory}
          </Button>
        )}
      </div>
      {offer && (
        <RuleEditor
          title={words.keepHistory}
          name={offer.name}
          definition={{ filter: offer.filter }}
          seen={offer.seen}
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

/** The last message of each topic with the same first level. That of the topic itself comes first. */
function lastMessages(tree: TopicTree, topic: string): Sample[] {
  const nodes = new Set([tree.find(topic)!, tree.find(topic.split("/", 1)[0]!)!]);
  for (const node of nodes) {
    node.children.forEach((child) => nodes.add(child));
  }
  return [...nodes].flatMap((node) =>
    node.last && !node.last.cut
      ? { topic: node.topic(), payload: node.last.payload, encoding: node.last.encoding }
      : [],
  );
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
    const source = rule.definition.fields?.find((mapping) => mapping.name === one.field)?.from ?? one.field;
    return field === null || source === field || source.startsWith(`${field}.`);
  });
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
          <span class="row-end">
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
            options={readings.map((one) => [one.field, cut(one.field, 40)])}
            onChange={setChosen}
          />
        )}
        {choice && <Recent choice={choice} isText={typeof reading.value === "string"} />}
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

function Recent({ choice, isText }: { choice: Choice; isText: boolean }) {
  const range = useAsked((signal) => fittingRange(choice, LENGTHS, signal), [JSON.stringify(choice)], 10_000);
  return range.data ? (
    <Curve choice={choice} range={range.data} aggregate={isText ? "last" : "mean"} height={180} />
  ) : (
    <Unanswered of={range} known={false} />
  );
}
