import type { JSX } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { ChartLine } from "lucide";
import type { DiscoveredDevice } from "../../api/types";
import { useAsked } from "../../api/use";
import { go, route } from "../../route";
import { t } from "../../text";
import { duration, period } from "../../text/format";
import { Button, Card, cut, Empty, Loading } from "../../ui";
import { Curve, fittingRange } from "../telemetry/curve";
import { DeviceIndex } from "../telemetry/subjects";
import { addressOf, bounds, type Choice, LAST_HOUR, LENGTHS, millisOf, type Range, viewOf } from "../telemetry/view";
import { entityName } from "./readings";

const DAY: Range = { length: 86_400_000, end: null };
const BUTTON_LENGTHS = ["1h", "1d", "7d", "30d", "365d"].map((text) => millisOf(text)!);
const REFIT_MILLIS = 15_000;
/** Further charts load on request, because each one is a query. */
const CHARTS_AT_FIRST = 6;

/** A chart of each recorded value of a device. The time range is in the URL, or else fits the values. */
export function DeviceCharts({ device }: { device: DiscoveredDevice }): JSX.Element {
  const words = t().telemetry;
  const [showsAll, setShowsAll] = useState(false);
  const recorded = device.entities.flatMap((entity) => (entity.history ? { entity, choice: entity.history } : []));
  const devices = useMemo(
    () => new DeviceIndex([device]),
    [device.availability, JSON.stringify(recorded.map(({ choice }) => choice))],
  );
  const main = recorded.filter(({ entity }) => !entity.minor);
  const shownAtFirst = (main.length > 0 ? main : recorded).slice(0, CHARTS_AT_FIRST);
  const shown = showsAll ? recorded : shownAtFirst;
  const chosenRange = viewOf(route.value.query).range;
  const fitted = useFittedRange(chosenRange ? [] : shownAtFirst.map(({ choice }) => choice));
  const range = chosenRange ?? fitted;
  // The button for the fitted range stays after the user has chosen another range.
  const fittedLength = useRef(DAY.length);
  fittedLength.current = chosenRange ? fittedLength.current : (fitted?.length ?? DAY.length);
  const buttonLengths = [...new Set([...BUTTON_LENGTHS, fittedLength.current])].sort((first, second) => first - second);
  const setRange = (next: Range): void => go(`${route.value.path}?${new URLSearchParams(bounds(next))}`, "step");
  const lengths = (
    <div class="device-ranges" role="group" aria-label={words.range}>
      {buttonLengths.map((length) => (
        <button
          key={length}
          type="button"
          aria-pressed={range?.end === null && range.length === length}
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
      {recorded.length > 0 && !range && <Loading />}
      {range && range.end !== null && <p class="quiet small num">{period(range.end - range.length, range.end)}</p>}
      {range &&
        shown.map(({ entity, choice }) => (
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

/** Returns undefined until the range is known. If the queries fail, the charts show one day and report the failure. */
function useFittedRange(choices: readonly Choice[]): Range | undefined {
  const fitted = useAsked(
    async (signal) => {
      const lengths = LENGTHS.slice(1);
      const range = await fittingRange(choices, lengths, signal, ["-1d", "-30d", "-365d"]);
      if (range && range.length > LAST_HOUR.length) {
        return range;
      }
      // The steps of a whole day are too coarse for the age of a new device.
      return (await fittingRange(choices, lengths, signal, ["-1h"])) ?? { length: lengths[0]!, end: null };
    },
    [JSON.stringify(choices)],
    REFIT_MILLIS,
  );
  return fitted.data ?? (fitted.failure ? DAY : undefined);
}
