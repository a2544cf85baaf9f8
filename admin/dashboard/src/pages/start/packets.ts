// The part of MQTT 5 that the lessons and the sample home need.

const TYPES = {
  CONNECT: 1,
  CONNACK: 2,
  PUBLISH: 3,
  PUBACK: 4,
  PUBREC: 5,
  PUBREL: 6,
  PUBCOMP: 7,
  SUBSCRIBE: 8,
  SUBACK: 9,
  PINGREQ: 12,
  PINGRESP: 13,
  DISCONNECT: 14,
} as const;
export type PacketType = keyof typeof TYPES;

/** Sessions and retained messages expire after this time, in case the browser cannot remove them. */
const EXPIRY_SECONDS = 1_800;
/** A browser runs the timers of a hidden tab only once a minute. */
const KEEP_ALIVE_SECONDS = 120;
const PACKET_BYTES_MAX = 4_096;
const MESSAGE_EXPIRY = 0x02;
const SESSION_EXPIRY = 0x11;
const MAXIMUM_PACKET_SIZE = 0x27;

export type Message = { topic: string; payload: string; qos?: number; retain?: boolean; dup?: boolean };
export type Login = { username: string; password: string };
export type Connecting = { persistent?: boolean; will?: Message };

export type Packet = Partial<Message> &
  Connecting & { type: PacketType; id?: number; code?: number; sessionPresent?: boolean };

const two = (value: number) => [value >> 8, value & 0xff];
const four = (value: number) => [...two(value >> 16), ...two(value & 0xffff)];
const variable = (value: number): number[] => (value < 128 ? [value] : [(value & 127) | 128, ...variable(value >> 7)]);
const sized = (bytes: number[]) => [...variable(bytes.length), ...bytes];
const utf8 = (value: string) => [...new TextEncoder().encode(value)];
const text = (value: string) => [...two(utf8(value).length), ...utf8(value)];

export function encode(packet: Packet, clientId: string, { username, password }: Login): Uint8Array<ArrayBuffer> {
  const { type, topic = "", payload = "", qos = 0, id = 0, retain, dup, will, persistent } = packet;
  const whole = (flags: number, ...parts: number[][]) =>
    Uint8Array.from([(TYPES[type] << 4) | flags, ...sized(parts.flat())]);
  switch (type) {
    case "CONNECT":
      return whole(
        0,
        text("MQTT"),
        [5, (username ? 0x80 : 0) | (password ? 0x40 : 0) | (will ? 0x04 : 0) | (persistent ? 0 : 0x02)],
        two(KEEP_ALIVE_SECONDS),
        sized([
          MAXIMUM_PACKET_SIZE,
          ...four(PACKET_BYTES_MAX),
          ...(persistent ? [SESSION_EXPIRY, ...four(EXPIRY_SECONDS)] : []),
        ]),
        text(clientId),
        will ? [0, ...text(will.topic), ...text(will.payload)] : [],
        username ? text(username) : [],
        password ? text(password) : [],
      );
    case "PUBLISH":
      return whole(
        (dup ? 8 : 0) | (qos << 1) | (retain ? 1 : 0),
        text(topic),
        qos > 0 ? two(id) : [],
        sized(retain ? [MESSAGE_EXPIRY, ...four(EXPIRY_SECONDS)] : []),
        utf8(payload),
      );
    case "SUBSCRIBE":
      return whole(2, two(id), [0], text(topic), [qos]);
    case "DISCONNECT":
      return whole(0, persistent === false ? [0, ...sized([SESSION_EXPIRY, ...four(0)])] : []);
    case "PINGREQ":
      return whole(0);
    default:
      return whole(type === "PUBREL" ? 2 : 0, two(id));
  }
}

/** The first packet that a broker sent in these bytes, and its size; null: it is not complete yet. */
export function decode(bytes: Uint8Array): { packet: Packet; size: number } | null {
  let at = 0;
  const readByte = () => bytes[at++] ?? 0;
  const readTwo = () => (readByte() << 8) | readByte();
  const readVariable = (): number => {
    const byte = readByte();
    return byte < 128 ? byte : (byte & 127) + 128 * readVariable();
  };
  const take = (count: number) => bytes.subarray(at, (at += count));
  const readText = (count: number) => new TextDecoder().decode(take(count));
  const first = readByte();
  const size = readVariable() + at;
  if (size > bytes.length) {
    return null;
  }
  const type = (Object.keys(TYPES) as PacketType[]).find((name) => TYPES[name] === first >> 4)!;
  if (type === "PUBLISH") {
    const qos = (first >> 1) & 3;
    const topic = readText(readTwo());
    const id = qos > 0 ? readTwo() : 0;
    take(readVariable()); // properties
    return {
      size,
      packet: { type, topic, id, qos, retain: (first & 1) > 0, dup: (first & 8) > 0, payload: readText(size - at) },
    };
  }
  const packet: Packet = { type };
  if (type === "CONNACK") {
    packet.sessionPresent = readByte() === 1;
  } else if (type !== "DISCONNECT" && type !== "PINGRESP") {
    packet.id = readTwo();
  }
  if (type === "SUBACK") {
    take(readVariable()); // properties
  }
  packet.code = at < size ? readByte() : 0;
  return { size, packet };
}
