/** The keys of a sink, a bridge or the like, as the configuration has them. */
export type Entry = Record<string, unknown>;

/** @param key with dots between sections, like `tls.key` */
export function valueAt(entry: Entry, key: string): unknown {
  return key.split(".").reduce<unknown>((within, step) => (within as Entry | undefined)?.[step], entry);
}

/** An empty text takes the key out, and with it a section that has no other. */
export function withValue(entry: Entry, key: string, value: unknown): Entry {
  const [first = "", ...below] = key.split(".");
  const inner = below.length > 0 ? withValue((entry[first] ?? {}) as Entry, below.join("."), value) : null;
  const next = { ...entry, [first]: inner ?? value };
  if (inner ? Object.keys(inner).length === 0 : value === "") {
    delete next[first];
  }
  return next;
}

/** What the API shows of a secret, and takes in its place. */
export const STORED = "********";

const ADDRESS_KEY = /^(name|type|(.*-)?(url|ca)|insecure|check-host-name)$/;

/**
 * Like `withValue`. The node drops stored secrets if the address changes, so their fields are empty for as long as the
 * address differs from the saved one.
 */
export function edited(entry: Entry, key: string, value: unknown, saved: Entry): Entry {
  const next = withValue(entry, key, value);
  if (!ADDRESS_KEY.test(key)) {
    return next;
  }
  const textOf = (of: Entry, name: string): string => String(of[name] ?? "").replace(name === "insecure" ? /^false$/ : /^$/, "");
  const isSavedAddress = Object.keys({ ...saved, ...next }).every((name) => !ADDRESS_KEY.test(name) || textOf(next, name) === textOf(saved, name));
  return (isSavedAddress ? withStored(next, saved) : JSON.parse(JSON.stringify(next, (_, one: unknown) => (one === STORED ? undefined : one)))) as Entry;
}

/** Fills the empty fields of secrets with those of the saved value. */
function withStored(value: unknown, saved: unknown): unknown {
  if (saved === STORED) {
    return value ?? STORED;
  }
  if (Array.isArray(value) && Array.isArray(saved)) {
    return value.map((row: Entry, index) => (row?.name === (saved[index] as Entry | undefined)?.name ? withStored(row, saved[index]) : row));
  }
  if (!value || typeof value !== "object" || !saved || typeof saved !== "object") {
    return value;
  }
  const keys = Object.keys({ ...saved, ...value });
  const entries = keys.map((key) => [key, withStored((value as Entry)[key], (saved as Entry)[key])]);
  return Object.fromEntries(entries.filter(([, inner]) => inner !== undefined));
}

/** The configuration also takes a list as a text with commas. */
export function listOf(value: unknown): string[] {
  if (Array.isArray(value)) {
    return value.map(String);
  }
  const text = String(value ?? "").replace(/^\[|\]$/g, "");
  return text.split(",").flatMap((one) => one.trim() || []);
}

/** Lines for the configuration file. */
export function yaml(of: Entry): string {
  const indented = (section: unknown, by: string): string => yaml(section as Entry).replace(/^/gm, by);
  return Object.entries(of)
    .map(([key, value]) => {
      if (Array.isArray(value) && typeof value[0] === "object") {
        return [`${key}:`, ...value.map((one) => `  - ${indented(one, "    ").trimStart()}`)].join("\n");
      }
      const isSection = value && typeof value === "object" && !Array.isArray(value);
      return isSection ? `${key}:\n${indented(value, "  ")}` : `${key}: ${JSON.stringify(value)}`;
    })
    .join("\n");
}
