import { signal } from "@preact/signals";
import { Failure } from "./call";

/** Data is stale once its refresh takes this long, or half of the polling interval if that is longer. */
const SLOW_MILLIS = 3_000;
/** The same for data that has not been refreshed in time, as in a hidden tab or on a sleeping phone. */
const OVERDUE_SLOW_MILLIS = 500;
/** After these responses, the earlier data no longer exists for this user. */
const GONE_STATUSES = [401, 403, 404];

export type Load<T> = (signal: AbortSignal, previous: T | undefined) => Promise<T>;

/** Why polled data may no longer be true, and when it was requested, in milliseconds since 1970. */
export type Staleness = { reason: "slow" | "failed"; since: number };

export type Polled<T> = {
  data: T | undefined;
  failure: Failure | null;
  loading: boolean;
  staleness: Staleness | null;
};

/**
 * Loads data, and loads it again at an interval. Only one request is in flight at a time, and only `stop` aborts it,
 * so the responses of a slow server still arrive. The interval begins when a request ends.
 */
export class Poller<T> {
  readonly state = signal<Polled<T>>({ data: undefined, failure: null, loading: true, staleness: null });

  readonly #load: Load<T>;
  readonly #isVisible: () => boolean;
  readonly #abort = new AbortController();
  /** The loads that wait for the request in flight. */
  readonly #queued = new Set<Load<T>>();
  #intervalMillis: number | undefined;
  #isInFlight = false;
  #dataRequestedAt = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(load: Load<T>, isVisible: () => boolean) {
    this.#load = load;
    this.#isVisible = isVisible;
  }

  /** Without an interval, the data is loaded only on request, and never counts as stale. */
  setInterval(millis: number | undefined): void {
    this.#intervalMillis = millis;
    if (millis === undefined && this.state.peek().staleness) {
      this.#update({ staleness: null });
    }
    if (!this.#isInFlight) {
      this.#schedule();
    }
  }

  /** Loads now, or once more after the request in flight, which may have begun before a change. */
  refresh(load: Load<T> = this.#load): void {
    if (this.#isInFlight) {
      this.#queued.add(load);
    } else if (!this.#abort.signal.aborted) {
      void this.#run(load);
    }
  }

  /** Polls now, if there is an interval, the page is visible, and no request is in flight. */
  poll(): void {
    if (this.#intervalMillis !== undefined && this.#isVisible() && !this.#isInFlight) {
      this.refresh();
    }
  }

  stop(): void {
    this.#abort.abort();
    clearTimeout(this.#timer);
  }

  async #run(load: Load<T>): Promise<void> {
    const requestedAt = Date.now();
    this.#isInFlight = true;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#markStale("slow"), this.#graceMillis(requestedAt));
    this.#update({ loading: true });
    try {
      this.#onData(await load(this.#abort.signal, this.state.peek().data), requestedAt);
    } catch (error) {
      if (!this.#abort.signal.aborted) {
        this.#onError(error);
      }
    } finally {
      this.#isInFlight = false;
      this.#continue();
    }
  }

  #onData(data: T, requestedAt: number): void {
    const wasSlow = this.#intervalMillis !== undefined && Date.now() - requestedAt > this.#slowMillis();
    this.#dataRequestedAt = requestedAt;
    this.#update({ data, failure: null, staleness: wasSlow ? { reason: "slow", since: requestedAt } : null });
  }

  #onError(error: unknown): void {
    if (error instanceof Failure && GONE_STATUSES.includes(error.status)) {
      this.#update({ data: undefined, failure: error, staleness: null });
      return;
    }
    this.#markStale("failed");
    if (!(error instanceof Failure)) {
      throw error; // a bug in the dashboard, which the browser's console shows
    }
    this.#update({ failure: error });
  }

  #continue(): void {
    const [next] = this.#queued;
    if (next) {
      this.#queued.delete(next);
      this.refresh(next);
    } else {
      this.#update({ loading: false });
      this.#schedule();
    }
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.#intervalMillis !== undefined && !this.#abort.signal.aborted) {
      this.#timer = setTimeout(() => this.poll(), this.#intervalMillis);
    }
  }

  #markStale(reason: Staleness["reason"]): void {
    const { data, staleness } = this.state.peek();
    if (this.#intervalMillis !== undefined && data !== undefined && staleness?.reason !== "failed") {
      this.#update({ staleness: { reason, since: this.#dataRequestedAt } });
    }
  }

  #slowMillis(): number {
    return Math.max(SLOW_MILLIS, (this.#intervalMillis ?? 0) / 2);
  }

  #graceMillis(now: number): number {
    const isOverdue = now - this.#dataRequestedAt > (this.#intervalMillis ?? 0) + 2 * this.#slowMillis();
    return isOverdue ? OVERDUE_SLOW_MILLIS : this.#slowMillis();
  }

  #update(change: Partial<Polled<T>>): void {
    this.state.value = { ...this.state.peek(), ...change };
  }
}
