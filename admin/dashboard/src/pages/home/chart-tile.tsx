import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { BoardTile, BoardValuesTile } from "../../api/types";
import { t } from "../../text";
import { cut } from "../../ui";
import { aggregateName, Panel } from "../telemetry/panel";
import { hasOnlyStates } from "../telemetry/segments";
import type { Subject } from "../telemetry/subjects";
import { type Trace, tracesOf } from "../telemetry/traces";
import { statesOf } from "./readings";

const HEIGHT = 180;

type Props = { tile: BoardTile; values: BoardValuesTile };

export function TileChart({ tile, values }: Props): JSX.Element {
  const words = t().telemetry;
  const { traces, band } = useMemo(() => contentOf({ tile, values }), [tile, values, words]);
  return traces.length === 0 ? (
    <p class="quiet">{words.noPoints}</p>
  ) : (
    <Panel label={cut(tile.title)} traces={traces} band={band} height={HEIGHT} />
  );
}

function contentOf({ tile, values: { curves, live } }: Props): { traces: Trace[]; band?: [Trace[], Trace[]] } {
  const deviceClass = live?.deviceClass ?? "";
  const isBinary = typeof live?.value === "boolean";
  const usesDeviceWords = tile.states?.length ? tile.entity && deviceClass : isBinary;
  const states = usesDeviceWords ? statesOf({ binary: true, deviceClass }) : tile.states;
  const subject: Subject = {
    name: tile.title,
    kind: "measurement",
    unit: tile.unit ?? null,
    thresholds: tile.thresholds ?? [],
    stateNames: new Map(states?.entries()),
    deviceClass,
    offlineSince: live?.status === "offline" && live.updatedAt ? Date.parse(live.updatedAt) : undefined,
  };
  const shown =
    curves.find(({ aggregate }) => aggregate === "increase") ??
    curves.find((curve) => curve.aggregate === "changes" && hasOnlyStates(subject, curve)) ??
    curves[0];
  const traces = (shown ? tracesOf(subject, shown, null) : []).map((trace) => ({
    ...trace,
    label: cut(trace.label || (trace.aggregate === "changes" ? t().common.state : aggregateName(trace.aggregate)), 40),
  }));
  const [, low, high] = curves;
  return low && high ? { traces, band: [tracesOf(subject, low, null), tracesOf(subject, high, null)] } : { traces };
}
