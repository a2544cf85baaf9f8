export type Seen = { topic: string; payload: string };

/** Last levels that tell the kind of a message, not its source. */
const KIND = /^(state|status|value|data|telemetry|sensor|events?|up|json)$/i;
const QUANTITY = /^(temp|temperature|humidity|pressure|power|energy|voltage|current|battery|speed|co2|pm10|pm25)$/i;
const ID = /\d$|^(0x)?[\da-f:-]{8,}$/i;
/** Levels that say what the next level is. */
const COLLECTION = /^(device|sensor|machine|room|site|line|floor|building|meter|vehicle|node|gateway|station|zone)s?$/i;
/** ESPHome begins its topics with the name of the device. */
const ESPHOME = /^[^/]+\/(sensor|binary_sensor)\/[^/]+\/state$/;
const NAMED = /^\{(.+)\}$/;

/** A rule for a topic and for the others that look like it. Its name is not one of `taken`. */
export function propose(
  chosen: Seen,
  seen: readonly Seen[],
  taken: readonly string[],
): { name: string; filter: string } {
  const levels = chosen.topic.split("/");
  const root = Math.max(0, levels.findIndex(Boolean));
  const last = levels.length - 1;
  const keys = keysOf(chosen.payload);
  if (keys === null && ESPHOME.test(chosen.topic)) {
    return { name: free(nameOf(levels[1]!), taken, "-"), filter: `{device}/${levels[1]}/{field}/state` };
  }
  const endsInKind = KIND.test(levels[last]!);
  const siblings = seen
    .map((one) => ({ payload: one.payload, levels: one.topic.split("/") }))
    .filter((one) => one.levels.length === levels.length && one.levels[root] === levels[root])
    .filter((one) => (!endsInKind || one.levels[last] === levels[last]) && alike(keys, keysOf(one.payload)));

  const field = keys === null ? fieldLevel(levels, endsInKind && last - root >= 3 ? last - 1 : last) : -1;
  const names = new Map<number, string>(field > root ? [[field, "field"]] : []);
  // More devices will come, so each level that may be a name is a tag, unless that takes in other kinds of payloads.
  const mayBeName = (at: number) =>
    at > root && levels[at] !== "" && ![KIND, QUANTITY, COLLECTION].some((word) => word.test(levels[at]!));
  const widest = levels.map((level, at) => (mayBeName(at) || names.has(at) ? "+" : level)).join("/");
  const isUniform = seen.every((one) => !matched(widest, one.topic) || alike(keys, keysOf(one.payload)));
  const varies = (at: number) =>
    (isUniform && mayBeName(at)) || ID.test(levels[at]!) || siblings.some((one) => one.levels[at] !== levels[at]);
  // A filter cannot have a brace as text.
  const tags = [...levels.keys()].filter(
    (at) => !names.has(at) && ((at > root && varies(at)) || /[{}]/.test(levels[at]!)),
  );
  const sources = [...levels.keys()].filter((at) => at > root && at !== field && !(at === last && endsInKind));
  const usual = usualNames(levels[root]!, sources.length);
  for (const at of tags) {
    const told = COLLECTION.exec(levels[at]!.replace(/[-_]?\d+$/, "")) ?? COLLECTION.exec(levels[at - 1] ?? "");
    names.set(at, free(told?.[1]!.toLowerCase() ?? usual[sources.indexOf(at)] ?? "level", [...names.values()], ""));
  }

  const short = nameOf(levels[root]!);
  const long = nameOf(levels.filter((_, at) => !names.has(at)).join("-"));
  return {
    name: taken.includes(short) ? free(long, taken, "-") : short,
    filter: levels.map((level, at) => (names.has(at) ? `{${names.get(at)}}` : level)).join("/"),
  };
}

/** The keys of a JSON object or of line protocol; null: the payload is a plain value. */
function keysOf(payload: string): string[] | null {
  const start = payload.slice(0, 1_000);
  return /^\s*[[{]|^\S+ \w+=/.test(start) ? (start.match(/"[^"]*"(?=\s*:)|\b\w+=/g) ?? []) : null;
}

function alike(keys: string[] | null, others: string[] | null): boolean {
  return keys && others
    ? keys.length + others.length === 0 || keys.some((key) => others.includes(key))
    : keys === others;
}

/** The level that says what a plain value is; -1: none does. */
function fieldLevel(levels: string[], likely: number): number {
  const known = levels.findLastIndex((level) => QUANTITY.test(level));
  return known >= 0 ? known : ID.test(levels[likely]!) || levels[likely] === "" ? -1 : likely;
}

function usualNames(root: string, count: number): string[] {
  if (/^(home|house|maison|casa)$/i.test(root)) {
    return count < 3 ? ["room", "device"] : ["floor", "room", "device"];
  }
  const thing = /^(plant|factory|usine|planta)$/i.test(root) ? "machine" : "device";
  return [...["site", "area", "group"].slice(0, count - 1), thing];
}

function nameOf(text: string): string {
  const plain = text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase().slice(0, 40);
  return plain.replace(/[^a-z\d]+/g, "-").replace(/^[^a-z]+|-$/g, "") || "values";
}

function free(name: string, taken: readonly string[], separator: string): string {
  let found = name;
  for (let count = 2; taken.includes(found); count++) {
    found = `${name}${separator}${count}`;
  }
  return found;
}

/** The filter of a rule as MQTT writes it. */
export function mqttFilter(filter: string): string {
  return filter
    .split("/")
    .map((level) => level.replace(NAMED, "+"))
    .join("/");
}

/** The tags and the field that a filter takes from a topic; null: it does not match. */
export function matched(filter: string, topic: string): { tags: string[]; field: string | null } | null {
  const wanted = filter.split("/");
  const levels = topic.split("/");
  const tags = wanted.includes("+") || wanted.includes("#") ? [`topic:${topic}`] : [];
  let field: string | null = null;
  if (topic.startsWith("$") && wanted[0] !== levels[0]) {
    return null;
  }
  for (const [at, part] of wanted.entries()) {
    const level = levels[at];
    const name = NAMED.exec(part)?.[1];
    if (part === "#") {
      return { tags, field };
    } else if (level === undefined || (!name && part !== "+" && part !== level)) {
      return null;
    } else if (name === "field") {
      field = level;
    } else if (name && level !== "") {
      tags.push(`${name}:${level}`);
    }
  }
  return wanted.length === levels.length ? { tags, field } : null;
}
