import { SearchX, Trash2 } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { Measurement } from "../../api/types";
import { usePaged } from "../../api/use";
import { query, setQuery } from "../../route";
import { t } from "../../text";
import { A, Ago, Button, Card, type Column, confirm, cut, Empty, List, Name, SearchField, Select } from "../../ui";
import { Reading, REFRESH_MILLIS, Tags } from "./shared";
import { addressOf, tagList } from "./view";

/** The newest value of each field of each series. */
export function Latest({ measurements, onDeleted }: { measurements: readonly Measurement[]; onDeleted(): void }) {
  const words = t().telemetry;
  const filter = query("find");
  const only = measurements.find((one) => one.name === query("in"))?.name ?? "";
  const series = usePaged(
    (page, signal) => call("GET /history/latest", { query: { ...page, filter, measurement: only }, signal }),
    [filter, only],
    REFRESH_MILLIS,
  );
  const rows = series.items.flatMap(({ measurement, tags, values }) =>
    values.map((reading, index) => ({ measurement, tags, ...reading, isFirst: index === 0 })),
  );
  type Row = (typeof rows)[number];
  const href = (row: Row) => addressOf({ charts: [{ ...row, tags: tagList(row.tags) }] });
  const remove = (name: string, tag: string[]) =>
    confirm({
      title: tag.length > 0 ? words.deleteSeries : words.deleteMeasurement,
      text: tag.length > 0 ? words.deleteSeriesText(name, cut(tag.join(", "), 200)) : words.deleteMeasurementText(name),
      verb: words.delete,
      done: words.deleted,
      async act() {
        await call("DELETE /history/measurements/{name}", { path: { name }, query: { tag } });
        series.refresh();
        onDeleted();
      },
    });
  const columns: Column<Row>[] = [
    {
      key: "measurement",
      title: words.measurement,
      width: "14%",
      wide: true,
      cell: (row) => <Name of={row.measurement} />,
    },
    {
      key: "series",
      title: words.series,
      width: "34%",
      cell: (row) => (Object.keys(row.tags).length > 0 ? <Tags of={row.tags} /> : <Name of={row.measurement} />),
    },
    {
      key: "field",
      title: words.field,
      cell: (row) => (
        <A href={href(row)}>
          <Name of={row.field} />
        </A>
      ),
    },
    { key: "value", title: t().system.value, end: true, cell: (row) => <Reading of={row.value} /> },
    { key: "age", title: words.updated, width: "11rem", end: true, wide: true, cell: (row) => <Ago of={row.time} /> },
  ];
  if (may("administrator")) {
    columns.push({
      key: "actions",
      title: t().common.actions,
      head: <span class="hidden-text">{t().common.actions}</span>,
      width: "3.25rem",
      cell: (row) =>
        row.isFirst && (
          <Button
            kind="plain"
            small
            icon={Trash2}
            label={words.deleteSeries}
            onClick={() => remove(row.measurement, tagList(row.tags))}
          />
        ),
    });
  }
  return (
    <>
      <div class="row">
        <SearchField label={words.searchSeries} value={filter} onSearch={(find) => setQuery({ find })} />
        <div>
          <Select
            label={words.measurement}
            value={only}
            options={[
              ["", words.allMeasurements],
              ...measurements.map((one) => [one.name, cut(one.name, 30)] as const),
            ]}
            onChange={(name) => setQuery({ in: name })}
          />
        </div>
        {only && may("administrator") && (
          <span class="row-end">
            <Button kind="danger" icon={Trash2} onClick={() => remove(only, [])}>
              {words.deleteMeasurement}
            </Button>
          </span>
        )}
      </div>
      <Card flush>
        <List
          of={{ ...series, items: rows }}
          label={words.latest}
          columns={columns}
          rowKey={href}
          href={href}
          empty={<Empty icon={SearchX} title={words.noSeries} />}
        />
      </Card>
    </>
  );
}
