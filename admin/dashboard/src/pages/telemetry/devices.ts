import { useMemo } from "preact/hooks";
import { call, Failure } from "../../api/call";
import type { DiscoveredDevice } from "../../api/types";
import { all, type Asked, useAsked } from "../../api/use";
import { DeviceIndex } from "./subjects";

const DEVICES_MAX = 10_000;
const REFRESH_MILLIS = 60_000;

/** The discovered devices, which give stored values their names. */
export function useDeviceIndex(): Asked<DeviceIndex> {
  const asked = useAsked(allDevices, [], REFRESH_MILLIS);
  return { ...asked, data: useMemo(() => asked.data && new DeviceIndex(asked.data), [asked.data]) };
}

async function allDevices(signal: AbortSignal): Promise<DiscoveredDevice[]> {
  try {
    return (await all((query) => call("GET /discovery/devices", { query, signal }), DEVICES_MAX, signal)).items;
  } catch (error) {
    // A node without discovery has no such route.
    if (error instanceof Failure && error.status === 404) {
      return [];
    }
    throw error;
  }
}
