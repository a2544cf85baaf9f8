import type { JSX } from "preact";
import type { BoardTile, BoardValues, BoardValuesTile } from "../../api/types";
import { t } from "../../text";
import { Ago, cut, Notice } from "../../ui";
import { TileChart } from "./chart-tile";
import { ClassIcon } from "./class-icon";
import { Control } from "./control";
import { grouped, sizeOf } from "./layout";
import { reading, statesOf, translated } from "./readings";
import { Sparkline } from "./sparkline";
import { cardClass, type Condition, Flags, isOld, urgency } from "./status";
import "./home.css";

export const REFRESH_MILLIS = 5_000;

type Props = {
  of: BoardValues;
  /** False while the node does not answer. */
  isCurrent: boolean;
  /** Without it, no tile has controls. */
  refresh?: () => void;
  /** With them, the board is being edited, and each tile stays in its room. */
  actions?: ((tile: BoardTile) => JSX.Element) | undefined;
};

type Filled = { tile: BoardTile; values: BoardValuesTile };

/** Trouble first, then room by room. */
export function Tiles({ of, isCurrent, refresh, actions }: Props): JSX.Element {
  const all = of.board.tiles.flatMap((tile, index) => {
    const values = of.tiles[index];
    return values ? { tile, values, index, condition: { status: isCurrent || values.live?.status === "hazard" ? values.live?.status : "unknown", alarms: values.alarms } as const } : [];
  });
  const offline = all.filter((one) => one.tile.device && one.condition.status === "offline" && urgency(one.condition) === 1);
  // One tile on top is enough for a device that is offline.
  const further = [...grouped(offline, (one) => one.tile.device ?? "").values()].flatMap((same) => same.slice(1));
  const troubled = all
    .filter((one) => !actions && urgency(one.condition) > 0 && !further.includes(one))
    .sort((one, other) => urgency(other.condition) - urgency(one.condition));
  const rooms = grouped(all.filter((one) => !troubled.includes(one)), (one) => one.tile.room ?? "");
  const section = (title: string, members: typeof all): JSX.Element => (
    <section class="stack-s" key={title}>
      <h2 class={title || rooms.size > 1 ? "home-room" : "hidden-text"}>{cut(title || t().home.noRoom)}</h2>
      <ul class="home-cards home-tiles">
        {members.map(({ index, ...one }) => (
          <li key={index} data-tile={index} class={`${cardClass(one.condition)} is-${sizeOf(one.tile)}`}>
            <Tile {...one} refresh={actions ? undefined : refresh} />
            {actions?.(one.tile)}
          </li>
        ))}
      </ul>
    </section>
  );
  return (
    <>
      {troubled.length > 0 && section(t().values.attention, troubled)}
      <div class="home-rooms">{[...rooms].map(([title, members]) => section(title, members))}</div>
    </>
  );
}

function Tile({ tile, values, condition, refresh }: Filled & { condition: Condition; refresh: Props["refresh"] }): JSX.Element {
  const { live } = values;
  return (
    <>
      <h3 class="home-title">
        <ClassIcon of={live?.deviceClass} isOn={live?.value === true && !isOld(condition)} />
        {cut(tile.title)}
      </h3>
      <Flags of={condition} />
      {values.problem && <Notice tone="warn">{values.problem}</Notice>}
      {tile.kind === "chart" ? (
        <TileChart tile={tile} values={values} />
      ) : (
        <div class="home-line">
          <Latest tile={tile} values={values} condition={condition} />
          {refresh && live?.control && (
            <Control of={live.control} device={tile.device ?? ""} entity={tile.entity ?? ""} name={tile.title} state={live} refresh={refresh} />
          )}
        </div>
      )}
      {values.sparkline && !live?.control && <Sparkline of={values.sparkline as [number, number][]} />}
    </>
  );
}

function Latest({ tile, values: { latest, live }, condition }: Filled & { condition: Condition }): JSX.Element {
  const reported = live?.value ?? null;
  const states = tile.entity && live?.deviceClass && tile.states?.length ? statesOf({ binary: true, deviceClass: live.deviceClass }) : tile.states;
  const rows =
    reported === null
      ? latest.map(({ tags, values: [last] }) => ({ label: Object.values(tags).join(" · "), shown: last?.value, time: last?.time }))
      : [{ label: "", shown: reported, time: live?.updatedAt }];
  return (
    <>
      {rows.length === 0 && !live?.control && <p class="quiet">{tile.measurement ? t().values.noValueYet : t().home.notStored}</p>}
      {rows.map(({ label, shown, time }) => (
        <div key={label}>
          <p class={isOld(condition) ? "home-value home-old" : "home-value"}>{reading(translated(shown, live?.deviceClass), tile.unit, states)}</p>
          <p class="quiet small">
            {rows.length > 1 && `${cut(label)} · `}
            <Ago of={time} />
          </p>
        </div>
      ))}
    </>
  );
}
