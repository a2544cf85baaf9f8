import { computed, signal } from "@preact/signals";
import { useCallback, useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Failure } from "./call";
import { awaySince, isExcused, returns } from "./live";
import { type Load, type Polled, Poller, type Staleness } from "./poller";

/** The state of a request. The last data stays while it is refreshed. */
export type Asked<T> = {
  data: T | undefined;
  failure: Failure | null;
  loading: boolean;
  /** Whether the data may no longer be true, because its refresh is slow or has failed. */
  stale: boolean;
  refresh(): void;
};

type PollerState = { readonly value: Polled<unknown> };

/** The states of all pollers on the page. */
const mounted = signal<readonly PollerState[]>([]);

/** The age of the oldest stale data on the page, and the most serious reason; undefined while all data is current. */
export const oldestStale = computed((): Staleness | undefined => {
  const stale = mounted.value.flatMap((state) => state.value.staleness ?? []);
  const reason = stale.some((staleness) => staleness.reason === "failed") ? "failed" : "slow";
  return stale.length === 0 ? undefined : { reason, since: Math.min(...stale.map(({ since }) => since)) };
});

/** Requests data when `asking` changes, when the node is back, and every `everyMillis` while the page is visible. */
export function useAsked<T>(
  ask: (signal: AbortSignal) => Promise<T>,
  asking: readonly unknown[],
  everyMillis?: number,
): Asked<T> {
  return usePoller<T>((signal) => ask(signal), asking, everyMillis).asked;
}

function usePoller<T>(
  load: Load<T>,
  asking: readonly unknown[],
  everyMillis: number | undefined,
): { poller: Poller<T>; asked: Asked<T> } {
  const latestLoad = useRef(load);
  latestLoad.current = load;
  const poller = useMemo(
    () =>
      new Poller<T>(
        (signal, previous) => latestLoad.current(signal, previous),
        () => document.visibilityState === "visible",
      ),
    asking,
  );
  const latestPoller = useRef(poller);
  latestPoller.current = poller;
  const refresh = useCallback(() => latestPoller.current.refresh(), []);

  useEffect(() => poller.setInterval(everyMillis), [poller, everyMillis]);
  useEffect(() => poller.refresh(), [poller, returns.value]);
  useEffect(() => {
    const poll = (): void => poller.poll();
    document.addEventListener("visibilitychange", poll);
    mounted.value = [...mounted.peek(), poller.state];
    return (): void => {
      poller.stop();
      document.removeEventListener("visibilitychange", poll);
      mounted.value = mounted.peek().filter((state) => state !== poller.state);
    };
  }, [poller]);

  const { data, failure, loading, staleness } = poller.state.value;
  // The frame reports an unreachable node once for the whole page. When the node is back, that failure is obsolete.
  const returnsAtFailure = useMemo(() => returns.peek(), [failure]);
  const isHidden = failure?.status === 0 && isExcused(returnsAtFailure);
  const stale = staleness !== null || awaySince.value !== undefined;
  return { poller, asked: { data, failure: isHidden ? null : failure, loading, stale, refresh } };
}

export type Page<T> = { items: T[]; next?: string | null };

export type Paged<T> = Omit<Asked<T[]>, "data"> & {
  items: readonly T[];
  /** Whether a response has arrived. */
  known: boolean;
  /** Whether the API has more items. */
  hasMore: boolean;
  /** Requests the next page, if there is one, after the request in flight. */
  more(): void;
};

const PAGE = 100;
const PAGE_MAX = 1_000;
/** A refresh keeps at most this many rows. */
const REFRESHED_MAX = 5_000;
const NO_ITEMS: readonly never[] = [];

/** A list of the API, page by page. */
export function usePaged<T>(
  ask: (page: { limit: number; cursor?: string | undefined }, signal: AbortSignal) => Promise<Page<T>>,
  asking: readonly unknown[],
  everyMillis?: number,
): Paged<T> {
  const { poller, asked } = usePoller<Page<T>>(
    (signal, previous) => all(ask, Math.min(Math.max(PAGE, previous?.items.length ?? 0), REFRESHED_MAX), signal),
    asking,
    everyMillis,
  );
  const more = useMemo(() => {
    const loadNextPage: Load<Page<T>> = async (signal, previous = { items: [] }) => {
      if (!previous.next) {
        return previous;
      }
      const page = await ask({ limit: PAGE, cursor: previous.next }, signal);
      return { items: [...previous.items, ...page.items], next: page.next ?? null };
    };
    return (): void => {
      if (poller.state.peek().data?.next) {
        poller.refresh(loadNextPage);
      }
    };
  }, [poller]);
  const { data, ...state } = asked;
  return { ...state, items: data?.items ?? NO_ITEMS, known: data !== undefined, hasMore: !!data?.next, more };
}

/** The first `wanted` items, by as few calls as the API allows. */
export async function all<T>(
  ask: (page: { limit: number; cursor?: string | undefined }, signal: AbortSignal) => Promise<Page<T>>,
  wanted: number,
  signal: AbortSignal,
): Promise<Page<T>> {
  const items: T[] = [];
  let cursor: string | undefined;
  for (;;) {
    const page = await ask({ limit: Math.min(PAGE_MAX, wanted - items.length), cursor }, signal);
    items.push(...page.items);
    cursor = page.next ?? undefined;
    if (cursor === undefined || items.length >= wanted) {
      return { items, next: cursor ?? null };
    }
  }
}

function failureOf(error: unknown): Failure {
  if (error instanceof Failure) {
    return error;
  }
  throw error;
}

/** Does something that changes the broker: whether it is under way, and why it failed. */
export function useAction<A extends unknown[]>(
  act: (...given: A) => Promise<void>,
): { run(...given: A): Promise<boolean>; busy: boolean; failure: Failure | null; clear(): void } {
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<Failure | null>(null);
  return {
    busy,
    failure,
    clear: () => setFailure(null),
    async run(...given) {
      setBusy(true);
      setFailure(null);
      try {
        await act(...given);
        return true;
      } catch (error) {
        setFailure(failureOf(error));
        return false;
      } finally {
        setBusy(false);
      }
    },
  };
}
