import { useMemo, useRef } from "preact/hooks";
import { call } from "../api/call";
import { useAsked } from "../api/use";
import { go, query, route } from "../route";
import type { Line, Zoom } from "../ui/Chart";

/** A zoom shows at least this many steps, so that there is a line to see. */
const STEPS_MIN = 3;

/** The period that all charts of the page show. The address holds it, so Back undoes a zoom. */
export function zoomed(): Zoom | null {
  const [, from, to] = /^(\d{1,10})-(\d{1,10})$/.exec(query("zoom")) ?? [];
  return Number(from) < Number(to) ? [Number(from), Number(to)] : null;
}

export function zoomTo(zoom: Zoom | null): void {
  const next = new URLSearchParams(route.value.query);
  if (zoom) {
    next.set("zoom", zoom.join("-"));
  } else {
    next.delete("zoom");
  }
  go(route.value.path + (next.size > 0 ? `?${next}` : ""), "step");
}

export function widened(from: number, to: number, stepSeconds: number): Zoom {
  const margin = Math.max(0, STEPS_MIN * stepSeconds - (to - from)) / 2;
  return [Math.floor(from - margin), Math.ceil(to + margin)];
}

/** Metrics of the last `seconds`, or of the zoomed period. Without `node`, those of the whole cluster. */
export function useMetricHistory<N extends string>(names: readonly N[], seconds: number, node?: string) {
  const zoom = zoomed();
  const [from, to] = zoom?.map((at) => new Date(at * 1_000).toISOString()) ?? [`-${seconds}s`];
  const asked = useAsked(
    (signal) => call("GET /metrics/history", { query: { name: names.join(","), from, to, node }, signal }),
    [from, to, node],
    zoom ? undefined : seconds <= 3_600 ? 5_000 : 60_000,
  );
  // The old picture stays until the new one is there.
  const kept = useRef(asked.data);
  const data = (kept.current = asked.data ?? (asked.failure ? undefined : kept.current));
  const points = (name: N) => (data?.series.find((one) => one.name === name)?.points ?? []) as [number, number][];
  return {
    failure: asked.failure,
    refresh: asked.refresh,
    times: useMemo(() => points(names[0]!).map(([at]) => at / 1_000), [data]),
    line: (label: string, name: N): Line => ({ label, values: points(name).map(([, value]) => value) }),
    onZoom(start: number, end: number) {
      if (data && points(names[0]!).length > 0) {
        zoomTo(widened(start, end, data.stepSeconds));
      }
    },
  };
}
