import type { JSX } from "preact";
import type { BoardTile } from "../../api/types";
import { at } from "../../route";
import { t } from "../../text";
import { A, cut, Notice } from "../../ui";
import { CardHead, type Figure, Figures } from "./card-parts";
import { conditionOf, currentValue, deviceName, type Filled, hasOwnTitle, tileLabel, tileTitle } from "./cards";
import { Control } from "./control";
import { tileReading } from "./readings";
import { Sparkline } from "./sparkline";
import { ageClass, Flags, isOld } from "./status";
import "./home.css";

type Props = {
  card: readonly Filled[];
  isCurrent: boolean;
  /** Without it, the card has neither controls nor a link. */
  refresh: (() => void) | undefined;
  /** With it, the card is being edited, and lists its tiles. */
  tileActions: ((tile: BoardTile) => JSX.Element) | undefined;
};

/** Whether a tile shows something like On or Open, or is a button. */
function isState({ tile, values: { live } }: Filled): boolean {
  const actions = live?.control?.commands.map((command) => command.action) ?? [];
  return !!tile.states?.length || live?.deviceClass === "cover" || actions.some((action) => action !== "level");
}

/** The compact tiles of one device: its main state in the head, then its measurements, then further controls. */
export function CompactCard({ card, isCurrent, refresh, tileActions }: Props): JSX.Element | null {
  const [first] = card;
  if (!first) {
    return null;
  }
  const figureOf = (filled: Filled): Figure => ({
    label: tileLabel(filled),
    text: tileReading(currentValue(filled.values), filled.tile, filled.values.live),
    ageClass: ageClass(conditionOf([filled], isCurrent)),
  });
  const controlOf = (filled: Filled, name: string): JSX.Element | undefined => {
    const { live } = filled.values;
    const { device, entity } = filled.tile;
    return refresh && live?.control ? (
      <Control
        of={live.control}
        device={device ?? ""}
        entity={entity ?? ""}
        name={name}
        state={live}
        refresh={refresh}
      />
    ) : undefined;
  };
  const states = card.filter(isState);
  const main = !tileActions && states.length === 1 ? states.find((filled) => !hasOwnTitle(filled)) : undefined;
  const others = card.filter((filled) => filled !== main);
  const isRow = (filled: Filled): boolean => !!tileActions || (!!refresh && !!filled.values.live?.control);
  const { live } = (main ?? first).values;
  const condition = conditionOf(card, isCurrent);
  const cause = (card.find(({ values }) => values.live?.status === condition.status) ?? first).values;
  const name = deviceName(first);
  const sparkline = tileActions ? undefined : card.find(({ values }) => values.sparkline);
  const problem = card.find(({ values }) => values.problem)?.values.problem;
  const lacksValues = card.every(
    ({ tile, values }) => !tile.measurement && !values.live?.control && currentValue(values) === undefined,
  );
  return (
    <>
      <CardHead
        deviceClass={live?.deviceClass}
        isOn={!!main && currentValue(main.values) === true && !isOld(conditionOf([main], isCurrent))}
        name={
          refresh && live?.source && !live.source.removed ? (
            <A href={at("/devices/named/:id", { id: first.tile.device ?? "" })}>{cut(name)}</A>
          ) : (
            cut(name)
          )
        }
        state={main && figureOf(main)}
        isBatteryLow={!!live?.source?.batteryLow}
      >
        {main && controlOf(main, name)}
      </CardHead>
      <Flags
        of={condition}
        since={cause.live?.updatedAt ?? cause.latest[0]?.values[0]?.time}
        isRemoved={live?.source?.removed}
      />
      {problem && <Notice tone="warn">{problem}</Notice>}
      <Figures of={others.filter((filled) => !isRow(filled)).map(figureOf)} />
      {lacksValues && <p class="quiet small">{t().home.notStored}</p>}
      {sparkline && <Sparkline of={sparkline.values.sparkline as [number, number][]} label={tileLabel(sparkline)} />}
      {others.filter(isRow).map((filled, index) => {
        const figure = figureOf(filled);
        return (
          <div class="home-row" key={`${index} ${filled.tile.entity}`}>
            <span class="quiet small">{cut(figure.label, 40)}</span>
            <strong class={figure.ageClass}>{figure.text}</strong>
            {tileActions ? tileActions(filled.tile) : controlOf(filled, tileTitle(filled))}
          </div>
        );
      })}
    </>
  );
}
