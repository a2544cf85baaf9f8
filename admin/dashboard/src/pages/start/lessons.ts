import { signal } from "@preact/signals";
import { ownNode } from "../../api/cluster";
import type { Text } from "../../text";
import { type Access, Device, randomName, type Traffic, type Trouble, troubleOf } from "./device";
import { removeAll } from "./remove";

const LOG_MAX = 200;
const PERSISTENT = { persistent: true };

type Words = Text["learn"]["lessons"];
export type LessonName = keyof Words;
export type Role = "sensor" | "phone" | "display";
export type Logged = Traffic & { role: Role; turn: number; number: number };
export type Step = (run: Run) => Promise<void>;

/** Each step waits for the messages that its text announces. */
export const LESSONS: { [L in LessonName]: Record<keyof Words[L]["steps"], Step> } = {
  publish: {
    async connect({ sensor, phone }) {
      await sensor.connect();
      await phone.connect();
    },
    unheard: ({ sensor, root }) => sensor.publish({ topic: `${root}kitchen/temperature`, payload: "20" }),
    subscribe: ({ phone, root }) => phone.subscribe(`${root}kitchen/temperature`),
    async heard({ sensor, phone, root }) {
      await sensor.publish({ topic: `${root}kitchen/temperature`, payload: "21" });
      await phone.received(1);
    },
  },
  wildcards: {
    async connect({ sensor, phone, display, root }) {
      await sensor.connect();
      await phone.connect();
      await display.connect();
      await phone.subscribe(`${root}+/temperature`);
      await display.subscribe(`${root}kitchen/#`);
    },
    async both({ sensor, phone, display, root }) {
      await sensor.publish({ topic: `${root}kitchen/temperature`, payload: "21" });
      await phone.received(1);
      await display.received(1);
    },
    async plus({ sensor, phone, root }) {
      await sensor.publish({ topic: `${root}garden/temperature`, payload: "12" });
      await phone.received(2);
    },
    async hash({ sensor, display, root }) {
      await sensor.publish({ topic: `${root}kitchen/oven/temperature`, payload: "180" });
      await display.received(2);
    },
  },
  qos: {
    async connect({ sensor, phone, root }) {
      await sensor.connect(PERSISTENT);
      await phone.connect(PERSISTENT);
      await phone.subscribe(`${root}door`, 1);
    },
    async lost({ sensor, phone, root }) {
      await phone.lose("PUBLISH", () => sensor.publish({ topic: `${root}door`, payload: "A", qos: 0 }));
      await phone.connect(PERSISTENT);
    },
    async again({ sensor, phone, root }) {
      await phone.lose("PUBLISH", () => sensor.publish({ topic: `${root}door`, payload: "B" }));
      await phone.connect(PERSISTENT);
      await phone.received(1);
    },
    async twice({ sensor, phone, root }) {
      const message = { topic: `${root}door`, payload: "C" };
      await sensor.lose("PUBACK", () => sensor.publish(message));
      await sensor.connect(PERSISTENT);
      await sensor.publish({ ...message, dup: true });
      await phone.received(3);
    },
    async once({ sensor, phone, root }) {
      const message = { topic: `${root}door`, payload: "D", qos: 2 };
      await sensor.lose("PUBREC", () => sensor.publish(message));
      await sensor.connect(PERSISTENT);
      await sensor.publish({ ...message, dup: true });
      await phone.received(4);
    },
  },
  retained: {
    async keep({ sensor, root }) {
      await sensor.connect();
      await sensor.publish({ topic: `${root}kitchen/temperature`, payload: "20", retain: true });
    },
    replace: ({ sensor, root }) => sensor.publish({ topic: `${root}kitchen/temperature`, payload: "21", retain: true }),
    async late({ phone, root }) {
      await phone.connect();
      await phone.subscribe(`${root}kitchen/temperature`);
      await phone.received(1);
    },
    async clear({ sensor, phone, root }) {
      await sensor.publish({ topic: `${root}kitchen/temperature`, payload: "", retain: true });
      await phone.received(2);
    },
  },
  will: {
    async watch({ phone, root }) {
      await phone.connect();
      await phone.subscribe(`${root}sensor/status`);
    },
    connect: (run) => connectWithWill(run, 1),
    async plug({ sensor, phone }) {
      sensor.cut();
      await phone.received(2);
    },
    back: (run) => connectWithWill(run, 3),
    goodbye: ({ sensor }) => sensor.disconnect(),
  },
  sessions: {
    async connect({ sensor, phone, root }) {
      await sensor.connect();
      await phone.connect(PERSISTENT);
      await phone.subscribe(`${root}door/visitors`, 1);
    },
    away: ({ phone }) => phone.disconnect(),
    async three({ sensor, root }) {
      for (const payload of ["1", "2", "3"]) {
        await sensor.publish({ topic: `${root}door/visitors`, payload });
      }
    },
    async back({ phone }) {
      await phone.connect(PERSISTENT);
      await phone.received(3);
    },
  },
};

async function connectWithWill({ sensor, phone, root }: Run, received: number): Promise<void> {
  const topic = `${root}sensor/status`;
  // The API of a cluster shows the wills of persistent sessions only.
  await sensor.connect({ persistent: ownNode.value !== null, will: { topic, payload: "offline" } });
  await sensor.publish({ topic, payload: "online" });
  await phone.received(received);
}

/** One pass through a lesson, with its own client IDs and topics. */
export class Run {
  readonly #name = randomName();
  readonly root = `learn/${this.#name}/`;
  readonly clientIds = `learn-${this.#name}-`;
  readonly sensor: Device;
  readonly phone: Device;
  readonly display: Device;
  readonly log = signal<readonly Logged[]>([]);
  /** How many steps have begun, and how many have succeeded. */
  readonly turn = signal(0);
  readonly done = signal(0);
  readonly trouble = signal<Trouble | null>(null);

  constructor(access: Access) {
    let number = 0;
    const device = (role: Role) =>
      new Device(this.clientIds + role, access, (traffic) => {
        this.log.value = [...this.log.value, { ...traffic, role, turn: this.turn.value, number: number++ }].slice(
          -LOG_MAX,
        );
      });
    this.sensor = device("sensor");
    this.phone = device("phone");
    this.display = device("display");
  }

  async take(step: Step): Promise<void> {
    if (this.turn.value > this.done.value) {
      return;
    }
    this.turn.value++;
    try {
      await step(this);
      this.done.value++;
    } catch (error) {
      this.trouble.value = troubleOf(error);
    }
  }

  async remove(): Promise<void> {
    if (this.turn.value > 0) {
      await removeAll([this.sensor, this.phone, this.display], this.clientIds);
    }
  }
}
