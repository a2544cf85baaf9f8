import type { DiscoveredDevice, DiscoveredDeviceEntity, RuleDefinition } from "../../api/types";
import { entityName, statesOf } from "../home/readings";
import type { Choice } from "./view";

/** States are drawn as a timeline, meters as bars, and measurements as lines. */
export type Kind = "state" | "meter" | "measurement";

/** What its rule says about a field. */
export type Marks = { unit: string | null; thresholds: number[] };

/** What a stored field means. */
export type Subject = Marks & {
  name: string;
  kind: Kind;
  /** The words for the numbers of a state, like Closed and Open for 0 and 1. */
  stateNames: ReadonlyMap<number, string>;
  deviceClass: string;
  /** The last report of a device that is offline now, in milliseconds since 1970. */
  offlineSince?: number | undefined;
};

/** A value of a discovered device that the history stores. */
export type Recorded = { device: DiscoveredDevice; deviceName: string; entity: DiscoveredDeviceEntity; choice: Choice };

const METER_UNITS = /^([kMG]?Wh|k?varh|m³|ft³|CCF)$/;
const METER_FIELDS = /(^|[._])(energy([._]total)?|kwh)$/i;

/** Finds the devices whose values a measurement stores. */
export class DeviceIndex {
  private readonly byMeasurement = new Map<string, Recorded[]>();

  constructor(devices: readonly DiscoveredDevice[]) {
    const counts = new Map<string, number>();
    devices.forEach(({ name }) => counts.set(name, (counts.get(name) ?? 0) + 1));
    for (const device of devices) {
      for (const entity of device.entities) {
        const choice = entity.history;
        if (choice) {
          const isAmbiguous = counts.get(device.name) !== 1;
          const deviceName = isAmbiguous ? `${device.name} (${device.room ?? choice.measurement})` : device.name;
          const key = choice.measurement.toLowerCase();
          const known = this.byMeasurement.get(key) ?? [];
          known.push({ device, deviceName, entity, choice });
          this.byMeasurement.set(key, known);
        }
      }
    }
  }

  valuesIn(measurement: string): readonly Recorded[] {
    return this.byMeasurement.get(measurement.toLowerCase()) ?? [];
  }

  /** The value that a series stores. */
  find({ measurement, field, tags }: Choice): Recorded | undefined {
    return this.valuesIn(measurement).find(
      ({ choice }) => choice.field === field && choice.tags.every((tag) => tags.includes(tag)),
    );
  }

  /** The name of the device, if the measurement belongs to a single one. */
  measurementName(measurement: string): string {
    const [first, ...others] = this.valuesIn(measurement);
    const isOwn = first?.choice.tags.length === 0 && others.every(({ device }) => device === first.device);
    return isOwn ? first.deviceName : measurement;
  }

  fieldName(choice: Choice): string {
    const recorded = this.find(choice);
    return recorded ? entityName(recorded.entity) : choice.field;
  }
}

/**
 * Uses what the device has announced, then the data rule, and then the latest value of each series. The history stores
 * booleans as 0 and 1, so these count as states unless they have a unit. Chart tiles have the same rules in
 * `TileCurves.java`; both are tested with `chart-kinds.txt`.
 */
export function subjectOf(
  choice: Choice,
  entity: DiscoveredDeviceEntity | undefined,
  rule: RuleDefinition | undefined,
  latest: readonly unknown[],
): Subject {
  const marks = marksIn(rule, choice);
  const unit = marks.unit ?? (entity?.recorded ?? entity)?.unit ?? null;
  const map = rule?.fields?.find((field) => (field.name ?? field.from) === choice.field)?.map ?? [];
  const stateNames = new Map<number, string>(
    entity?.binary
      ? statesOf(entity).entries()
      : (unit ? [] : map).map((entry) => {
          const equals = entry.lastIndexOf("=");
          return [Number(entry.slice(equals + 1)), entry.slice(0, equals)];
        }),
  );
  const isBoolean = !unit && !entity?.stateClass && latest.every((value) => value === 0 || value === 1);
  const hasStrings = latest.some((value) => typeof value === "string");
  const isState =
    stateNames.size > 0 || hasStrings || entity?.deviceClass === "enum" || (latest.length > 0 && isBoolean);
  return {
    unit,
    thresholds: marks.thresholds,
    name: entity ? entityName(entity) : choice.field,
    kind: isState ? "state" : isMeter(choice.field, unit, entity) ? "meter" : "measurement",
    stateNames,
    deviceClass: entity?.deviceClass ?? "",
  };
}

export function marksIn(rule: RuleDefinition | undefined, { field, tags }: Choice): Marks {
  const limits = (rule?.alarms ?? [])
    .filter((one) => one.field === field && (one.tags ?? []).every((tag) => tags.includes(tag)))
    .flatMap((one) => [one.above, one.below]);
  return {
    unit: rule?.fields?.find((one) => (one.name ?? one.from) === field)?.unit ?? null,
    thresholds: limits.filter((one) => typeof one === "number"),
  };
}

export function isMeter(field: string, unit: string | null, entity: DiscoveredDeviceEntity | undefined): boolean {
  if (entity?.stateClass) {
    return entity.stateClass.startsWith("total");
  }
  // Tasmota reports the energy of the day before in kWh too.
  if (entity?.deviceClass.endsWith("_storage") || /yesterday/i.test(field)) {
    return false;
  }
  return unit ? METER_UNITS.test(unit) : METER_FIELDS.test(field);
}

/** The aggregate to request, given the one that the user has chosen. */
export function aggregateFor({ kind, stateNames }: Subject, chosen: string, hasStrings: boolean): string {
  if (kind !== "state") {
    return chosen !== "auto" ? chosen : kind === "meter" ? "increase" : "mean";
  }
  const isCertain = hasStrings || stateNames.size > 0;
  return chosen !== "count" && (isCertain || /^(auto|last|none)$/.test(chosen)) ? "changes" : chosen;
}
