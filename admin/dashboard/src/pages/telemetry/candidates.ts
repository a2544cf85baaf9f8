import type { Measurement } from "../../api/types";
import { cut } from "../../ui/Told";
import type { DeviceIndex } from "./subjects";
import { type Choice, keyOf } from "./view";

/** A stored value that a chart can show. */
export type Candidate = { choice: Choice; name: string; room: string };

const COLLATOR = new Intl.Collator(undefined, { numeric: true });

export function fieldsOf(measurement: Measurement | undefined): string[] {
  return measurement ? [...new Set([...measurement.fields, ...measurement.textFields])] : [];
}

/** The options of a list of measurements, sorted by the names of their devices. */
export function measurementOptions(
  measurements: readonly Pick<Measurement, "name">[],
  devices: DeviceIndex,
): (readonly [string, string])[] {
  return [...new Set(measurements.map(({ name }) => name))]
    .map((name) => [name, cut(devices.measurementName(name), 50)] as const)
    .sort(([, first], [, second]) => COLLATOR.compare(first, second));
}

/** Like "Bedroom climate · Temperature", or "plant · lyon · power" for a value that no device has announced. */
export function nameOf(choice: Choice, devices: DeviceIndex): string {
  const tags = choice.tags.map((tag) => tag.slice(tag.indexOf(":") + 1));
  const source = devices.find(choice)?.deviceName ?? [choice.measurement, ...tags].join(" · ");
  return [...new Set([source, devices.fieldName(choice)])].join(" · ");
}

/** All stored values: first the chosen ones, then those of the same kind, then the rest. */
export function candidatesOf(
  chosen: readonly Choice[],
  measurements: readonly Measurement[],
  devices: DeviceIndex,
): Candidate[] {
  const stored = measurements.flatMap((measurement) => {
    const fields = fieldsOf(measurement);
    const recorded = devices.valuesIn(measurement.name).map(({ choice }) => choice);
    return [
      ...recorded.filter(({ field }) => fields.includes(field)),
      ...fields.map((field) => ({ measurement: measurement.name, field, tags: [] })),
    ];
  });
  const kindOf = (choice: Choice): string => devices.find(choice)?.entity.deviceClass || choice.field.toLowerCase();
  const chosenKeys = new Set(chosen.map(keyOf));
  const chosenKinds = new Set(chosen.map(kindOf));
  return [...new Map([...stored, ...chosen].map((choice) => [keyOf(choice), choice]))]
    .map(([key, choice]) => ({
      choice,
      name: nameOf(choice, devices),
      room: devices.find(choice)?.device.room ?? "",
      rank: chosenKeys.has(key) ? 0 : chosenKinds.has(kindOf(choice)) ? 1 : 2,
    }))
    .sort((first, second) => first.rank - second.rank || COLLATOR.compare(first.name, second.name));
}

/** The candidates that contain every word of a search. */
export function matching(candidates: readonly Candidate[], search: string): Candidate[] {
  const terms = search.toLowerCase().split(/\s+/);
  return candidates.filter(({ choice, name, room }) => {
    const text = `${name} ${room} ${choice.measurement} ${choice.field}`.toLowerCase();
    return terms.every((term) => text.includes(term));
  });
}
