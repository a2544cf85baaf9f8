import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { BellPlus } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { BoardTile, StoredField } from "../../api/types";
import { useAction } from "../../api/use";
import { t } from "../../text";
import { Button, Problem } from "../../ui";
import { allRules } from "../telemetry/shared";
import { type DeviceIndex, marksIn } from "../telemetry/subjects";
import type { Choice } from "../telemetry/view";
import { AlarmDialog, type AlarmSubject, subjectOfEntity } from "./alarm-form";
import { TilePicker } from "./tile-picker";
import { conflict } from "../../api/versions";

/** Describes a field of the history that belongs to no device. */
async function subjectOfField({ measurement, field, tags }: Choice): Promise<AlarmSubject> {
  const history: StoredField = { measurement, field, tags: [...tags] };
  const [rules, latest] = await Promise.all([
    allRules(undefined, { name: measurement }),
    call("GET /history/latest", { query: { measurement, tag: history.tags, limit: 1 } }),
  ]);
  const rule = rules.find(({ name }) => name === measurement);
  if (!rule) {
    throw conflict(t().home.notStored);
  }
  const value = latest.items[0]?.values.find((reading) => reading.field === field)?.value ?? null;
  const { unit } = marksIn(rule.definition, history);
  // The history stores booleans as 0 and 1, so it cannot tell them from a counter that has just started.
  const binary = !unit && (value === 0 || value === 1);
  return {
    owner: [measurement, ...tags.map((tag) => tag.slice(tag.indexOf(":") + 1))].join(" "),
    entity: { name: field, nameTerms: [], value, unit, binary, deviceClass: "", history },
    mayBeNumber: binary,
    stored: () => Promise.resolve(history),
  };
}

/** Offers an alarm beside a recorded value. */
export function AddAlarmButton({ choice, devices }: { choice: Choice; devices: DeviceIndex }): JSX.Element | null {
  const [subject, setSubject] = useState<AlarmSubject | null>(null);
  const opening = useAction(async () => {
    const recorded = devices.find(choice);
    setSubject(
      recorded
        ? await subjectOfTile({ device: recorded.device.id, entity: recorded.entity.id, ...choice })
        : await subjectOfField(choice),
    );
  });
  return !may("administrator") ? null : (
    <>
      <Button kind="plain" icon={BellPlus} label={t().telemetry.addAlarm} onClick={() => void opening.run()} />
      {opening.failure && <Problem of={opening.failure} />}
      {subject && <AlarmDialog {...subject} onClose={() => setSubject(null)} />}
    </>
  );
}

type Picked = Pick<BoardTile, "device" | "entity" | "measurement" | "field"> & { tags?: readonly string[] | null };

/** Reads the device again, because the dialog proposes limits around the current value. */
async function subjectOfTile(tile: Picked): Promise<AlarmSubject> {
  if (!tile.device) {
    return subjectOfField({ ...tile, tags: tile.tags ?? [] });
  }
  const device = await call("GET /discovery/devices/{device}", { path: { device: tile.device } });
  const entity = device.entities.find(({ id }) => id === tile.entity);
  if (!entity || !(entity.recordable || entity.history)) {
    throw conflict(t().home.notStored);
  }
  return subjectOfEntity(device, entity);
}

/** Lets the user choose any value, and then set up its alarm. */
export function NewAlarm({ onClose }: { onClose: () => void }): JSX.Element {
  const [subject, setSubject] = useState<AlarmSubject | null>(null);
  const picking = useAction(async (tile: BoardTile) => setSubject(await subjectOfTile(tile)));
  return subject ? (
    <AlarmDialog {...subject} onClose={onClose} />
  ) : (
    <TilePicker
      title={t().telemetry.addAlarm}
      onlyRecordable
      failure={picking.failure}
      onPick={(tile) => void picking.run(tile)}
      onClose={onClose}
    />
  );
}
