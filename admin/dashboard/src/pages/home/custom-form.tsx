import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Plus, Trash2 } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { CustomDevice, DiscoveredDevice } from "../../api/types";
import { all, useAction, useAsked } from "../../api/use";
import { at, go } from "../../route";
import { t } from "../../text";
import { Button, CheckField, cut, Dialog, FormActions, Problem, SelectField, TextField, Unanswered } from "../../ui";
import { DeclaredWarning } from "../declared";
import { DurationField, More, NumberField } from "../telemetry/form-parts";
import {
  CUSTOM_PREFIX,
  customDeviceOf,
  type DeviceDraft,
  deviceDraftOf,
  type EntityDraft,
  entityDraftOf,
  isControl,
  keyOf,
  type Kind,
} from "./custom-draft";
import { tileOf, withDevices } from "./layout";
import { submitting } from "./submitting";
import { editOrCreateBoard } from "./board-edit";
import "../telemetry/telemetry.css";

const DAY_SECONDS = 86_400;

/** The payloads that the server uses if a field is left empty. */
const DEFAULT_PAYLOADS = { online: "online", offline: "offline", on: "ON", off: "OFF", press: "PRESS" };

/** Edits a custom device. Saving also replaces a name or room that was chosen under Names and rooms. */
export function EditDeviceDialog({ device, onClose }: { device: DiscoveredDevice; onClose: () => void }): JSX.Element {
  const key = device.id.slice(CUSTOM_PREFIX.length);
  const stored = useAsked((signal) => call("GET /discovery/custom/{key}", { path: { key }, signal }), [key]);
  return (
    <Dialog title={cut(device.name)} wide onClose={onClose}>
      <Unanswered of={stored} known={!!stored.data} />
      {stored.data && (
        <DeviceForm
          of={{ ...stored.data, name: device.name, room: device.room }}
          storedKey={key}
          stored={stored.data}
          isRecorded={device.entities.some((entity) => entity.history)}
          onClose={onClose}
        />
      )}
    </Dialog>
  );
}

type FormProps = {
  of: CustomDevice;
  storedKey?: string;
  stored?: CustomDevice;
  isRecorded: boolean;
  onClose: () => void;
};

export function DeviceForm({ of, storedKey, stored, isRecorded, onClose }: FormProps): JSX.Element {
  const words = t().custom;
  const [draft, setDraft] = useState(() => deviceDraftOf(of));
  const [records, setRecords] = useState(isRecorded && may("administrator"));
  const [showsOnBoard, setShowsOnBoard] = useState(false);
  // If a later step fails, saving again must not add a second device.
  const [savedKey, setSavedKey] = useState(storedKey);
  const [basedOn, setBasedOn] = useState<object | undefined>(stored);
  const boards = useAsked((signal) => call("GET /boards", { signal }), []);
  const board = (boards.data?.items.find((one) => one.start) ?? boards.data?.items[0])?.name ?? t().boards.firstBoard;
  const set = (part: Partial<DeviceDraft>): void => setDraft((before) => ({ ...before, ...part }));
  const definition = customDeviceOf(draft);
  const saving = useAction(async (body: CustomDevice) => {
    const key = savedKey ?? keyOf(body.name, await takenKeys());
    let device = await call("PUT /discovery/custom/{key}", {
      path: { key },
      query: { create: !savedKey },
      body,
      basedOn,
    });
    setBasedOn(device);
    setSavedKey(key);
    if (records && device.entities.some((entity) => entity.recordable && (!entity.history || device.detached))) {
      device = await call("POST /discovery/devices/{device}/history", { path: { device: device.id } });
    }
    if (showsOnBoard) {
      await addToBoard(board, device);
    }
    onClose();
    go(at("/devices/named/:id", { id: device.id }));
  });
  const add = (kind: Kind, name: string): void =>
    set({ entities: [...draft.entities, entityDraftOf({ id: "", kind, name })] });
  const errors = saving.failure?.problem?.errors ?? [];
  const errorOf = (field: string): string | undefined => errors.find((error) => error.field === field)?.message;
  const firstTopic = draft.entities.find((entity) => entity.topic !== "")?.topic ?? "";
  const base = firstTopic.slice(0, firstTopic.lastIndexOf("/") + 1);
  return (
    <form class="form" onSubmit={submitting(() => definition && saving.run(definition))}>
      {storedKey && <DeclaredWarning kind="devices" name={storedKey} />}
      <div class="grid-2">
        <TextField label={t().home.deviceName} value={draft.name} onInput={(name) => set({ name })} required />
        <TextField label={t().home.room} value={draft.room} onInput={(room) => set({ room })} />
      </div>
      {draft.entities.map((entity, index) => (
        <EntityFields
          key={index}
          of={entity}
          base={base}
          errorOf={(key) => errorOf(`entities[${index}].${key}`)}
          set={(part) => set({ entities: draft.entities.with(index, { ...entity, ...part }) })}
          onRemove={() => set({ entities: draft.entities.toSpliced(index, 1) })}
        />
      ))}
      <div class="row">
        <Button small icon={Plus} onClick={() => add("value", "")}>
          {words.addValue}
        </Button>
        <Button small icon={Plus} onClick={() => add("switch", words.kinds.switch)}>
          {words.addControl}
        </Button>
      </div>
      <More title={words.availability} state={[draft.availability, draft.expiry].filter(Boolean).join(" · ")}>
        <TextField
          label={words.availabilityTopic}
          hint={words.availabilityHint}
          placeholder={`${base}status`}
          mono
          value={draft.availability}
          error={errorOf("availability.topic")}
          onInput={(availability) => set({ availability })}
        />
        <div class="grid-2">
          <TextField
            label={words.online}
            placeholder={DEFAULT_PAYLOADS.online}
            mono
            value={draft.online}
            onInput={(online) => set({ online })}
          />
          <TextField
            label={words.offline}
            placeholder={DEFAULT_PAYLOADS.offline}
            mono
            value={draft.offline}
            onInput={(offline) => set({ offline })}
          />
        </div>
        <DurationField
          label={words.expiry}
          hint={words.expiryHint}
          value={draft.expiry}
          onInput={(expiry) => set({ expiry })}
        />
      </More>
      {may("administrator") && (
        <CheckField label={words.record} checked={records} onChange={setRecords} disabled={isRecorded && !!storedKey} />
      )}
      {may("administrator") && isRecorded && storedKey && <p class="field-hint">{words.stopRecording}</p>}
      {boards.data && (
        <CheckField label={words.showOnBoard(cut(board))} checked={showsOnBoard} onChange={setShowsOnBoard} />
      )}
      {showsOnBoard && <DeclaredWarning kind="boards" name={board} />}
      {saving.failure && <Problem of={saving.failure} />}
      <FormActions
        onCancel={onClose}
        verb={t().common.save}
        busy={saving.busy}
        disabled={!definition || draft.entities.length === 0}
      />
    </form>
  );
}

