import { signal } from "@preact/signals";
import { type Connecting, decode, encode, type Login, type Message, type Packet, type PacketType } from "./packets";

const PATIENCE_MILLIS = 15_000;
const PING_MILLIS = 5_000;
const INBOX_MAX = 20;

/** `sockets` gives the ways to open a connection, in the order in which to try them. */
export type Access = Login & { url: string; sockets(): Promise<readonly (() => WebSocket)[]> };

/** Why a device cannot continue. `code` is the broker's reason code. */
export class Trouble extends Error {
  readonly kind: "unreachable" | "login" | "rule" | "refused" | "closed" | "silent";
  readonly code: number | undefined;

  constructor(kind: Trouble["kind"], code?: number) {
    super(kind);
    this.kind = kind;
    this.code = code;
  }
}

/** Any other error is a bug, and is thrown again. */
export function troubleOf(error: unknown): Trouble {
  if (error instanceof Trouble) {
    return error;
  }
  throw error;
}

/** What happened on a connection. `bytes` is null if they contain a password. */
export type Traffic = { way: "sent" | "received" | "lost"; packet: Packet; bytes: Uint8Array | null } | { way: "cut" };

/** Keeps the client IDs and topics of people who share a broker apart. */
export function randomName(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(6)), (byte) => (byte % 36).toString(36)).join("");
}

/**
 * An ordinary MQTT client that does one thing at a time. Unlike a library, it never reconnects or repeats a packet by
 * itself, and it can lose its connection at a chosen packet.
 */
export class Device {
  readonly clientId: string;
  readonly connected = signal(false);
  readonly inbox = signal<readonly Message[]>([]);
  readonly #access: Access;
  readonly #onTraffic: ((traffic: Traffic) => void) | undefined;
  readonly #retained = new Set<string>();
  #socket: WebSocket | null = null;
  #pinging: ReturnType<typeof setInterval> | undefined;
  #onChange: (() => void) | null = null;
  #answer: Packet | null = null;
  #trouble: Trouble | null = null;
  #cutAt: PacketType | null = null;
  #packetId = 0;
  #hasSession = false;
  #removed = false;

  constructor(clientId: string, access: Access, onTraffic?: (traffic: Traffic) => void) {
    this.clientId = clientId;
    this.#access = access;
    this.#onTraffic = onTraffic;
  }

  async connect(how: Connecting = {}): Promise<void> {
    await this.#openFirst(await this.#access.sockets());
    await this.#ask({ type: "CONNECT", ...how });
    this.#hasSession = how.persistent ?? false;
    this.connected.value = true;
  }

  subscribe(filter: string, qos = 0): Promise<void> {
    return this.#ask({ type: "SUBSCRIBE", id: this.#nextId(), topic: filter, qos });
  }

