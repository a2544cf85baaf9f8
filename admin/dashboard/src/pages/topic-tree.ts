import { type Recorded, TopicHistory } from "./topic-history";

/** A message as `GET /subscribe` tells it. */
export type Told = {
  topic: string;
  payload: string;
  encoding: "text" | "base64";
  qos: number;
  retain: boolean;
  publishedRetained?: boolean;
  time: string;
  clientId?: string | null;
  properties?: Recorded["properties"];
  decoded?: string;
  format?: string;
};

/** The last message of a topic. */
export type Last = Recorded & {
  /** What is kept of the payload is its beginning. */
  cut: boolean;
  /** No message was seen, but the retained one is gone. Only the empty payload is known. */
  isRemoval?: boolean;
};

export const TOPICS_MAX = 20_000;
/** Names longer than this are passed over; MQTT allows 65,535 bytes. */
export const NAME_MAX = 60_000;
/** A longer client ID is cut. It keeps one character more, which shows that it was cut. */
export const CLIENT_ID_MAX = 256;
/** Characters in the properties of a message that are kept. */
const PROPERTIES_MAX = 2_000;
/** Levels, with and without messages of their own. */
const NODES_MAX = 60_000;
/** Levels below this one are one name: a topic may have 30,000 of them. */
const DEPTH_MAX = 32;
/** Characters of all names together, and of all values that are kept. */
const NAMES_MAX = 8 << 20;
const VALUES_MAX = 32 << 20;
const VALUE_MAX = 64 << 10;
/** What is kept of a value when there is no room any more: as much as a row shows. */
const VALUE_SHORT = 256;
/** So many rows are opened by themselves, as long as nobody has opened or closed one. */
const OPENED_MAX = 60;
/** Browsers refuse very long patterns. */
const SEARCH_MAX = 1_000;
/** The weight of the last gap in a rate. */
const RATE_WEIGHT = 0.2;
/** A topic has no rate after a silence of this many of its usual gaps. */
const SILENT_GAPS = 10;
/** After messages in this many seconds in a row, earlier gaps count no more. */
const STREAK_SECONDS = 3;

const natural = new Intl.Collator(undefined, { numeric: true });

/** A level of the tree: its name, and what came on it and below. */
export class TopicNode {
  readonly name: string;
  readonly parent: TopicNode | null;
  readonly depth: number;
  /** Sorted as people sort: level 2 before level 10. */
  readonly children: TopicNode[] = [];
  readonly id: number;
  byName: Map<string, TopicNode> | null = null;
  /** Topics on it and below. */
  topics = 0;
  isTopic = false;
  /** Messages on it and below since the page listens. */
  messages = 0;
  /** A second, on it and below. */
  rate = 0;
  counted = 0;
  /** The rate comes from the gaps between seconds with messages, so that a slow sensor has one too. */
  heardSecond = 0;
  streak = 0;
  gaps = 0;
  gapSeconds = 0;
  /** The messages of such a second. */
  burst = 0;
  last: Last | null = null;
  /** When something came on it or below; 0: only what was retained. */
  at = 0;
  /** The time of `last` on the node's clock. */
  nodeTime = 0;
  /** The last stream that sent a retained message of this topic. */
  retainedIn = -1;
  /** Whether the last message is the retained message of this topic. */
  showsRetained = false;
  /** Opened or closed by somebody; null: nobody cared. */
  open: boolean | null = null;
  /** The search that `found` answers. A search reads each message only once. */
  searched = "";
  found = false;

  constructor(id: number, name: string, parent: TopicNode | null) {
    this.id = id;
    this.name = name;
    this.parent = parent;
    this.depth = parent ? parent.depth + 1 : -1;
  }

  /** A level with a single child and no messages shares the row of its child. */
  get isFolded(): boolean {
    return this.parent !== null && !this.isTopic && this.children.length === 1;
  }

  /** The levels that share its row, like `plant/lyon/`. */
  prefix(): string {
    return this.parent?.isFolded ? `${this.parent.prefix()}${this.parent.name}/` : "";
  }

  /** The row that contains its row; null at the top. */
  parentRow(): TopicNode | null {
    if (!this.parent?.parent) {
      return null;
    }
    return this.parent.isFolded ? this.parent.parentRow() : this.parent;
  }

  /** How many rows contain its row. */
  indent(): number {
    return (this.parentRow()?.indent() ?? -1) + 1;
  }

  /** The whole topic. */
  topic(): string {
    const names: string[] = [];
    for (let node: TopicNode = this; node.parent; node = node.parent) {
      names.push(node.name);
    }
    return names.reverse().join("/");
  }
}

/**
 * What came, by topic. It holds so many topics, and of each the last value; what has no place is counted.
 */
