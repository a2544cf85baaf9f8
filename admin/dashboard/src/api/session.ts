import { effect, signal } from "@preact/signals";
import { ROOT } from "../root";
import type { Session } from "./types";

/** Who is signed in. */
export type SignedIn = Pick<Session, "token" | "expiresAt" | "role" | "passwordChangeRequired"> & {
  username: string;
  singleSignOn?: true;
  /** The user has chosen to stay signed in on this device. */
  persistent?: boolean;
};

const KEY = "relais.session";
/** With the path prefix, because several brokers behind one proxy share the browser's storage. */
const PERSISTENT_KEY = KEY + ROOT;

/** null: nobody. Other tabs are asked before anybody is: see `askTabs`. */
export const session = signal<SignedIn | null>(parse(sessionStorage.getItem(KEY)) ?? persistentSession());

/** Why nobody is signed in, if somebody was: the token is over, or its owner left. The page that is open stays. */
export const ended = signal<"over" | "left" | null>(null);

const tabs = new BroadcastChannel("relais.session");

// Unless the user stays signed in, only this tab keeps the token (sessionStorage), so it is gone when the browser
// closes. A new tab requests it from the other tabs.
tabs.onmessage = ({ data }: MessageEvent<{ ask?: true; session?: SignedIn; left?: string }>) => {
  if (data.ask && session.value) {
    tabs.postMessage({ session: session.value });
  } else if (data.session && !session.value && ended.value === null) {
    keep(data.session);
  } else if (data.left && session.value?.token === data.left) {
    forget("left");
  }
};

/** Waits for another tab's session, but not long. */
export async function askTabs(): Promise<void> {
  if (session.value) {
    return;
  }
  tabs.postMessage({ ask: true });
  await new Promise((resolve) => setTimeout(resolve, 120));
}

function persistentSession(): SignedIn | null {
  return parse(localStorage.getItem(PERSISTENT_KEY));
}

function parse(stored: string | null): SignedIn | null {
  try {
    return JSON.parse(stored ?? "null");
  } catch {
    return null; // somebody else's text under our key: sign in again
  }
}

export function keep(now: SignedIn): void {
  if (now.persistent) {
    localStorage.setItem(PERSISTENT_KEY, JSON.stringify(now));
  } else {
    sessionStorage.setItem(KEY, JSON.stringify(now));
  }
  ended.value = null;
  session.value = now;
}

export function forget(why: "over" | "left"): void {
  sessionStorage.removeItem(KEY);
  // Another tab may have signed in again since.
  if (persistentSession()?.token === session.value?.token) {
    localStorage.removeItem(PERSISTENT_KEY);
  }
  ended.value = why;
  session.value = null;
}

/** Forgets an account's unsaved work when it signs out, or when another account signs in after its session has expired. */
export function whenAccountLeaves(clear: () => void): void {
  let last = session.peek()?.username;
  effect(() => {
    const now = session.value?.username;
    if (now === undefined ? ended.value === "left" : now !== last) {
      clear();
    }
    last = now ?? last;
  });
}

export function tellTabsThatWeLeft(token: string): void {
  tabs.postMessage({ left: token });
}

const RANK = { viewer: 0, operator: 1, administrator: 2 } as const;

export function may(role: keyof typeof RANK): boolean {
  return session.value !== null && RANK[session.value.role] >= RANK[role];
}
