import { useEffect, useMemo, useState } from "preact/hooks";
import { call, type Failure } from "../../api/call";
import { follow } from "../../api/stream";
import type { RuleDefinition, RulePreview } from "../../api/types";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { Badge, Card, cut, Name, Notice, Table, Time, visible } from "../../ui";
import { matched, mqttFilter } from "./filter";
import { Reading } from "./shared";

export type Sample = { topic: string; payload: string; encoding: "text" | "base64" };
export type Previewed = { messages: RulePreview[] | undefined; failure: Failure | null };

const SAMPLES_MAX = 5;
const PAYLOAD_MAX = 64 << 10;
const ROWS_MAX = 10;
const COLUMNS_MAX = 50;
/** After this many messages, the preview stops listening for other topics. */
const HEARD_MAX = 200;
const TYPING_MILLIS = 300;

/** What a rule makes of an example, of messages that were seen, and of those that arrive meanwhile. */
export function usePreview(rule: RuleDefinition | null, seen: readonly Sample[], example: Sample): Previewed {
  const [heard, setHeard] = useState<readonly Sample[]>([]);
  const filter = rule?.filter ?? "";
  const samples = useMemo(() => {
    const matching = [...seen, ...heard].filter((one) => matched(filter, one.topic));
    // With tags from the payload, one topic has several devices.
    const keyOf = (one: Sample) => one.topic + (rule?.tags ? one.payload : "");
    return [...new Map(matching.map((one) => [keyOf(one), one])).values()].slice(0, SAMPLES_MAX);
  }, [filter, heard, !rule?.tags]);

  const typed = rule && filter ? { rule, messages: example.topic ? [example, ...samples] : samples } : null;
  const [body, setBody] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setBody(typed), TYPING_MILLIS);
    return () => clearTimeout(timer);
  }, [JSON.stringify(typed)]);
  const asked = useAsked(
    async (signal) => ({
      filter: body?.rule.filter,
      messages: body ? await call("POST /rules/preview", { body, signal }) : [],
    }),
    [JSON.stringify(body)],
  );
  const [answer, setAnswer] = useState(asked.data);
  useEffect(() => asked.data && setAnswer(asked.data), [asked.data]);

  // Only a filter that the node has accepted.
  const listened = answer?.filter && samples.length < SAMPLES_MAX ? mqttFilter(answer.filter) : null;
  const [refused, setRefused] = useState<Failure | null>(null);
  useEffect(() => {
    setRefused(null);
    if (listened === null) {
      return undefined;
    }
    const found = new Map<string, Sample>();
    let count = 0;
    const stream = follow({
      name: "GET /subscribe",
      query: { filter: listened },
      onEvent(event, data) {
        const { topic, payload, encoding } = data as Sample;
        if (event === "message" && found.size < SAMPLES_MAX && !found.has(topic) && payload.length <= PAYLOAD_MAX) {
          setHeard([...found.set(topic, { topic, payload, encoding }).values()]);
        }
        if (++count === HEARD_MAX) {
          stream.close();
        }
      },
      onState: (state, failure) => setRefused((state === "refused" && failure) || null),
    });
    return () => stream.close();
  }, [listened]);
  return { messages: answer?.messages, failure: asked.failure ?? refused };
}

export function namesIn(messages: readonly RulePreview[], part: "tags" | "fields"): string[] {
  return [...new Set(messages.flatMap((one) => one.rows.flatMap((row) => Object.keys(row[part]))))].slice(
    0,
    COLUMNS_MAX,
  );
}

export function Preview({ messages, label }: { messages: readonly RulePreview[]; label?: string }) {
  const words = t().telemetry;
  const rows = messages.flatMap((one) => one.rows).slice(0, ROWS_MAX);
  const published = messages.flatMap((one) => one.published ?? []).slice(0, ROWS_MAX);
  type Row = (typeof rows)[number];
  const columns = (part: "tags" | "fields") =>
    namesIn(messages, part).map((name) => ({
      key: `${part} ${name}`,
      title: cut(name),
      width: `${name === "topic" ? 28 : Math.min(Math.max(name.length + 3, 11), 28)}ch`,
      end: part === "fields",
      cell(row: Row) {
        const value = Object.hasOwn(row[part], name) ? row[part][name] : undefined;
        return part === "tags" && value ? (
          <Badge tone="accent">
            <Reading of={value} />
          </Badge>
        ) : (
          <Reading of={value} />
        );
      },
    }));
  return (
    <>
      {messages.length === 0 && <Notice>{words.noSamples}</Notice>}
      {rows.length > 0 && (
        <Card flush>
          <Table
            label={label ?? words.preview}
            rows={rows}
            rowKey={(row) => rows.indexOf(row)}
            columns={[
              {
                key: "time",
                title: words.pointTime,
                width: "13rem",
                wide: true,
                cell: (row) => <Time of={row.time} />,
              },
              ...columns("tags"),
              ...columns("fields"),
            ]}
          />
        </Card>
      )}
      {published.length > 0 && (
        <Card flush>
          <Table
            label={t().payloads.republished}
            rows={published}
            rowKey={(one) => published.indexOf(one)}
            columns={[
              { key: "topic", title: t().payloads.newTopic, cell: (one) => <Name of={one.topic} mono /> },
              { key: "payload", title: t().common.payload, cell: (one) => <Name of={one.payload} mono /> },
            ]}
          />
        </Card>
      )}
      {messages.map(({ topic, error, warning, skipped, matches }) => {
        const problem = error ?? warning;
        const remark = skipped ? t().payloads.skipped : !matches && words.noMatch;
        return (
          (problem ?? remark) && (
            <Notice tone="warn">
              <Name of={topic} mono />: {problem ? <span lang="en">{visible(problem)}</span> : remark}
            </Notice>
          )
        );
      })}
    </>
  );
}
