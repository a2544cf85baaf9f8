import { call } from "../../api/call";
import type { SetAside } from "../../api/types";
import { all, useAsked } from "../../api/use";
import { t } from "../../text";

const REFRESH_MILLIS = 2_000;
const LISTS_MAX = 10_000;

export type Kind = "sink" | "bridge" | "webhook";

export type SetAsideLists = {
  /** The lists of a configured destination. There can be several while the nodes of a cluster configure it differently. */
  of(entry: string): SetAside[];
  /** The lists of destinations that are no longer configured. */
  removed: SetAside[];
  refresh(): void;
};

/** Polls the destinations of one kind, or of all kinds, that have set-aside messages. */
export function useSetAside(kind?: Kind): SetAsideLists {
  const { data, refresh } = useAsked(
    (signal) => all((query) => call("GET /set-aside", { query, signal }), LISTS_MAX, signal),
    [],
    REFRESH_MILLIS,
  );
  const lists = data?.items.filter((list) => kind === undefined || list.kind === kind) ?? [];
  return {
    of: (entry) => lists.filter((list) => list.configured && list.entry === entry),
    removed: lists.filter((list) => !list.configured),
    refresh,
  };
}

export function pathOf({ kind, name }: SetAside): { kind: string; name: string } {
  return { kind, name };
}

export function labelOf(list: SetAside): string {
  const kinds: Record<string, string> = t().setAside.kinds;
  return `${kinds[list.kind] ?? list.kind} ${list.name}`;
}
