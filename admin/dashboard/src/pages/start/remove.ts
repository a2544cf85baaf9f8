import { call, Failure } from "../../api/call";
import { may } from "../../api/session";
import { t } from "../../text";
import { said, toast } from "../../ui";
import { type Device, troubleOf } from "./device";

const LOOKS_MAX = 40;
const LOOK_MILLIS = 250;

/** Removes devices from the broker, and from its list of devices if the role allows that. */
export async function removeAll(devices: readonly Device[], clientIds: string): Promise<void> {
  // What cannot be removed now, because the broker is away or refuses the device, expires by itself.
  await Promise.all(devices.map((device) => device.remove().catch(troubleOf)));
  if (!may("operator")) {
    return;
  }
  try {
    await forgetClients(clientIds, (clientId) => devices.some((device) => device.clientId === clientId));
  } catch (error) {
    if (!(error instanceof Failure)) {
      throw error;
    }
    toast(`${t().frame.pages.devices}: ${said(error)}`);
  }
}

/** Removes the chosen clients from the broker's list, once no client whose ID contains `filter` is connected. */
export async function forgetClients(filter: string, isChosen: (clientId: string) => boolean): Promise<void> {
  const query = { filter };
  // A connection that ends later would be remembered again.
  for (let look = 0; look < LOOKS_MAX && (await call("GET /clients", { query })).items.length > 0; look++) {
    await new Promise((resolve) => setTimeout(resolve, LOOK_MILLIS));
  }
  for (const { clientId } of (await call("GET /devices", { query })).items) {
    if (isChosen(clientId)) {
      await call("DELETE /devices/{clientId}", { path: { clientId } });
    }
  }
}
