import { ChartLine, Download, ListTree } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { RuleDefinition } from "../../api/types";
import { all, useAsked } from "../../api/use";
import { t } from "../../text";
import { duration, value } from "../../text/format";
import { Badge, Button, cut, Empty, Menu, MenuItem, Name, Notice } from "../../ui";
import { NEVER, secondsOf } from "./draft";
import "./telemetry.css";

/** The name of the sink that every node has. */
export const HISTORY = "history";
export const REFRESH_MILLIS = 2_000;
const ITEMS_MAX = 10_000;

export async function allRules(signal = new AbortController().signal, only: { name?: string; topic?: string } = {}) {
  return (await all((query) => call("GET /rules", { query: { ...query, ...only }, signal }), ITEMS_MAX, signal)).items;
}

export async function allSinks(signal = new AbortController().signal) {
  return (await all((query) => call("GET /sinks", { query, signal }), ITEMS_MAX, signal)).items;
}

export async function allMeasurements(signal: AbortSignal) {
  return (await all((query) => call("GET /history/measurements", { query, signal }), ITEMS_MAX, signal)).items;
}

export async function allKeys(signal = new AbortController().signal) {
  return (await all((query) => call("GET /configuration", { query, signal }), ITEMS_MAX, signal)).items;
}

/** A retention in words. The default has a length only for those who may read the configuration. */
export function useRetention(seconds: number | null | undefined): string {
  const words = t().telemetry;
  const keys = useAsked(async (signal) => (may("operator") ? allKeys(signal) : []), []);
  const standard = secondsOf(keys.data?.find((one) => one.key === "telemetry.history.retention")?.value ?? "");
  const text = (length: number) => (length === NEVER ? words.forever : duration(length));
  return seconds ? text(seconds) : standard ? words.byDefault(text(standard)) : words.defaultRetention;
}

/** The fields that the history has of a measurement. */
export function useStoredFields(name: string): string[] {
  const found = useAsked(allMeasurements, [], 5_000).data?.find((one) => one.name === name);
  return found ? [...new Set([...found.fields, ...found.textFields])] : [];
}

/** Warns of alarms whose field is probably misspelled. While no field is known, nobody can tell. */
export function UnknownFields({ of, known }: { of: readonly { field?: string | null }[]; known: readonly string[] }) {
  const unknown = new Set(of.flatMap(({ field }) => (field && !known.includes(field) ? field : [])));
  return known.length > 0 && unknown.size > 0 ? (
    <Notice tone="warn">
      {[...unknown].map((field) => (
        <p>{t().telemetry.unknownField(cut(field), cut(known.join(", "), 200))}</p>
      ))}
    </Notice>
  ) : null;
}

export function destinations(rule: RuleDefinition): string[] {
  return rule.to ?? [HISTORY];
}

export function Tags({ of }: { of: Record<string, string> }) {
  return (
    <span class="tags">
      {Object.entries(of).map(([name, text]) => (
        <Badge>
          <bdi class="tag-name">{cut(name, 30)}</bdi> <Name of={text} />
        </Badge>
      ))}
    </span>
  );
}

/** The value of a field. */
export function Reading({ of }: { of: unknown }) {
  return typeof of === "number" ? (
    <span class="num" title={String(of)}>
      {value(of)}
    </span>
  ) : (
    <Name of={of as string | undefined} />
  );
}

export function DownloadMenu({
  offersLocalTime,
  onChoose,
}: {
  offersLocalTime?: boolean;
  onChoose(format: string, localTime: boolean): void;
}) {
  const choices = [
    { label: "CSV", format: "csv", localTime: false },
    ...(offersLocalTime ? [{ label: t().telemetry.localCsv, format: "csv", localTime: true }] : []),
    { label: "Parquet", format: "parquet", localTime: false },
  ];
  return (
    <Menu icon={Download} label={t().common.download}>
      {(close) =>
        choices.map(({ label, format, localTime }) => (
          <MenuItem
            onClick={() => {
              close();
              onChoose(format, localTime);
            }}
          >
            {label}
          </MenuItem>
        ))
      }
    </Menu>
  );
}

export function HowToBegin({ title }: { title: string }) {
  const words = t().telemetry;
  return (
    <Empty icon={ChartLine} title={title}>
      <p>{may("administrator") ? words.begin : words.beginAsk}</p>
      {may("administrator") && (
        <Button kind="primary" icon={ListTree} href="/topics">
          {words.toTopics}
        </Button>
      )}
    </Empty>
  );
}
