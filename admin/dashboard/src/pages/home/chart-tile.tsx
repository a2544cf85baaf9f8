import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { BoardTile, BoardValuesTile } from "../../api/types";
import { t } from "../../text";
import { value } from "../../text/format";
import { cut } from "../../ui";
import { Chart, type Values } from "../../ui/Chart";
import { aggregateName } from "../telemetry/curve";
import { type Drawing, drawingOf } from "../telemetry/lines";

type Filled = { tile: BoardTile; values: BoardValuesTile };

export function TileChart({ tile, values: { curves } }: Filled): JSX.Element {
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