export class TopicTree {
  readonly root = new TopicNode(0, "", null);
  /** Grows when rows come or go, not when a value changes. */
  shape = 0;
  /** Grows when a value changes. */
  version = 0;
  /** Messages of topics that have no place here. */
  passedOver = 0;
  /** What the node dropped, because this page took it too slowly. */
  dropped = 0;
  /** Whether the node has more retained messages than it has sent. */
  isPartial = false;
  readonly #histories = new Map<string, TopicHistory>();
  readonly #atDepth: number[] = [];
  #stream = 0;
  #nodes = 0;
  #names = 0;
  #values = 0;
  #seconds = 0;
  /** Nodes whose rate may change. */
  readonly #lively = new Set<TopicNode>();
  /** When the retained messages expire. */
  readonly #expiries = new Map<TopicNode, number>();
  /** Somebody has opened or closed a row: none is any more without being asked. */
  #asked = false;
  #openDepth = 0;

  get topics(): number {
    return this.root.topics;
  }

  take(told: Told, at: number): void {
    const node = this.#place(told.topic);
    if (!node) {
      this.passedOver++;
      return;
    }
    node.retainedIn = told.retain || told.publishedRetained ? this.#stream : node.retainedIn;
    // A new stream repeats the retained message. It is news only if it was stored after the last message that arrived.
    if (told.retain && node.last && Date.parse(told.time) <= node.nodeTime) {
      return;
    }
    node.nodeTime = Date.parse(told.time);
    const shown = told.decoded ?? told.payload;
    const isCut = shown.length > VALUE_MAX;
    const payload = isCut ? copied(shown.slice(0, VALUE_MAX - (VALUE_MAX % 4))) : shown;
    const clientId = told.clientId ?? null;
    const recorded: Recorded = {
      payload,
      encoding: told.decoded ? "text" : told.encoding,
      ...(told.decoded && { format: told.format, original: { payload: told.payload, encoding: told.encoding } }),
      length: shown.length,
      qos: told.qos,
      retain: told.retain,
      clientId: clientId && clientId.length > CLIENT_ID_MAX ? copied(clientId.slice(0, CLIENT_ID_MAX + 1)) : clientId,
      ...(told.properties && JSON.stringify(told.properties).length <= PROPERTIES_MAX && { properties: told.properties }),
      at: told.retain ? Math.min(at, Date.parse(told.time) || at) : at,
    };
    this.#keep(node, { ...recorded, cut: isCut });
    node.showsRetained = (told.retain || !!told.publishedRetained) && told.payload !== "";
    const expiry = node.showsRetained ? told.properties?.messageExpirySeconds : null;
    if (typeof expiry === "number") {
      this.#expiries.set(node, at + expiry * 1_000);
    } else {
      this.#expiries.delete(node);
    }
    if (!told.retain) {
      for (let one: TopicNode | null = node; one; one = one.parent) {
        one.messages++;
        one.at = at;
        if (one.counted++ === 0) {
          this.#lively.add(one);
        }
      }
    }
    this.#histories.get(told.topic)?.add(recorded, isCut);
  }

  beginStream(): void {
    this.#stream++;
  }

  /** Called after the retained messages of a stream. Empties those of earlier streams that no longer exist. */
  endRetained(isComplete: boolean, at: number): void {
    this.isPartial = !isComplete;
    const all = isComplete ? [...this.root.children] : [];
    for (let node = all.pop(); node; node = all.pop()) {
      if (node.showsRetained && node.retainedIn < this.#stream) {
        this.#removeRetained(node, at);
      }
      node.children.forEach((child) => all.push(child));
    }
  }

