import { useRef, useState } from "preact/hooks";
import { CalendarRange, ChevronLeft, ChevronRight, GitCompareArrows, ListFilter, Pause, Play, Plus, X, ZoomIn, ZoomOut } from "lucide";
import { call, send } from "../../api/call";
import { may } from "../../api/session";
import type { BoardTile, Measurement } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { go, route } from "../../route";
import { t } from "../../text";
import { dateTime, duration, num } from "../../text/format";
import { Button, Card, CheckField, cut, Dialog, FormActions, Problem, Select, TextField, Unanswered } from "../../ui";
import { AddAlarmButton } from "../home/add-alarm";
import { save } from "../save";
import { fieldsOf, measurementOptions, nameOf } from "./candidates";
import { CompareDialog } from "./compare";
import { Curve, fittingRange, mostTelling } from "./curve";
import { aggregateName, exportLabel } from "./panel";
import { DeleteRange } from "./deletions";
import { SeriesDialog } from "./series";
import { DownloadMenu } from "./shared";
import type { Loaded } from "./stored-curves";
import type { DeviceIndex } from "./subjects";
import {
  addressOf,
  aggregating,
  between,
  bounds,
  chartOf,
  CHARTS_MAX,
  type Choice,
  choicesOf,
  keyOf,
  LAST_HOUR,
  LENGTHS,
  LINES_MAX,
  localZone,
  queryOf,
  type Range,
  scaled,
  tagList,
  type View,
  viewOf,
} from "./view";
import { AddToBoard, charting } from "../home/tile-form";

/** The options of a list. The chosen one is always among them, because an address can name anything. */
function options(names: readonly string[], chosen: string, text: (name: string) => string = (name) => cut(name, 50)) {
  return [...new Set([...names, chosen])].map((name) => [name, text(name)] as const);
}

export function Charts({ measurements, devices }: { measurements: readonly Measurement[]; devices: DeviceIndex }) {
  const words = t().telemetry;
  const view = viewOf(route.value.query);
  const { charts, range } = view;
  const isOpen = range === null || charts.length === 0 || charts.some((chart) => chart.field === "");
  const completing = useAsked(
    async (signal) => {
      if (isOpen) {
        const asked = route.peek();
        const given = charts.length > 0 ? charts : [{ measurement: measurements[0]!.name, field: "", tags: [] }];
        const all = await Promise.all(given.map((chart) => (chart.field ? chart : completed(chart, devices, signal))));
        const next = { ...view, charts: all, range: range ?? (await fittingRange([all[0]!], LENGTHS.slice(1), signal)) ?? LAST_HOUR };
        if (route.peek() === asked) {
          go(addressOf(next), "replace");
        }
      }
    },
    [route.value],
  );
  const end = useRef(Date.now());
  const change = (part: Partial<View>) => go(addressOf({ ...view, ...part }), "step");
  const add = () => {
    const last = charts.at(-1)!;
    const shown = charts.filter((one) => one.measurement === last.measurement).map((one) => one.field);
    const field = fieldsOf(measurements.find((one) => one.name === last.measurement)).find(
      (one) => !shown.includes(one),
    );
    change({ charts: [...charts, { measurement: last.measurement, field: field ?? last.field, tags: last.tags }] });
  };
  if (range === null || charts.length === 0 || completing.failure) {
    return <Unanswered of={completing} known={false} />;
  }
  return (
    <>
      <div class="history-bar">
        <RangeBar range={range} end={() => range.end ?? end.current} onChange={(next) => change({ range: next })} />
        <div class="row">
          <Select
            label={words.aggregation}
            value={view.aggregate}
            options={options(Object.keys(words.aggregates), view.aggregate, aggregateName)}
            onChange={(aggregate) => change({ aggregate })}
          />
          <CheckField label={words.compare} checked={view.compare} onChange={(compare) => change({ compare })} />
        </div>
      </div>
      {range.end !== null && (
        <p class="quiet small num">
          {dateTime(range.end - range.length)} – {dateTime(range.end)}
        </p>
      )}
      {charts.map((_, index) => (
        <ChartCard
          view={{ ...view, range }}
          index={index}
          measurements={measurements}
          devices={devices}
          onChange={change}
          onEnd={(millis) => (end.current = millis)}
        />
      ))}
      <div class="row">
        <Button icon={Plus} disabled={charts.length >= CHARTS_MAX} onClick={add}>
          {words.addChart}
        </Button>
        <span class="quiet small row-end history-hint">{words.zoomHint}</span>
      </div>
    </>
  );
}

