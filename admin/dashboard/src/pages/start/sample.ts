import { effect, signal, untracked } from "@preact/signals";
import { session } from "../../api/session";
import { sample } from "../../frame/SampleNotice";
import { t } from "../../text";
import { toast } from "../../ui";
import { type Access, Device, randomName, type Trouble, troubleOf } from "./device";
import { removeAll } from "./remove";

const EVERY_MILLIS = 1_000;

const wave = (second: number, period: number, middle: number, swing: number) =>
  Number((middle + swing * Math.sin((2 * Math.PI * second) / period)).toFixed(1));

const SENSORS: readonly { name: string; topic: string; read(second: number): string }[] = [
  {
    name: "thermostat",
    topic: "living-room/climate",
    read: (second) => JSON.stringify({ temperature: wave(second, 90, 21, 1.5), humidity: wave(second, 140, 45, 6) }),
  },
  { name: "weather", topic: "garden/temperature", read: (second) => String(wave(second, 200, 12, 4)) },
  {
    name: "meter",
    topic: "kitchen/power",
    read: (second) => String(wave(second, 11, second % 45 > 35 ? 2_100 : 180, 30)),
  },
  { name: "door", topic: "hall/door", read: (second) => (second % 20 > 15 ? "open" : "closed") },
];

export const sampleTrouble = signal<Trouble | null>(null);

effect(() => {
  if (session.value === null) {
    untracked(() => sample.value?.remove());
  }
});

/**
 * Runs the sample home in this tab until it is removed. Its devices have clean sessions and retain nothing, so the
 * home also goes away when the browser crashes.
 */
export async function runSample(access: Access): Promise<void> {
  const name = randomName();
  const root = `sample/${name}/`;
  const clientIds = `sample-${name}-`;
  const phone = new Device(`${clientIds}phone`, access);
  const sensors = SENSORS.map((one) => ({ ...one, device: new Device(clientIds + one.name, access) }));
  const devices = [phone, ...sensors.map((one) => one.device)];
  const home = {
    clients: `/clients?filter=${clientIds}`,
    topics: `/topics?topic=${root}${SENSORS[0]!.topic}`,
    remove() {
      sample.value = null;
      void removeAll(devices, clientIds);
    },
  };
  sampleTrouble.value = null;
  sample.value = home;
  let second = 0;
  try {
    for (const device of devices) {
      await device.connect();
    }
    await phone.subscribe(`${root}#`);
    for (; sample.value === home; second++) {
      await Promise.all(
        sensors.map((one) => one.device.publish({ topic: root + one.topic, payload: one.read(second) })),
      );
      await new Promise((resolve) => setTimeout(resolve, EVERY_MILLIS));
    }
  } catch (error) {
    const trouble = troubleOf(error);
    if (sample.value === home) {
      home.remove();
      sampleTrouble.value = trouble;
      if (second > 0) {
        toast(t().start.sampleStopped);
      }
    }
  }
}
