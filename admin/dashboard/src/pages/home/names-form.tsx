import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { call } from "../../api/call";
import type { DeviceChange, DiscoveredDevice } from "../../api/types";
import { useAction, usePaged } from "../../api/use";
import { conflict } from "../../api/versions";
import { t } from "../../text";
import { Button, CheckField, cut, Dialog, FormActions, Problem, TextField, Unanswered } from "../../ui";
import { submitting } from "./submitting";
import "./home.css";

type Props = { only?: DiscoveredDevice; filter?: string; onClose: () => void };

/** Renames and hides devices, and puts them into rooms. The server updates their tiles. */
export function NamesDialog({ only, filter, onClose }: Props): JSX.Element {
  const words = t().home;
  const devices = usePaged((page, signal) => call("GET /discovery/devices", { query: { ...page, filter }, signal }), []);
  const [changes, setChanges] = useState<ReadonlyMap<string, DeviceChange>>(new Map());
  const known = useRef(new Map<string, DiscoveredDevice>());
  const saving = useAction(async () => {
    // All devices are checked first, so that a conflict saves nothing.
    const checked = [];
    for (const [device, body] of changes) {
      const current = await call("GET /discovery/devices/{device}", { path: { device } });
      const opened = known.current.get(device);
      const isTheirs = (key: keyof DeviceChange): boolean => key in body && current[key] !== opened?.[key] && current[key] !== body[key];
      if ((["name", "room", "hidden"] as const).some(isTheirs)) {
        throw conflict(words.deviceChangedMeanwhile(cut(opened?.name ?? device), cut([current.name, current.room].filter(Boolean).join(", "))));
      }
      checked.push({ device, body, current });
    }
    for (const { device, body, current } of checked) {
      known.current.set(device, await call("PATCH /discovery/devices/{device}", { path: { device }, body, basedOn: current }));
    }
    onClose();
  });
  const rooms = [...new Set(devices.items.flatMap((one) => changes.get(one.id)?.room ?? one.room ?? []))].toSorted();
  const row = (of: DiscoveredDevice): JSX.Element => {
    const now = { ...of, ...changes.get(of.id) };
    const set = (part: DeviceChange): void => {
      known.current.set(of.id, known.current.get(of.id) ?? of);
      setChanges(new Map(changes).set(of.id, { ...changes.get(of.id), ...part }));
    };
    return (
      <div class="home-names" role="group" aria-label={cut(of.name)} key={of.id}>
        <TextField label={words.deviceName} placeholder={cut(of.announcedName ?? of.name)} value={now.name ?? ""} onInput={(name) => set({ name })} />
        <TextField label={words.room} list={rooms} value={now.room ?? ""} onInput={(room) => set({ room })} />
        <CheckField label={words.hide} checked={!!now.hidden} onChange={(hidden) => set({ hidden })} />
      </div>
    );
  };
  return (
    <Dialog title={words.namesAndRooms} wide={!only} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => saving.run())}>
        {!only && <Unanswered of={devices} known={devices.known} />}
        {(only ? [only] : devices.items).map(row)}
        {!only && devices.hasMore && <Button onClick={() => devices.more()}>{t().common.more}</Button>}
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions onCancel={onClose} verb={t().common.save} busy={saving.busy} />
      </form>
    </Dialog>
  );
}
