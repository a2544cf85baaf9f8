type Case = Partial<
  Record<"tab" | "topic" | "filter" | "clientId" | "username" | "address" | "listener", string | null | undefined>
> & {
  qos?: number | string | undefined;
  retain?: boolean | undefined;
  /** Explains who receives a message, whoever publishes it. */
  recipientsOnly?: boolean;
  /** Fills in the form without asking, because something is missing. */
  incomplete?: boolean;
};

/** The address of the Explain page for everything that is known about a case. An `address` may have a port. */
export function explainLink(known: Case): string {
  const address = known.address?.replace(/^\[(.*)]:\d+$|^([^:]*):\d+$/, "$1$2");
  const given = Object.entries({ ...known, address }).flatMap(([name, value]) =>
    value ? [[name, String(value)]] : [],
  );
  return `/explain?${new URLSearchParams(given)}`;
}
