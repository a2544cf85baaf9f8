import type { JSX } from "preact";
import { t } from "../../text";
import { Ago, cut, Loading, Notice } from "../../ui";
import { LowBattery } from "./card-parts";
import { currentValue, type Filled, tileTitle } from "./cards";
import { TileChart } from "./chart-tile";
import { ClassIcon } from "./class-icon";
import { Control } from "./control";
import { tileReading } from "./readings";
import { Sparkline } from "./sparkline";
import { ageClass, type Condition, Flags, isOld } from "./status";
import "./home.css";

/** Without a device, nothing else says that a value is still true, so an older one shows its age. */
const RECENT_MILLIS = 15 * 60_000;

type Props = { filled: Filled; condition: Condition; refresh: (() => void) | undefined };

/** A tile that is a card of its own. */
export function SingleTile({ filled, condition, refresh }: Props): JSX.Element {
  const { tile, values } = filled;
  const { live } = values;
  const title = tileTitle(filled);
  const awaitsCurves = values.curves.length === 0 && !!tile.measurement && !values.problem;
  return (
    <>
      <h3 class="home-title">
        <ClassIcon of={live?.deviceClass} isOn={live?.value === true && !isOld(condition)} />
        {cut(title)}
        {tile.kind === "chart" && values.latest.length === 1 && (
          <span class={`home-current ${ageClass(condition)}`}>{tileReading(currentValue(values), tile, live)}</span>
        )}
      </h3>
      <Flags of={condition} isRemoved={live?.source?.removed} />
      {live?.source?.batteryLow && <LowBattery />}
      {values.problem && <Notice tone="warn">{values.problem}</Notice>}
      {tile.kind === "chart" && (awaitsCurves ? <Loading /> : <TileChart tile={{ ...tile, title }} values={values} />)}
      {tile.kind === "value" && (
        <div class="home-line">
          <Latest filled={filled} condition={condition} />
          {refresh && live?.control && (
            <Control
              of={live.control}
              device={tile.device ?? ""}
              entity={tile.entity ?? ""}
              name={title}
              state={live}
              refresh={refresh}
            />
          )}
        </div>
      )}
      {values.sparkline && !live?.control && <Sparkline of={values.sparkline as [number, number][]} />}
    </>
  );
}

function Latest({ filled, condition }: Omit<Props, "refresh">): JSX.Element {
  const { tile } = filled;
  const { latest, live } = filled.values;
  const reported = live?.value ?? null;
  const rows =
    reported === null
      ? latest.map(({ tags, values: [last] }) => ({
          label: Object.values(tags).join(" · "),
          shown: last?.value,
          time: last?.time,
        }))
      : [{ label: "", shown: reported, time: live?.updatedAt }];
  const showsAge = (time: string | null | undefined): boolean =>
    !!time && (condition.status !== "ok" || (!live?.source && Date.now() - Date.parse(time) > RECENT_MILLIS));
  return (
    <>
      {rows.length === 0 && !live?.control && (
        <p class="quiet">{tile.measurement ? t().values.noValueYet : t().home.notStored}</p>
      )}
      {rows.map(({ label, shown, time }) => (
        <div key={label}>
          <p class={`home-value ${ageClass(condition)}`}>{tileReading(shown, tile, live)}</p>
          {rows.length > 1 && <p class="quiet small">{cut(label)}</p>}
          {showsAge(time) && (
            <p class="quiet small">
              <Ago of={time} />
            </p>
          )}
        </div>
      ))}
    </>
  );
}