  #removeRetained(node: TopicNode, at: number): void {
    node.showsRetained = false;
    this.#expiries.delete(node);
    this.#keep(node, { payload: "", encoding: "text", length: 0, qos: 0, retain: false, clientId: null, at, cut: false, isRemoval: true });
  }

  /** To be called each second. */
  tick(now = Date.now()): void {
    for (const [node, due] of this.#expiries) {
      if (due <= now) {
        this.#removeRetained(node, now);
      }
    }
    const second = ++this.#seconds;
    for (const node of this.#lively) {
      if (node.counted > 0) {
        if (node.heardSecond > 0) {
          const gap = second - node.heardSecond;
          node.streak = gap === 1 ? node.streak + 1 : 0;
          node.gaps = node.streak === STREAK_SECONDS ? 1 : node.gaps + 1;
          const weight = Math.max(RATE_WEIGHT, 1 / node.gaps);
          node.gapSeconds += (gap - node.gapSeconds) * weight;
          node.burst += (node.counted - node.burst) * weight;
        }
        node.heardSecond = second;
        node.counted = 0;
      }
      const silence = second - node.heardSecond;
      if (silence < node.gapSeconds * SILENT_GAPS) {
        node.rate = node.burst / Math.max(node.gapSeconds, silence);
      } else {
        node.rate = 0;
        this.#lively.delete(node);
      }
    }
  }

  find(topic: string): TopicNode | null {
    let node: TopicNode | undefined = this.root;
    for (const name of levels(topic)) {
      node = node.byName?.get(name);
      if (!node) {
        return null;
      }
    }
    return node;
  }

  /** Records what comes on these topics, and forgets what was recorded of others. */
  record(topics: readonly string[]): void {
    for (const topic of this.#histories.keys()) {
      if (!topics.includes(topic)) {
        this.#histories.delete(topic);
      }
    }
    for (const topic of topics) {
      if (!this.#histories.has(topic)) {
        const history = new TopicHistory();
        const last = this.find(topic)?.last;
        if (last) {
          history.add(last, last.cut);
        }
        this.#histories.set(topic, history);
      }
    }
  }

  history(topic: string): TopicHistory | undefined {
    return this.#histories.get(topic);
  }

  isOpen(node: TopicNode): boolean {
    return node.children.length > 0 && (node.open ?? node.depth < this.#openDepth);
  }

  toggle(node: TopicNode, open: boolean): void {
    this.#settle();
    if (node.open !== open) {
      node.open = open;
      this.shape++;
    }
  }

  /** Opens all that is above a topic. */
  reveal(node: TopicNode): void {
    for (let one = node.parent; one?.parent; one = one.parent) {
      if (!this.isOpen(one)) {
        one.open = true;
        this.shape++;
      }
    }
  }

  toggleAll(open: boolean): void {
    this.#settle();
    const all = [...this.root.children];
    for (let node = all.pop(); node; node = all.pop()) {
      node.open = open;
      all.push(...node.children);
    }
    this.shape++;
  }

  /** The rows from top to bottom. A search gives the topics whose name, value or publisher match, and their parents. */
  rows(search: string): TopicNode[] {
    const rows: TopicNode[] = [];
    const pattern = patternOf(search);
    const add = (node: TopicNode) => {
      for (let child of node.children) {
        while (child.isFolded) {
          child = child.children[0]!;
        }
        const length = rows.push(child);
        if (search !== "" || this.isOpen(child)) {
          add(child);
        }
        if (search !== "" && rows.length === length && !matches(child, search, pattern)) {
          rows.pop();
        }
      }
    };
    add(this.root);
    return rows;
  }

  /** @returns null: there is no room for it */
  #place(topic: string): TopicNode | null {
    const names = levels(topic);
    let node = this.root;
    let known = 0;
    for (let next = node.byName?.get(names[0]!); next; next = node.byName?.get(names[known]!)) {
      node = next;
      if (++known === names.length) {
        break;
      }
    }
    if (known === names.length && node.isTopic) {
      return node;
    }
    if (
      topic.length > NAME_MAX ||
      this.root.topics >= TOPICS_MAX ||
      this.#nodes + names.length - known > NODES_MAX ||
      this.#names + topic.length > NAMES_MAX
    ) {
      return null;
    }
    for (; known < names.length; known++) {
      node = this.#child(node, names[known]!);
    }
    this.#names += topic.length;
    node.isTopic = true;
    for (let one: TopicNode | null = node; one; one = one.parent) {
      one.topics++;
    }
    this.shape++;
    return node;
  }

  #child(parent: TopicNode, name: string): TopicNode {
    const child = new TopicNode(++this.#nodes, name, parent);
    parent.byName ??= new Map();
    parent.byName.set(name, child);
    let low = 0;
    let high = parent.children.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (natural.compare(parent.children[middle]!.name, name) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    parent.children.splice(low, 0, child);
    this.#atDepth[child.depth] = (this.#atDepth[child.depth] ?? 0) + 1;
    if (!this.#asked) {
      let rows = 0;
      this.#openDepth = 0;
      for (const [depth, count] of this.#atDepth.entries()) {
        rows += count;
        if (rows > OPENED_MAX) {
          break;
        }
        this.#openDepth = depth;
      }
    }
    return child;
  }

  #settle(): void {
    this.#asked = true;
  }

  #keep(node: TopicNode, last: Last): void {
    const size = (of: Last | null) => (of?.payload.length ?? 0) + (of?.original?.payload.length ?? 0);
    this.#values -= size(node.last);
    if (size(last) > VALUE_SHORT && this.#values + size(last) > VALUES_MAX) {
      delete last.original;
      last.payload = copied(last.payload.slice(0, VALUE_SHORT));
      last.cut = true;
    }
    this.#values += size(last);
    node.last = last;
    node.searched = "";
    this.version++;
  }
}

/** Finds exactly this text, in upper or lower case. */
export function patternOf(search: string): RegExp {
  return new RegExp(search.slice(0, SEARCH_MAX).replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), "i");
}

function matches(node: TopicNode, search: string, pattern: RegExp): boolean {
  const { last } = node;
  if (last && node.searched !== search) {
    node.searched = search;
    node.found =
      pattern.test(node.topic()) ||
      pattern.test(last.clientId ?? "") ||
      (last.encoding === "text" && pattern.test(last.payload));
  }
  return node.found;
}

function levels(topic: string): string[] {
  const names = topic.split("/", DEPTH_MAX);
  if (names.length === DEPTH_MAX) {
    const above = names.slice(0, -1).reduce((length, name) => length + name.length + 1, 0);
    names[DEPTH_MAX - 1] = topic.slice(above);
  }
  return names;
}

/** A text of its own: a part of another keeps all of the other in memory. */
function copied(part: string): string {
  return JSON.parse(JSON.stringify(part)) as string;
}
