import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { ChartLine, Plus } from "lucide";
import { call } from "../../api/call";
import type { DiscoveredDevice } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { t } from "../../text";
import { Button, CheckField, cut, Dialog, FormActions, Notice, Problem, TextField, toast, Unanswered } from "../../ui";
import { allSinks } from "../telemetry/shared";
import { SinkDialog } from "../telemetry/sink-form";
import { submitting } from "./submitting";
import { unchanged } from "../../api/versions";
import "./device-dialogs.css";

/** The built-in history is listed with the sinks, under this name. */
const HISTORY = "history";

/** Records the devices below some topic filters, and chooses where their values go. */
export function RecordAllDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const words = t().home;
  const asked = useAsked((signal) => call("GET /discovery/settings", { signal }), []);
  const [typed, setTyped] = useState<string | null>(null);
  const [chosen, setChosen] = useState<string[] | null>(null);
  const { history = [], proposed = [], problem } = asked.data ?? {};
  const text = typed ?? (history.length > 0 ? history : proposed).join("\n");
  const filters = text.split("\n").flatMap((line) => line.trim() || []);
  const further = filters.includes("#") ? [] : proposed.filter((filter) => !filters.includes(filter));
  const sinks = chosen ?? asked.data?.sinks ?? [];
  const saving = useAction(async () => {
    const basedOn = await unchanged(call("GET /discovery/settings"), [history, asked.data?.sinks], (now) => [
      now.history,
      now.sinks,
    ]);
    await call("PUT /discovery/history", { body: { filters, sinks }, basedOn });
    toast((await call("GET /discovery/settings")).problem ?? (filters.length > 0 ? words.allKept : words.noneKept));
    onClose();
  });
  return (
    <Dialog title={words.keepAll} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => saving.run())}>
        <p>{words.keepAllText}</p>
        <Unanswered of={asked} known={!!asked.data} />
        {problem && <Notice tone="warn">{cut(problem, 400)}</Notice>}
        <TextField
          label={words.filters}
          hint={further.length > 0 && words.furtherFilters(cut(further.join(", "), 300))}
          lines={4}
          mono
          value={text}
          onInput={setTyped}
        />
        <Destinations chosen={sinks} fixed={[]} onChange={setChosen} />
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions onCancel={onClose} verb={t().common.save} busy={saving.busy} disabled={!asked.data} />
      </form>
    </Dialog>
  );
}

type DeviceProps = { device: DiscoveredDevice; onChange: () => void };

/** Starts or repairs the history of one device. */
export function RecordHistoryButton({ device, onChange }: DeviceProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button kind="primary" icon={ChartLine} onClick={() => setOpen(true)}>
        {t().home.keepHistory}
      </Button>
      {isOpen && <RecordDeviceDialog device={device} onChange={onChange} onClose={() => setOpen(false)} />}
    </>
  );
}

function RecordDeviceDialog({ device, onChange, onClose }: DeviceProps & { onClose: () => void }): JSX.Element {
  const words = t().home;
  const path = { device: device.id };
  const asked = useAsked((signal) => call("GET /discovery/devices/{device}/belongings", { path, signal }), [device.id]);
  const [chosen, setChosen] = useState<string[]>([]);
  const saving = useAction(async () => {
    await call("POST /discovery/devices/{device}/history", { path, query: { sink: chosen } });
    toast(words.historyKept);
    onClose();
    onChange();
  });
  return (
    <Dialog title={words.keepHistory} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => saving.run())}>
        <p>{words.keepHistoryText(cut(device.name))}</p>
        <Unanswered of={asked} known={!!asked.data} />
        <Destinations chosen={chosen} fixed={asked.data?.rules.flatMap((rule) => rule.to) ?? []} onChange={setChosen} />
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions onCancel={onClose} verb={words.startRecording} busy={saving.busy} disabled={!asked.data} />
      </form>
    </Dialog>
  );
}

type DestinationsProps = {
  chosen: readonly string[];
  /** Sinks that are in use, and cannot be deselected here. */
  fixed: readonly string[];
  onChange: (sinks: string[]) => void;
};

function Destinations({ chosen, fixed, onChange }: DestinationsProps): JSX.Element {
  const words = t().home;
  const asked = useAsked((signal) => allSinks(signal), []);
  const [isAdding, setAdding] = useState(false);
  const onAdded = (name: string): void => {
    asked.refresh();
    onChange([...chosen, name]);
  };
  const sinks = asked.data?.filter((sink) => sink.name !== HISTORY);
  return (
    <fieldset class="device-options">
      <legend>{words.destinations}</legend>
      <CheckField label={words.builtInHistory} checked disabled onChange={() => undefined} />
      <Unanswered of={asked} known={!!sinks} />
      {sinks?.map(({ name, type }) => (
        <CheckField
          key={name}
          label={
            <>
              {cut(name)} <span class="quiet">({type})</span>
            </>
          }
          checked={chosen.includes(name) || fixed.includes(name)}
          disabled={fixed.includes(name)}
          onChange={(checked) => onChange(checked ? [...chosen, name] : chosen.filter((other) => other !== name))}
        />
      ))}
      {sinks && <p class="quiet small">{sinks.length > 0 ? words.sinkTags : words.noSinks}</p>}
      <div>
        <Button small icon={Plus} onClick={() => setAdding(true)}>
          {words.addSink}
        </Button>
      </div>
      {isAdding && <SinkDialog onSaved={onAdded} onClose={() => setAdding(false)} />}
    </fieldset>
  );
}
