import { SearchX, Trash2 } from "lucide";
import { call, Failure } from "../../api/call";
import { may } from "../../api/session";
import type { LatestValues, Measurement } from "../../api/types";
import { useAction, useAsked, usePaged } from "../../api/use";
import { query, setQuery } from "../../route";
import { t } from "../../text";
import { A, Ago, Button, Card, type Column, confirm, cut, Empty, List, Name, Problem, SearchField, Select } from "../../ui";
import { reading, statesOf, translated } from "../home/readings";
import { measurementOptions } from "./candidates";
import { allMeasurements, allRules, Reading, REFRESH_MILLIS, Tags } from "./shared";
import type { DeviceIndex } from "./subjects";
import { addressOf, type Choice, tagList } from "./view";
import { num } from "../../text/format";

const SEARCHED_PER_REQUEST = 1_000;

/** Says how much a deletion removes. A deletion must also work if the history is too busy or too large to count it. */
async function describeAmount(measurement: string, tag: string[]): Promise<string> {
  const words = t().telemetry;
  try {
    const { points, summaries } = await call("DELETE /history/points", { query: { measurement, tag, from: "0", to: "2199-12-31", dryRun: true } });
    return `${words.pointCount(num(points))}${summaries > 0 ? ` ${words.wholeSummaries(num(summaries))}` : ""}`;
  } catch (error) {
    if (error instanceof Failure) {
      return words.pointsUncounted;
    }
    throw error;
  }
}

/** The newest value of each field of each series. */
export function Latest({
  measurements,
  devices,
  onDeleted,
}: {
  measurements: readonly Measurement[];
  devices: DeviceIndex;
  onDeleted(): void;
}) {
  const words = t().telemetry;
  const filter = query("find");
  const only = measurements.find((one) => one.name === query("in"))?.name ?? "";
  const contains = (text: string) => text.toLowerCase().includes(filter.toLowerCase());
  // The node searches measurements and tags. It knows no device names, so a search for those happens here.
  const searchesNames = measurements.some(
    ({ name }) => !contains(name) && devices.valuesIn(name).some(({ deviceName }) => contains(deviceName)),
  );
  const matches = ({ measurement, tags, values }: LatestValues) =>
    [measurement, ...Object.entries(tags).flat()].some(contains) ||
    values.some(({ field }) => contains(devices.find({ measurement, field, tags: tagList(tags) })?.deviceName ?? ""));
  const series = usePaged(
    async (page, signal) => {
      const search = searchesNames ? { limit: SEARCHED_PER_REQUEST } : { filter };
      const found = await call("GET /history/latest", { query: { ...page, ...search, measurement: only }, signal });
      return searchesNames ? { ...found, items: found.items.filter(matches) } : found;
    },
    [filter, only, searchesNames],
    REFRESH_MILLIS,
  );
  const rows = series.items.flatMap(({ measurement, tags, values }) =>
    values.map((latest, index) => {
      const choice = { measurement, field: latest.field, tags: tagList(tags) };
      return { measurement, tags, ...latest, choice, recorded: devices.find(choice), isFirst: index === 0 };
    }),
  );
  const rules = useAsked((signal) => allRules(signal), []).data;
  const unitOf = ({ measurement, field }: Choice) => {
    const unit = rules?.find(({ name }) => name === measurement)?.definition.fields?.find((one) => (one.name ?? one.from) === field)?.unit;
    return unit ? ` ${cut(unit, 20)}` : "";
  };
  type Row = (typeof rows)[number];
  const href = (row: Row) => addressOf({ charts: [row.choice] });
  const removing = useAction(async (name: string, tags?: Record<string, string>) => {
    const measurement = (await allMeasurements(new AbortController().signal)).find((one) => one.name === name);
    const shown = cut(tagList(tags ?? {}).join(", "), 200);
    const text = tags ? words.deleteSeriesText(name, shown || words.withoutTags) : words.deleteMeasurementText(name);
    // An empty value selects the series that lack a tag.
    const tag = tags ? (measurement?.tags ?? []).map((key) => `${key}:${tags[key] ?? ""}`) : [];
    const sentences = [
      measurement && !tags && words.seriesCount(num(measurement.series)),
      await describeAmount(name, tag),
      text,
    ];
    void confirm({
      title: tags ? words.deleteSeries : words.deleteMeasurement,
      text: sentences.filter(Boolean).join(" "),
      verb: words.delete,
      done: words.deleted,
      async act() {
        await call("DELETE /history/measurements/{name}", { path: { name }, query: tags ? { tag: tagList(tags), exact: true } : {} });
        series.refresh();
        onDeleted();
      },
    });
  });
  const columns: Column<Row>[] = [
    {
      key: "series",
      title: words.deviceOrSeries,
      width: "30%",
      cell: ({ recorded, tags, measurement }) =>
        recorded || Object.keys(tags).length === 0 ? (
          <Name of={recorded?.deviceName ?? devices.measurementName(measurement)} />
        ) : (
          <Tags of={tags} />
        ),
    },
    {
      key: "field",
      title: words.field,
      cell: (row) => (
        <A href={href(row)}>
          <Name of={devices.fieldName(row.choice)} />
        </A>
      ),
    },
    {
      key: "value",
      title: t().system.value,
      end: true,
      cell: ({ recorded, value, choice }) =>
        recorded ? (
          <bdi class="num">
            {reading(translated(value, recorded.entity.deviceClass), (recorded.entity.recorded ?? recorded.entity).unit, statesOf(recorded.entity))}
          </bdi>
        ) : (
          <bdi>
            <Reading of={value} />
            {typeof value === "number" && unitOf(choice)}
          </bdi>
        ),
    },
    {
      key: "measurement",
      title: words.measurement,
      wide: true,
      cell: (row) => (
        <span class="quiet">
          <Name of={row.measurement} />
        </span>
      ),
    },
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
            onClick={() => void (removing.busy || removing.run(row.measurement, row.tags))}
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
            options={[["", words.allMeasurements], ...measurementOptions(measurements, devices)]}
            onChange={(name) => setQuery({ in: name })}
          />
        </div>
        {only && may("administrator") && (
          <span class="row-end">
            <Button kind="danger" icon={Trash2} busy={removing.busy} onClick={() => void removing.run(only)}>
              {words.deleteMeasurement}
            </Button>
          </span>
        )}
      </div>
      {removing.failure && <Problem of={removing.failure} />}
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