/** Chooses a field. Of too many series, it chooses one. */
async function completed(chart: Choice, devices: DeviceIndex, signal: AbortSignal): Promise<Choice> {
  const query = { measurement: chart.measurement, tag: chart.tags, limit: LINES_MAX + 1 };
  const { items } = await call("GET /history/latest", { query, signal });
  const values = items[0]?.values ?? [];
  const announced = devices.valuesIn(chart.measurement).map(({ choice }) => choice);
  const best = announced.find(({ field }) => values.some((one) => one.field === field)) ?? mostTelling(values);
  return {
    ...chart,
    field: best?.field ?? "value",
    tags: items.length > LINES_MAX ? tagList(items[0]!.tags) : chart.tags,
  };
}

function RangeBar({ range, end, onChange }: { range: Range; end(): number; onChange(range: Range): void }) {
  const words = t().telemetry;
  const [typing, setTyping] = useState(false);
  const { length } = range;
  const live = range.end === null;
  const chosen = live ? String(length) : "";
  const move = (by: number) => onChange({ length, end: Math.round(end() + by * length) });
  return (
    <div class="row">
      <Select
        label={words.range}
        value={chosen}
        options={options(LENGTHS.map(String), chosen, (one) =>
          one ? words.last(duration(Number(one) / 1_000)) : words.fixedRange,
        )}
        onChange={(one) => onChange({ length: Number(one), end: null })}
      />
      <Button icon={live ? Pause : Play} onClick={() => onChange({ length, end: live ? end() : null })}>
        {live ? t().topics.pause : words.goLive}
      </Button>
      <span class="history-buttons">
        <Button kind="plain" icon={ChevronLeft} label={words.earlier} onClick={() => move(-0.5)} />
        <Button kind="plain" icon={ChevronRight} label={words.later} disabled={live} onClick={() => move(0.5)} />
        <Button kind="plain" icon={ZoomOut} label={words.zoomOut} onClick={() => onChange(scaled(range, 2))} />
        <Button kind="plain" icon={ZoomIn} label={words.zoomIn} onClick={() => onChange(scaled(range, 0.5))} />
        <Button kind="plain" icon={CalendarRange} label={words.chooseDates} onClick={() => setTyping(true)} />
      </span>
      {typing && (
        <RangeDialog start={end() - length} end={end()} onChange={onChange} onClose={() => setTyping(false)} />
      )}
    </div>
  );
}

function RangeDialog({
  start,
  end,
  onChange,
  onClose,
}: {
  start: number;
  end: number;
  onChange(range: Range): void;
  onClose(): void;
}) {
  const words = t().telemetry;
  const local = (at: number) => new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  const [from, setFrom] = useState(local(start));
  const [to, setTo] = useState(local(end + 59_999));
  const isValid = Date.parse(from) < Date.parse(to);
  return (
    <Dialog title={words.chooseDates} onClose={onClose}>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault();
          onChange(between(Date.parse(from), Date.parse(to)));
          onClose();
        }}
      >
        <div class="grid-2">
          <TextField type="datetime-local" label={words.from} value={from} onInput={setFrom} />
          <TextField
            type="datetime-local"
            label={words.to}
            value={to}
            onInput={setTo}
            error={isValid ? undefined : words.endTooEarly}
          />
        </div>
        <FormActions onCancel={onClose} verb={words.show} disabled={!isValid} />
      </form>
    </Dialog>
  );
}

