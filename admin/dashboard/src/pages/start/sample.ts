import { effect, signal, untracked } from "@preact/signals";
import { call, Failure } from "../../api/call";
import { may, session } from "../../api/session";
import { sample, setSampleStarted } from "../../frame/SampleNotice";
import { go } from "../../route";
import { t } from "../../text";
import { toast } from "../../ui";
import { nullIfNotFound } from "../../api/versions";
import { accessTo } from "./access";
import { type Access, Device, Trouble, troubleOf } from "./device";
import type { Message } from "./packets";
import { forgetClients } from "./remove";
import { removeSampleData } from "./sample-cleanup";
import { afterCommand, INITIALLY_SWITCHED, SAMPLE_DEVICES, type SampleDevice } from "./sample-devices";

const PUBLISH_MILLIS = 1_000;
const SESSION_TAKEN_OVER = 0x8e;

/** All IDs and topics are the same in every run, so tiles, rules and history continue after a reload. */
const ID_PREFIX = "sample-relais-";
const ROOT = "sample/relais/";
const PHONE_ID = `${ID_PREFIX}phone`;
const DEVICE_IDS = SAMPLE_DEVICES.map((device) => ID_PREFIX + device.name);

/** One device of the sample home, with its own MQTT connection. */
class RunningDevice {
  readonly client: Device;
  readonly #sample: SampleDevice;
  readonly #topic: string;
  #configTopic = "";
  #switched = INITIALLY_SWITCHED;

  constructor(device: SampleDevice, access: Access) {
    this.client = new Device(ID_PREFIX + device.name, access);
    this.#sample = device;
    this.#topic = ROOT + device.name;
  }

  /** The will withdraws the discovery message, so the device disappears when its tab closes. */
  async connect(discoveryPrefix: string): Promise<void> {
    this.#configTopic = `${discoveryPrefix}/device/${this.client.clientId}/config`;
    await this.client.connect({ will: { topic: this.#configTopic, payload: "" } });
    if (this.#sample.takesCommands) {
      await this.client.subscribe(`${this.#topic}/set`);
    }
  }

  /** Uses QoS 0, so that an access rule against discovery messages does not stop the sample home. */
  announce(): Promise<void> {
    const { name, room, components } = this.#sample;
    const { clientId } = this.client;
    const words = t().home;
    const payload = JSON.stringify({
      device: { identifiers: clientId, name: words.sampleNames[name], suggested_area: words.sampleRooms[room] },
      origin: { name: "Relais" },
      state_topic: this.#topic,
      command_topic: `${this.#topic}/set`,
      components: Object.fromEntries(
        Object.entries(components).map(([key, component]) => [key, { ...component, unique_id: `${clientId}-${key}` }]),
      ),
    });
    return this.client.publish({ topic: this.#configTopic, payload, qos: 0 });
  }

  publish(second: number): Promise<void> {
    const commands: readonly Message[] = this.client.inbox.value;
    this.client.inbox.value = [];
    this.#switched = commands.reduce((state, command) => afterCommand(state, command.payload ?? ""), this.#switched);
    const payload = JSON.stringify(this.#sample.read(second, this.#switched));
    return this.client.publish({ topic: this.#topic, payload });
  }
}

export const sampleTrouble = signal<Trouble | null>(null);

/** The connections of the sample home that runs in this tab. */
let clients: readonly Device[] = [];

effect(() => {
  if (session.value === null) {
    untracked(stop);
  }
});

/** Drops the connections, so that the broker publishes their wills. */
function stop(): void {
  sample.value = null;
  for (const client of clients.filter((device) => device.connected.value)) {
    client.cut();
  }
}

/**
 * Runs the sample home in this tab. Its devices have clean sessions and retain nothing. If another tab starts the
 * sample home, that tab takes the client IDs over, and this one stops without reconnecting.
 */
export async function runSample(access: Access): Promise<void> {
  const phone = new Device(PHONE_ID, access);
  const devices = SAMPLE_DEVICES.map((device) => new RunningDevice(device, access));
  const ownClients = [phone, ...devices.map((device) => device.client)];
  const home = { clients: `/clients?filter=${ID_PREFIX}`, topics: `/topics?topic=${ROOT}thermostat` };
  clients = ownClients;
  sampleTrouble.value = null;
  sample.value = home;
  let rounds = 0;
  try {
    await phone.connect();
    const { prefix } = await call("GET /discovery/settings");
    for (const device of devices) {
      await device.connect(prefix);
    }
    await phone.subscribe(`${ROOT}#`);
    setSampleStarted(true);
    for (; sample.value === home; rounds++) {
      // After a takeover, the wills of the other tab can arrive later than the first announcement.
      if (rounds < 2) {
        await Promise.all(devices.map((device) => device.announce()));
      }
      const second = Math.floor(Date.now() / 1_000);
      await Promise.all(devices.map((device) => device.publish(second)));
      await new Promise((resolve) => setTimeout(resolve, PUBLISH_MILLIS));
    }
    await disconnect(ownClients);
  } catch (error) {
    const trouble = error instanceof Failure ? new Trouble("unreachable") : troubleOf(error);
    if (sample.value === home) {
      await onInterrupted(trouble, rounds > 0);
    } else {
      await disconnect(ownClients);
    }
  }
}

async function onInterrupted(trouble: Trouble, wasRunning: boolean): Promise<void> {
  if (trouble.code === SESSION_TAKEN_OVER) {
    sample.value = null;
    toast(t().home.sampleMoved);
    return disconnect(clients);
  }
  stop();
  sampleTrouble.value = trouble;
  if (wasRunning) {
    toast(t().start.sampleStopped);
  }
}

/** Ends the connections without their wills. */
async function disconnect(devices: readonly Device[]): Promise<void> {
  await Promise.all(devices.map((device) => device.remove()));
}

/** Starts the sample home from a page that does not know the listeners. */
export async function restartSample(): Promise<void> {
  const { items } = await call("GET /listeners");
  void runSample(accessTo(items)).then(() => {
    if (sampleTrouble.value) {
      go("/connect"); // this page explains the trouble, and asks for a login
    }
  });
}

/** Stops the sample home, also in another tab, and removes everything that was made from it, as far as the role allows. */
export async function removeSample(): Promise<void> {
  if (may("operator")) {
    const runsHere = sample.value !== null;
    // Without their wills the devices stay announced, so the server still knows all their series.
    sample.value = null;
    await disconnect(clients);
    const clientIds = [PHONE_ID, ...DEVICE_IDS];
    const isSample = (clientId: string): boolean => clientIds.includes(clientId.replace(/^\$tenant\/[^/]+\//, ""));
    const inOtherTab = runsHere ? [] : (await call("GET /clients", { query: { filter: ID_PREFIX } })).items;
    for (const { clientId } of inOtherTab) {
      if (isSample(clientId)) {
        await call("DELETE /clients/{clientId}", { path: { clientId } }).catch(nullIfNotFound);
      }
    }
    await forgetClients(ID_PREFIX, isSample);
    if (await removeSampleData(DEVICE_IDS, ROOT)) {
      toast(t().home.sampleRulesLeft);
    }
  } else {
    stop();
  }
  sampleTrouble.value = null;
  setSampleStarted(false);
}
