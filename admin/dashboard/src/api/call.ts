import { members, noteMissing, ownNode } from "./cluster";
import { forget, session } from "./session";
import type { Calls, Problem } from "./types";
import { noteWarning } from "./warnings";
import { ROOT, segment } from "../root";

/** The API said no, or did not answer. */
export class Failure extends Error {
  /** 0: there was no answer. */
  readonly status: number;
  readonly problem: Problem | null;
  readonly retryAfterSeconds: number | null;
  /** The time that the request waited in vain; null: it did not time out. */
  readonly timeoutSeconds: number | null = null;

  constructor(status: number, problem: Problem | null, retryAfterSeconds: number | null = null) {
    super(problem?.detail ?? problem?.title ?? (status === 0 ? "no answer" : `status ${status}`));
    this.status = status;
    this.problem = problem;
    this.retryAfterSeconds = retryAfterSeconds;
  }

  /** What is wrong with a field of what was sent. */
  at(field: string): string | undefined {
    return this.problem?.errors?.find((error) => error.field === field)?.message;
  }
}

/** A request that only reads fails after this time. */
export const TIMEOUT_SECONDS = 30;

/** The node has not responded within `TIMEOUT_SECONDS`. */
export class Timeout extends Failure {
  override readonly timeoutSeconds = TIMEOUT_SECONDS;

  constructor() {
    super(0, null);
  }
}

type Options<K extends keyof Calls> = {
  path?: Record<Calls[K]["path"], string>;
  query?: Partial<Record<Calls[K]["query"], string | readonly string[] | number | boolean | null | undefined>>;
  body?: Calls[K]["body"];
  /** A body that is no JSON of ours: a file as it is. */
  raw?: { type: string; content: string | ArrayBuffer | Blob };
  signal?: AbortSignal;
  /** An earlier result of `call`. The change fails if the resource has changed since. Null: it must not exist. */
  basedOn?: object | null | undefined;
  /** In place of that of the session. */
  token?: string;
};

/** The `ETag` of each result that had one. */
const versions = new WeakMap<object, string>();

/** Where a call goes: path parameters are encoded, empty query parameters left out, lists repeated. */
export function address<K extends keyof Calls>(name: K, options: Options<K> = {}): string {
  const path = name.slice(name.indexOf(" ") + 1).replace(/\{(\w+)\}/g, (_, parameter: string) => {
    return segment((options.path as Record<string, string>)[parameter] ?? "");
  });
  const query = new URLSearchParams();
  for (const [parameter, value] of Object.entries(options.query ?? {})) {
    if (Array.isArray(value)) {
      value.forEach((one) => query.append(parameter, one));
    } else if (value !== undefined && value !== null && value !== "") {
      query.set(parameter, String(value));
    }
  }
  const asked = query.toString();
  return `${ROOT}/api/v1${path}${asked ? `?${asked}` : ""}`;
}

/** Asks the API. A token that is over leads to the sign-in, and this to a `Failure` of status 401. */
export async function call<K extends keyof Calls>(name: K, options: Options<K> = {}): Promise<Calls[K]["answer"]> {
  const answer = await receive(name, options);
  noteMissing(answer);
  if (name === "GET /nodes") {
    members.value = (answer as Calls["GET /nodes"]["answer"]).items;
  }
  return answer as Calls[K]["answer"];
}

async function receive<K extends keyof Calls>(name: K, options: Options<K>): Promise<unknown> {
  const deadline = new AbortController();
  // A change has no timeout, because it could still take effect after the page has reported a failure.
  const timer = name.startsWith("GET ") ? setTimeout(() => deadline.abort(), TIMEOUT_SECONDS * 1_000) : undefined;
  try {
    const signal = options.signal ? AbortSignal.any([options.signal, deadline.signal]) : deadline.signal;
    const response = await send(name, { ...options, signal });
    const result: unknown = response.status === 204 ? undefined : await response.json();
    const version = response.headers.get("ETag");
    if (version && result) {
      versions.set(result, version);
    }
    return result;
  } catch (error) {
    if (error instanceof Failure || options.signal?.aborted) {
      throw error;
    }
    // Without a timeout, the body was cut off, or is a proxy's page instead of JSON.
    throw deadline.signal.aborted ? new Timeout() : new Failure(0, null);
  } finally {
    clearTimeout(timer);
  }
}

/** The same as `call`, for answers that are no JSON. */
export async function send<K extends keyof Calls>(name: K, options: Options<K> = {}): Promise<Response> {
  const headers: Record<string, string> = {};
  const token = options.token ?? session.value?.token;
  if (token) {
    headers["Authorization"] = `Bearer ${token}`;
  }
  const version = options.basedOn && versions.get(options.basedOn);
  if (version) {
    headers["If-Match"] = version;
  } else if (options.basedOn === null) {
    headers["If-None-Match"] = "*";
  }
  const body = options.raw?.content ?? (options.body === undefined ? null : JSON.stringify(options.body));
  if (body !== null) {
    headers["Content-Type"] = options.raw?.type ?? "application/json";
  }
  let response: Response;
  try {
    response = await fetch(address(name, options), {
      method: name.slice(0, name.indexOf(" ")),
      headers,
      body,
      signal: options.signal ?? null,
      cache: "no-store",
    });
  } catch (error) {
    if (options.signal?.aborted) {
      throw error;
    }
    throw new Failure(0, null);
  }
  if (!response.ok) {
    const failure = await failureOf(response);
    if (failure.status === 401 && token && session.value?.token === token) {
      forget("over");
    }
    throw failure;
  }
  ownNode.value = response.headers.get("Relais-Node") ?? ownNode.peek();
  const measurement = (options.query as { measurement?: string } | undefined)?.measurement;
  noteWarning(JSON.stringify([name, options.path, measurement]), response.headers.get("Relais-Warning"));
  return response;
}

async function failureOf(response: Response): Promise<Failure> {
  const retryAfter = response.headers.get("Retry-After");
  let problem: Problem | null = null;
  if (response.headers.get("Content-Type")?.startsWith("application/problem+json")) {
    problem = (await response.json()) as Problem;
  }
  return new Failure(response.status, problem, retryAfter ? Number(retryAfter) : null);
}