function ChartCard({
  view,
  index,
  measurements,
  devices,
  onChange,
  onEnd,
}: {
  view: View & { range: Range };
  index: number;
  measurements: readonly Measurement[];
  devices: DeviceIndex;
  onChange(part: Partial<View>): void;
  onEnd(millis: number): void;
}) {
  const words = t().telemetry;
  const { charts, range } = view;
  const chart = charts[index]!;
  const choices = choicesOf(chart);
  /** The choice whose series are being chosen. */
  const [filtering, setFiltering] = useState<Choice | null>(null);
  const [isComparing, setComparing] = useState(false);
  const [deletions, setDeletions] = useState(0);
  const [loaded, setLoaded] = useState<readonly Loaded[]>([]);
  const loadedOf = (choice: Choice) => loaded.find((one) => keyOf(one.choice) === keyOf(choice));
  const measurementOf = (choice: Choice) => measurements.find((one) => one.name === choice.measurement);
  const measurement = measurementOf(chart);
  const setChoices = (next: readonly Choice[]) => onChange({ charts: charts.with(index, chartOf(next)) });
  const change = (part: Partial<Choice>) => setChoices([{ ...choices[0]!, ...part }]);
  const download = useAction(async (format: string, localTime: boolean) => {
    for (const choice of choices) {
      const curves = loadedOf(choice);
      const drawn = curves?.now.aggregate ?? "none";
      const form = drawn === "changes" ? { aggregate: "none", previous: true } : aggregating(drawn, range);
      const response = await send("GET /history/export", {
        query: {
          ...queryOf(choice),
          ...bounds(range),
          ...form,
          format,
          label: curves && format === "csv" && form.aggregate !== "none" ? exportLabel(curves) : undefined,
          ...(localTime && { localTime, timeZone: localZone() }),
        },
      });
      save(await response.blob(), `${choice.measurement}-${choice.field}.${format}`);
    }
  });
  const single = choices.length === 1 ? loadedOf(chart) : undefined;
  return (
    <Card>
      <div class="stack">
        <div class="history-choice">
          <div class="row">
            {choices.length === 1 ? (
              <>
                <Select
                  label={words.deviceOrMeasurement}
                  value={chart.measurement}
                  options={measurementOptions([...measurements, { name: chart.measurement }], devices)}
                  onChange={(name) => change({ measurement: name, field: "", tags: [] })}
                />
                <Select
                  label={words.field}
                  value={chart.field}
                  options={options(fieldsOf(measurement), chart.field, (field) =>
                    cut(devices.fieldName({ ...chart, field }), 50),
                  )}
                  onChange={(field) => change({ field })}
                />
                {measurement && measurement.tags.length > 0 && (
                  <Button icon={ListFilter} onClick={() => setFiltering(chart)}>
                    {chart.tags.length > 0 ? words.series : words.allSeries(num(measurement.series))}
                  </Button>
                )}
                {chart.tags.map((tag) => (
                  <Chip
                    text={tag.replace(":", ": ")}
                    onRemove={() => change({ tags: chart.tags.filter((one) => one !== tag) })}
                  />
                ))}
              </>
            ) : (
              choices.map((choice, place) => (
                <Chip
                  text={nameOf(choice, devices)}
                  onFilter={measurementOf(choice)?.tags.length ? () => setFiltering(choice) : undefined}
                  onRemove={() => setChoices(choices.toSpliced(place, 1))}
                />
              ))
            )}
            <Button icon={GitCompareArrows} disabled={chart.field === ""} onClick={() => setComparing(true)}>
              {words.compareWith}
            </Button>
          </div>
          <div class="history-buttons">
            {single && <AddAlarmButton choice={single.choice} devices={devices} />}
            {single && <AddToBoard of={tileOf(single, range, devices)} />}
            <DownloadMenu offersLocalTime onChoose={download.run} />
            {may("administrator") && choices.length === 1 && chart.field !== "" && (
              <DeleteRange choice={chart} range={range} onDeleted={() => setDeletions(deletions + 1)} />
            )}
            {charts.length > 1 && (
              <Button
                kind="plain"
                icon={X}
                label={words.removeChart}
                onClick={() => onChange({ charts: charts.toSpliced(index, 1) })}
              />
            )}
          </div>
        </div>
        {download.failure && <Problem of={download.failure} />}
        {chart.field !== "" && (
          <Curve
            key={deletions}
            choices={choices}
            devices={devices}
            range={range}
            aggregate={view.aggregate}
            compare={view.compare}
            height={charts.length > 1 ? 220 : 340}
            onZoom={(next) => onChange({ range: next })}
            onLoad={(fields) => {
              setLoaded(fields);
              onEnd(Date.parse(fields[0]!.now.to));
            }}
          />
        )}
      </div>
      {filtering && (
        <SeriesDialog
          chart={filtering}
          onChange={(tags) => setChoices(choices.map((one) => (keyOf(one) === keyOf(filtering) ? { ...one, tags } : one)))}
          onClose={() => setFiltering(null)}
        />
      )}
      {isComparing && (
        <CompareDialog
          chosen={choices}
          measurements={measurements}
          devices={devices}
          onChange={setChoices}
          onClose={() => setComparing(false)}
        />
      )}
    </Card>
  );
}

function Chip({ text, onFilter, onRemove }: { text: string; onFilter?: (() => void) | undefined; onRemove(): void }) {
  const words = t().telemetry;
  return (
    <span class="history-tag">
      <bdi>{cut(text)}</bdi>
      {onFilter && <Button kind="plain" small icon={ListFilter} label={words.seriesOf(cut(text))} onClick={onFilter} />}
      <Button kind="plain" small icon={X} label={words.removeOne(cut(text))} onClick={onRemove} />
    </span>
  );
}

/** A tile that draws a field as its chart does. */
function tileOf({ choice, subject, now }: Loaded, range: Range, devices: DeviceIndex): BoardTile {
  const isState = now.aggregate === "changes";
  const states = Array.from(subject.stateNames, (_, number) => subject.stateNames.get(number));
  return {
    ...choice,
    tags: [...choice.tags],
    ...charting(isState ? "last" : (now.aggregate ?? "mean"), range),
    title: devices.find(choice) ? nameOf(choice, devices).slice(0, 200) : "",
    states: isState && states.every((name) => name !== undefined) ? states : null,
  };
}