async function takenKeys(): Promise<string[]> {
  const { items } = await all(
    (query) => call("GET /discovery/custom", { query }),
    Infinity,
    new AbortController().signal,
  );
  return items.map(({ key }) => key);
}

/** Adds the device's card, and a chart of its first recorded number. */
async function addToBoard(name: string, device: DiscoveredDevice): Promise<void> {
  const charted = device.entities.find(
    (entity) => entity.history && !entity.binary && !entity.control && typeof entity.value !== "string",
  );
  await editOrCreateBoard(name, (before) => {
    const { tiles } = withDevices(before, [device]);
    if (charted && !tiles.some((tile) => tile.kind === "chart" && tile.device === device.id)) {
      tiles.push({ ...tileOf(device, charted), kind: "chart", title: "", rangeSeconds: DAY_SECONDS, band: true });
    }
    return { tiles };
  });
}

type EntityProps = {
  of: EntityDraft;
  base: string;
  errorOf: (key: string) => string | undefined;
  set: (part: Partial<EntityDraft>) => void;
  onRemove: () => void;
};

function EntityFields({ of, base, errorOf, set, onRemove }: EntityProps): JSX.Element {
  const words = t().custom;
  const { kind } = of;
  const hasCommands = isControl(kind);
  const kinds = (Object.entries(words.kinds) as [Kind, string][]).filter(([other]) => isControl(other) === hasCommands);
  const text = (
    key: Exclude<keyof EntityDraft, "kind" | "retain">,
  ): { value: string; error: string | undefined; onInput: (value: string) => void } => ({
    value: of[key],
    error: errorOf(key),
    onInput: (value) => set({ [key]: value }),
  });
  return (
    <div class="telemetry-entry" role="group" aria-label={cut(of.name) || words.kinds[kind]}>
      <section class="stack-s">
        <div class="grid-2">
          <TextField label={t().home.deviceName} {...text("name")} required />
          <SelectField
            label={words.kind}
            value={kind}
            options={kinds}
            onChange={(next) =>
              set({ kind: next, deviceClass: "", name: of.name === words.kinds[kind] ? words.kinds[next] : of.name })
            }
          />
          {hasCommands && (
            <TextField label={words.commandTopic} placeholder={`${base}set`} mono {...text("commandTopic")} required />
          )}
          {kind !== "button" && (
            <TextField
              label={hasCommands ? words.optionalStateTopic : words.stateTopic}
              mono
              {...text("topic")}
              required={!hasCommands}
            />
          )}
          {(kind === "value" || kind === "number") && <TextField label={t().boards.unit} {...text("unit")} />}
          {(kind === "binary" || kind === "switch") && (
            <>
              <TextField label={words.payloadOn} placeholder={DEFAULT_PAYLOADS.on} mono {...text("payloadOn")} />
              <TextField label={words.payloadOff} placeholder={DEFAULT_PAYLOADS.off} mono {...text("payloadOff")} />
            </>
          )}
          {kind === "button" && (
            <TextField label={words.payload} placeholder={DEFAULT_PAYLOADS.press} mono {...text("payloadOn")} />
          )}
          {kind === "number" && (
            <>
              <NumberField label={words.min} placeholder="0" {...text("min")} />
              <NumberField label={words.max} placeholder="100" {...text("max")} />
            </>
          )}
          {kind === "choice" && <TextField label={words.options} lines={3} mono {...text("options")} required />}
        </div>
        <More title={words.advanced} state={of.template}>
          {kind !== "button" && (
            <TextField
              label={t().home.template}
              hint={words.templateHint}
              placeholder="{{ value_json.temperature }}"
              mono
              {...text("template")}
            />
          )}
          {hasCommands && (
            <TextField
              label={words.commandTemplate}
              placeholder={'{"speed": {{ value }}}'}
              mono
              {...text("commandTemplate")}
            />
          )}
          <TextField label={words.deviceClass} hint={words.deviceClassHint} mono {...text("deviceClass")} />
          {hasCommands && (
            <CheckField label={words.retain} checked={of.retain} onChange={(retain) => set({ retain })} />
          )}
        </More>
      </section>
      <Button kind="plain" icon={Trash2} label={t().telemetry.removeOne(cut(of.name))} onClick={onRemove} />
    </div>
  );
}
