import { useState } from "preact/hooks";
import { Play } from "lucide";
import { send } from "../../api/call";
import type { Measurement, SqlResult } from "../../api/types";
import { useAction } from "../../api/use";
import { query, setQuery } from "../../route";
import { t } from "../../text";
import { num } from "../../text/format";
import { Button, Card, cut, Facts, Name, Notice, Problem, Table, TextField } from "../../ui";
import { save } from "../save";
import { DownloadMenu } from "./shared";

/** A statement from the address does not run by itself: somebody else may have written it. */
export function Sql({ measurements }: { measurements: readonly Measurement[] }) {
  const words = t().telemetry;
  const [sql, setSql] = useState(
    query("sql") || `SELECT *\nFROM "${measurements[0]!.name}"\nORDER BY time DESC\nLIMIT 100`,
  );
  const [result, setResult] = useState<SqlResult | null>(null);
  const action = useAction(async (format?: string) => {
    setQuery({ sql });
    if (format) {
      const response = await send("POST /history/sql/export", { query: { format }, body: { sql } });
      save(await response.blob(), `history.${format}`);
    } else {
      setResult(null);
      const response = await send("POST /history/sql", { body: { sql } });
      setResult(JSON.parse(await response.text(), withAllDigits) as SqlResult);
    }
  });
  return (
    <>
      <Card>
        <div
          class="form"
          onKeyDown={(event) =>
            event.key === "Enter" && (event.ctrlKey || event.metaKey) && !action.busy && action.run()
          }
        >
          <TextField label={words.statement} hint={words.sqlHint} value={sql} onInput={setSql} lines={5} mono />
          <div class="row">
            <Button kind="primary" icon={Play} busy={action.busy} onClick={() => action.run()}>
              {words.run}
            </Button>
            <div class="row-end">
              <DownloadMenu onChoose={action.run} />
            </div>
          </div>
          <details class="telemetry-more">
            <summary>{words.tables}</summary>
            <Facts
              of={measurements.map((one) => [
                cut(one.name, 30),
                <span class="mono">
                  {[...new Set(["time", ...one.tags, ...one.fields, ...one.textFields])]
                    .map((name) => cut(name))
                    .join(", ")}
                </span>,
              ])}
            />
          </details>
        </div>
      </Card>
      {action.failure && <Problem of={action.failure} />}
      {result?.truncated && <Notice tone="warn">{words.rowsTruncated}</Notice>}
      {result && <Result of={result} />}
    </>
  );
}

/** Keeps an integer as text if a JavaScript number would round it. */
function withAllDigits(_: string, value: unknown, context?: { source?: string }): unknown {
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? (context?.source ?? value) : value;
}

function Result({ of: { columns, rows } }: { of: SqlResult }) {
  const text = (cell: unknown) => (cell === null || typeof cell === "string" ? cell : JSON.stringify(cell));
  return (
    <Card flush>
      <Table<number>
        label={t().telemetry.result}
        rows={[...rows.keys()]}
        rowKey={(row) => row}
        columns={columns.map((name, column) => ({
          key: String(column),
          title: cut(name),
          width: `${4 + Math.min(40, Math.max(name.length, ...rows.slice(0, 100).map((row) => text(row[column])?.length ?? 0)))}ch`,
          end: rows.some((row) => typeof row[column] === "number"),
          cell: (row) => <Name of={text(rows[row]![column])} />,
        }))}
      />
      <div class="table-foot" role="status">
        {t().common.rows(rows.length, num(rows.length))}
      </div>
    </Card>
  );
}
