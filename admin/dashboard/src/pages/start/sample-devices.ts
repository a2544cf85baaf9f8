/** What the commands of a sample lamp or plug have set. */
export type Switched = { state: "ON" | "OFF"; brightness: number };

export type SampleDevice = {
  name: "thermostat" | "lamp" | "plug" | "freezer" | "bedroom" | "door" | "meter" | "weather";
  room: "livingRoom" | "kitchen" | "bedroom" | "hall" | "garden";
  /** The components of its discovery message. */
  components: Record<string, object>;
  takesCommands?: boolean;
  /** @param second since 1970, so that the values continue when the sample home is started again */
  read(second: number, switched: Switched): object;
};

export const INITIALLY_SWITCHED: Switched = { state: "ON", brightness: 180 };

const METER_INSTALLED_SECOND = Date.UTC(2025, 0, 1) / 1_000;
const METER_MEAN_WATTS = 420;

function wave(second: number, period: number, middle: number, swing: number): number {
  return Number((middle + swing * Math.sin((2 * Math.PI * second) / period)).toFixed(1));
}

function sensor(kind: string, unit: string, more: object = {}): Record<string, object> {
  const value_template = `{{ value_json.${kind} }}`;
  return { [kind]: { platform: "sensor", device_class: kind, unit_of_measurement: unit, value_template, ...more } };
}

const TEMPERATURE = sensor("temperature", "°C");
const BATTERY = sensor("battery", "%", { entity_category: "diagnostic" });
const CLIMATE = { ...TEMPERATURE, ...sensor("humidity", "%"), ...BATTERY };

export const SAMPLE_DEVICES: readonly SampleDevice[] = [
  {
    name: "thermostat",
    room: "livingRoom",
    components: CLIMATE,
    read: (second) => ({ temperature: wave(second, 300, 21, 1.5), humidity: wave(second, 420, 45, 6), battery: 92 }),
  },
  {
    name: "lamp",
    room: "livingRoom",
    components: { light: { platform: "light", schema: "json", brightness: true } },
    takesCommands: true,
    read: (_, switched) => switched,
  },
  {
    name: "plug",
    room: "kitchen",
    components: { ...sensor("power", "W"), plug: { platform: "switch", value_template: "{{ value_json.state }}" } },
    takesCommands: true,
    read: (second, { state }) => ({
      state,
      power: state === "ON" ? wave(second, 11, second % 45 > 35 ? 1_100 : 180, 30) : 0,
    }),
  },
  {
    name: "freezer",
    room: "kitchen",
    components: { ...TEMPERATURE, ...BATTERY },
    read: (second) => ({ temperature: wave(second, 240, -18, 1), battery: 64 }),
  },
  {
    name: "bedroom",
    room: "bedroom",
    components: CLIMATE,
    read: (second) => ({ temperature: wave(second, 380, 18.5, 1), humidity: wave(second, 520, 52, 4), battery: 78 }),
  },
  {
    name: "door",
    room: "hall",
    components: {
      door: { platform: "binary_sensor", device_class: "door", value_template: "{{ value_json.open }}" },
      ...BATTERY,
    },
    read: (second) => ({ open: second % 40 > 33 ? "ON" : "OFF", battery: 85 }),
  },
  {
    name: "meter",
    room: "hall",
    components: { ...sensor("power", "W"), ...sensor("energy", "kWh", { state_class: "total_increasing" }) },
    read: (second) => ({
      power: Math.round(wave(second, 70, METER_MEAN_WATTS, 120)),
      energy: Number((((second - METER_INSTALLED_SECOND) / 3_600) * (METER_MEAN_WATTS / 1_000)).toFixed(3)),
    }),
  },
  {
    name: "weather",
    room: "garden",
    components: { ...TEMPERATURE, ...BATTERY },
    read: (second) => ({ temperature: wave(second, 600, 12, 4), battery: 9 }),
  },
];

/** A plug gets ON or OFF, and a lamp gets JSON. Anybody can publish a command, so other payloads change nothing. */
export function afterCommand(before: Switched, payload: string): Switched {
  const state = /^(?:.*"state":\s*")?(ON|OFF)\b/.exec(payload)?.[1] as Switched["state"] | undefined;
  const brightness = /"brightness":\s*(\d+)/.exec(payload)?.[1];
  return {
    state: state ?? before.state,
    brightness: brightness === undefined ? before.brightness : Math.min(255, Number(brightness)),
  };
}
