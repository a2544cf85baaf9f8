import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { BoardTile, BoardValues, BoardValuesTile } from "../../api/types";
import { t } from "../../text";
import { value } from "../../text/format";
import { Ago, cut, Notice, State } from "../../ui";
import { Chart, type Values } from "../../ui/Chart";
import { aggregateName } from "../telemetry/curve";
import { type Drawing, drawingOf } from "../telemetry/lines";
import { reading } from "./readings";
import "./home.css";

export const REFRESH_MILLIS = 5_000;

export function Tiles({ of, actions }: { of: BoardValues; actions?: ((index: number) => JSX.Element) | undefined }): JSX.Element {
  return (
    <ul class="home-cards home-tiles">
      {of.board.tiles.map((tile, index) => {
        const values = of.tiles[index];
        return (
          <li class={tile.kind === "chart" ? "card home-card is-wide" : "card home-card"}>
            <h2>{cut(tile.title)}</h2>
            {values?.alarms.map((title) => <State tone="bad">{cut(title)}</State>)}
            {values?.problem && <Notice tone="warn">{values.problem}</Notice>}
            {values && (tile.kind === "chart" ? <TileChart tile={tile} values={values} /> : <Latest tile={tile} values={values} />)}
            {actions?.(index)}
          </li>
        );
      })}
    </ul>
  );
}

type Filled = { tile: BoardTile; values: BoardValuesTile };

function Latest({ tile, values: { latest } }: Filled): JSX.Element {
  return (
    <>
      {latest.length === 0 && <p class="quiet">{t().home.noValueYet}</p>}
      {latest.map(({ tags, values: [last] }) => (
        <div>
          <p class="home-value">{reading(last?.value, tile.unit, tile.states)}</p>
          <p class="quiet small">
            {latest.length > 1 && `${cut(Object.values(tags).join(" · "))} · `}
            <Ago of={last?.time} />
          </p>
        </div>
      ))}
    </>
  );
}

function TileChart({ tile, values: { curves } }: Filled): JSX.Element {
  const [drawing, low, high] = useMemo(() => curves.map((one) => drawingOf(one, null)), [curves]);
  const [first] = curves;
  if (!first || !drawing?.lines.length) {
    return <p class="quiet">{t().telemetry.noPoints}</p>;
  }
  const edge = (of: Drawing, label: string): Values => {
    const line = of.lines.find((one) => one.label === label);
    const byTime = new Map(of.times.map((seconds, index) => [seconds, line?.values[index]]));
    return drawing.times.map((seconds) => byTime.get(seconds));
  };
  const states = drawing.states ?? (tile.states?.length ? tile.states : null);
  return (
    <Chart
      label={cut(tile.title)}
      times={drawing.times}
      lines={drawing.lines.map((line) => ({
        ...line,
        label: cut(line.label || aggregateName(tile.aggregate ?? (states ? "last" : "mean")), 40),
        band: low && high && [edge(low, line.label), edge(high, line.label)],
      }))}
      format={states ? (place): string => cut(states[place] ?? "", 30) : value}
      stepped={states !== null || tile.aggregate === "increase"}
      range={[Date.parse(first.from) / 1_000, Date.parse(first.to) / 1_000]}
      unit={tile.unit}
      thresholds={states ? [] : (tile.thresholds ?? [])}
    />
  );
}