  /** The default is QoS 1, because only an acknowledgement can say that a rule refused the message. */
  async publish(message: Message): Promise<void> {
    const packet = { type: "PUBLISH", qos: 1, id: message.dup ? this.#packetId : this.#nextId(), ...message } as const;
    if (message.retain) {
      this.#retained.add(message.topic);
    }
    if (packet.qos === 0) {
      return this.#send(packet);
    }
    await this.#ask(packet);
    if (packet.qos === 2 && this.#socket) {
      await this.#ask({ type: "PUBREL", id: packet.id });
    }
  }

  /** Waits until the inbox has this many messages. */
  received(count: number): Promise<void> {
    return this.#until(() => this.inbox.value.length >= count);
  }

  /** Drops the packet that `cause` makes the broker send, and cuts the connection. */
  async lose(type: PacketType, cause: () => Promise<void>): Promise<void> {
    this.#cutAt = type;
    await cause();
    await this.#until(() => this.#cutAt === null);
  }

  /** Ends the connection without DISCONNECT. */
  cut(): void {
    this.#onTraffic?.({ way: "cut" });
    this.#close();
  }

  async disconnect(): Promise<void> {
    const socket = this.#socket;
    this.#send({ type: "DISCONNECT" });
    this.#close();
    await this.#until(() => socket?.readyState === WebSocket.CLOSED);
  }

  /** Removes the session and the retained messages. A connected device does it at once, so it works as the tab closes. */
  async remove(): Promise<void> {
    if (this.#removed) {
      return;
    }
    this.#removed = true;
    const open = this.#socket?.readyState === WebSocket.OPEN;
    if (open) {
      this.#retained.forEach((topic) => this.#send({ type: "PUBLISH", topic, retain: true }));
      this.#send({ type: "DISCONNECT", persistent: false });
    }
    this.#fail(new Trouble("closed"));
    if (!open && (this.#hasSession || this.#retained.size > 0)) {
      const again = new Device(this.clientId, this.#access);
      await again.connect();
      this.#retained.forEach((topic) => again.#retained.add(topic));
      await again.remove();
    }
  }

  async #openFirst([first, ...others]: readonly (() => WebSocket)[]): Promise<void> {
    if (this.#removed || !first) {
      throw new Trouble(this.#removed ? "closed" : "unreachable");
    }
    this.#trouble = null;
    try {
      const socket = this.#open(first);
      await this.#until(() => socket.readyState === WebSocket.OPEN, "unreachable");
    } catch (error) {
      if (troubleOf(error).kind !== "unreachable") {
        throw error;
      }
      await this.#openFirst(others);
    }
  }

  #open(create: () => WebSocket): WebSocket {
    let socket: WebSocket;
    try {
      socket = this.#socket = create();
    } catch {
      throw new Trouble("unreachable"); // not a URL, or one that the browser forbids
    }
    let input = new Uint8Array();
    let opened = false;
    socket.binaryType = "arraybuffer";
    socket.onopen = () => {
      opened = true;
      this.#pinging = setInterval(() => this.#send({ type: "PINGREQ" }), PING_MILLIS);
      this.#onChange?.();
    };
    socket.onclose = socket.onerror = () =>
      this.#socket === socket ? this.#fail(new Trouble(opened ? "closed" : "unreachable")) : this.#onChange?.();
    socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
      input = Uint8Array.from([...input, ...new Uint8Array(data)]);
      for (let next = decode(input); next && this.#socket === socket; next = decode(input)) {
        this.#onPacket(next.packet, input.slice(0, next.size));
        input = input.subarray(next.size);
        this.#onChange?.();
      }
    };
    return socket;
  }

  #onPacket(packet: Packet, bytes: Uint8Array): void {
    const { type, code = 0 } = packet;
    if (type === "PINGRESP") {
      return;
    }
    const lost = type === this.#cutAt && code < 0x80;
    this.#onTraffic?.({ way: lost ? "lost" : "received", packet, bytes });
    if (code >= 0x80) {
      const denied = code === 0x86 || code === 0x87;
      return this.#fail(new Trouble(!denied ? "refused" : type === "CONNACK" ? "login" : "rule", code));
    }
    if (type !== "PUBLISH") {
      this.#answer = packet;
    }
    if (lost) {
      this.#cutAt = null;
      this.cut();
    } else if (type === "PUBLISH") {
      this.inbox.value = [...this.inbox.value, packet as Message].slice(-INBOX_MAX);
      if (packet.qos === 1) {
        this.#send({ type: "PUBACK", id: packet.id! }); // no device subscribes with QoS 2
      }
    }
  }

  #nextId(): number {
    return (this.#packetId = (this.#packetId % 65_535) + 1);
  }

  async #ask(packet: Packet): Promise<void> {
    this.#answer = null;
    this.#send(packet);
    await this.#until(() => this.#answer !== null);
  }

  #send(packet: Packet): void {
    if (!this.#socket) {
      throw this.#trouble ?? new Trouble("closed");
    }
    const bytes = encode(packet, this.clientId, this.#access);
    this.#socket.send(bytes);
    if (packet.type !== "PINGREQ") {
      this.#onTraffic?.({
        way: "sent",
        packet,
        bytes: packet.type === "CONNECT" && this.#access.password ? null : bytes,
      });
    }
  }

  #until(done: () => boolean, late: Trouble["kind"] = "silent"): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => this.#fail(new Trouble(late)), PATIENCE_MILLIS);
      this.#onChange = () => {
        if (this.#trouble || done()) {
          clearTimeout(timer);
          this.#onChange = null;
          return this.#trouble ? reject(this.#trouble) : resolve();
        }
      };
      this.#onChange();
    });
  }

  #fail(trouble: Trouble): void {
    this.#trouble = trouble;
    this.#close();
    this.#onChange?.();
  }

  #close(): void {
    clearInterval(this.#pinging);
    this.#socket?.close();
    this.#socket = null;
    this.connected.value = false;
  }
}
