import type { JSX } from "preact";
import type { HistoryImport } from "../../api/types";
import { t } from "../../text";
import { dateTime, num } from "../../text/format";
import { cut, Facts, Notice, visible } from "../../ui";
import { Preview } from "./preview";

const NAMES_CHARS_MAX = 500;

/** Shows how the node has read a file. */
export function ImportPreview({ of, replaces }: { of: HistoryImport; replaces: boolean }): JSX.Element {
  const { format, time, timeZone, from, to, series, fields, notes, firstRows } = of.reading;
  const described = Object.entries(fields).map(([name, type]) => `${name} (${type})`);
  return (
    <div class="stack" aria-live="polite">
      <ImportCounts of={of} isDone={false} />
      {replaces && of.points > 0 && (
        <Notice tone="warn">
          {of.points > of.overSummaries && <p>{t().imports.replaces(num(of.points - of.overSummaries))}</p>}
          {of.overSummaries > 0 && <p>{t().imports.replacesSummaries(num(of.overSummaries))}</p>}
        </Notice>
      )}
      <Facts
        of={[
          [t().imports.file, format],
          [t().common.time, <span lang="en">{visible(time)}</span>],
          [t().payloads.timeZone, timeZone === "Z" ? "UTC" : timeZone],
          !!from && !!to && [t().telemetry.range, `${dateTime(from)} – ${dateTime(to)}`],
          [t().telemetry.series, num(series)],
          [t().telemetry.fields, cut(described.join(", "), NAMES_CHARS_MAX)],
        ]}
      />
      {firstRows.length > 0 && (
        <Preview label={t().imports.firstPoints} messages={[{ topic: "", matches: true, rows: firstRows }]} />
      )}
      {notes.length > 0 && (
        <Notice>
          {notes.map((note) => (
            <p lang="en">{visible(note)}</p>
          ))}
        </Notice>
      )}
    </div>
  );
}

export function ImportCounts({ of, isDone }: { of: HistoryImport; isDone: boolean }): JSX.Element {
  const words = t().imports;
  const losses = (["expired", "summarized", "skipped", "rejected"] as const).filter((kind) => of[kind] > 0);
  return (
    <Notice tone={losses.length > 0 || of.points === 0 ? "warn" : "good"}>
      <p>{(isDone ? words.done : words.found)(num(of.points))}</p>
      {losses.map((kind) => (
        <p>{words[kind](num(of[kind]))}</p>
      ))}
    </Notice>
  );
}
