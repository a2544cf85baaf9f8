import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { ChartLine } from "lucide";
import type { DiscoveredDevice } from "../../api/types";
import { go, route } from "../../route";
import { t } from "../../text";
import { duration, period } from "../../text/format";
import { Button, Card, cut, Empty } from "../../ui";
import { Curve } from "../telemetry/curve";
import { DeviceIndex } from "../telemetry/subjects";
import { addressOf, bounds, millisOf, type Range, viewOf } from "../telemetry/view";
import { entityName } from "./readings";

const DAY: Range = { length: 86_400_000, end: null };
const LENGTHS = ["1h", "1d", "7d", "30d", "365d"].map((text) => millisOf(text)!);
/** Further charts load on request, because each one is a query. */
const CHARTS_AT_FIRST = 6;

/** A chart of each recorded value of a device. The time range is in the URL. */
export function DeviceCharts({ device }: { device: DiscoveredDevice }): JSX.Element {
  const words = t().telemetry;
  const [showsAll, setShowsAll] = useState(false);
  const recorded = device.entities.flatMap((entity) => (entity.history ? { entity, choice: entity.history } : []));
  const devices = useMemo(
    () => new DeviceIndex([device]),
    [device.availability, JSON.stringify(recorded.map(({ choice }) => choice))],
  );
  const main = recorded.filter(({ entity }) => !entity.minor);
  const shown = showsAll ? recorded : (main.length > 0 ? main : recorded).slice(0, CHARTS_AT_FIRST);
  const range = viewOf(route.value.query).range ?? DAY;
  const setRange = (next: Range): void => go(`${route.value.path}?${new URLSearchParams(bounds(next))}`, "step");
  const lengths = (
    <div class="device-ranges" role="group" aria-label={words.range}>
      {LENGTHS.map((length) => (
        <button
          key={length}
          type="button"
          aria-pressed={range.end === null && range.length === length}
          onClick={() => setRange({ length, end: null })}
        >
          {duration(length / 1_000)}
        </button>
      ))}
    </div>
  );
  return (
    <Card title={t().frame.pages.history} actions={recorded.length > 0 && lengths}>
      {recorded.length === 0 && (
        <Empty icon={ChartLine} title={words.deviceNotRecorded}>
          <p>{words.deviceNotRecordedText}</p>
        </Empty>
      )}
      {range.end !== null && <p class="quiet small num">{period(range.end - range.length, range.end)}</p>}
      {shown.map(({ entity, choice }) => (
        <div class="device-chart" key={entity.id}>
          <Curve
            choices={[choice]}
            devices={devices}
            namesDevices={false}
            range={range}
            aggregate="auto"
            height={150}
            onZoom={setRange}
          />
          <Button
            kind="plain"
            small
            icon={ChartLine}
            label={words.openValueInHistory(cut(entityName(entity)))}
            href={addressOf({ charts: [choice], range })}
          />
        </div>
      ))}
      {shown.length < recorded.length && (
        <Button small onClick={() => setShowsAll(true)}>
          {words.moreCharts(recorded.length - shown.length)}
        </Button>
      )}
    </Card>
  );
}
