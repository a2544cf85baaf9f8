import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Bell, BellPlus, Pencil, Trash2 } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { DiscoveredDevice, DiscoveredDeviceEntity, StoredField, TelemetryRule } from "../../api/types";
import { useAsked } from "../../api/use";
import { at, go } from "../../route";
import { t } from "../../text";
import { A, Ago, Button, Card, cut, Facts, Icon, Name, Notice, Page, State, Unanswered } from "../../ui";
import { allRules } from "../telemetry/shared";
import { isMeter } from "../telemetry/subjects";
import { localZone } from "../telemetry/view";
import { storedField, AlarmDialog, subjectOfEntity } from "./alarm-form";
import { ClassIcon } from "./class-icon";
import { Control } from "./control";
import { isCustom } from "./custom-draft";
import { EditDeviceDialog } from "./custom-form";
import { DeviceCharts } from "./device-charts";
import { tileOf } from "./layout";
import { NamesDialog } from "./names-form";
import { entityName, reading, translated } from "./readings";
import { RecordHistoryButton } from "./record";
import { removeDevice } from "./remove-device";
import { RetainedCommands } from "./retained-commands";
import { Flags, isOld, urgency } from "./status";
import { AddToBoard } from "./tile-form";
import "./home.css";
import "./device.css";

export default function NamedDevice({ id = "" }: Record<string, string>): JSX.Element {
  const words = t().home;
  const path = { device: id };
  const asked = useAsked((signal) => call("GET /discovery/devices/{device}", { path, signal }), [id], 2_000);
  const names = [...new Set(asked.data?.entities.flatMap((one) => one.history?.measurement ?? []))];
  const rules =
    useAsked((signal) => Promise.all(names.map((name) => allRules(signal, { name }))), [names.join()], 3_000).data?.flat() ?? [];
  const device = asked.data;
  const isMissing = device?.entities.some((one) => one.recordable && (!one.history || device.detached));
  const [isEditing, setEditing] = useState(false);
  const refresh = (): void => asked.refresh();
  const endEditing = (): void => {
    setEditing(false);
    refresh();
  };
  const isMinor = (one: DiscoveredDeviceEntity): boolean => one.minor && urgency(one) < 2;
  const rows = (of: DiscoveredDevice, minor: boolean): JSX.Element => (
    <ul>
      {of.entities
        .filter((one) => isMinor(one) === minor)
        .toSorted((one, other) => urgency(other) - urgency(one))
        .map((one) => (
          <EntityRow key={one.id} device={of} of={asked.stale ? { ...one, status: "unknown" } : one} rules={rules} refresh={refresh} />
        ))}
    </ul>
  );
  return (
    <Page
      title={t().frame.pages.devices}
      name={device && <Name of={device.name} />}
      about={device?.room && <Name of={device.room} />}
      back={{ href: "/devices", text: t().frame.pages.devices }}
      actions={
        <>
          {may("operator") && <Button icon={Pencil} label={t().common.edit} onClick={() => setEditing(true)} />}
          {device && isMissing && may("administrator") && <RecordHistoryButton device={device} onChange={refresh} />}
        </>
      }
    >
      <Unanswered of={asked} known={!!device} />
      {device && (
        <>
          {device.availability === "offline" && <Notice tone="warn">{words.oldValues}</Notice>}
          {device.availability === "unknown" && (
            <Notice>
              {t().values.unknownText} <span lang="en">{cut(device.problem ?? "", 400)}</span>
            </Notice>
          )}
          {device.detached && <Notice tone="bad">{words.detached}</Notice>}
          {device.problem && device.availability !== "unknown" && (
            <Notice tone="warn">
              <span lang="en">{cut(device.problem, 400)}</span>
            </Notice>
          )}
          {may("operator") && <RetainedCommands device={device.id} />}
          {!may("operator") && <Notice>{words.valuesHidden}</Notice>}
          <div class="device-page">
            <Card title={t().telemetry.currentValues} flush>
              {rows(device, false)}
            </Card>
            <DeviceCharts key={device.id} device={device} />
            <div class="stack">
              {device.entities.some(isMinor) && (
                <Card title={words.diagnostics} flush>
                  {rows(device, true)}
                </Card>
              )}
              <About of={device} />
            </div>
          </div>
          {isEditing && (isCustom(id) ? <EditDeviceDialog device={device} onClose={endEditing} /> : <NamesDialog only={device} onClose={endEditing} />)}
        </>
      )}
    </Page>
  );
}

type EntityProps = { device: DiscoveredDevice; of: DiscoveredDeviceEntity; rules: readonly TelemetryRule[]; refresh: () => void };

function EntityRow({ device, of, rules, refresh }: EntityProps): JSX.Element {
  const [isAdding, setAdding] = useState(false);
  const { history } = of;
  const rule = rules.find((one) => one.name === history?.measurement);
  const quiet = rule?.definition.alarms?.filter((one) => one.field === history?.field && !of.alarms?.includes(one.name)) ?? [];
  const tile = { ...tileOf(device, of), ...(isMeter(of.name, of.unit ?? null, of) && { aggregate: "increase", timeZone: localZone() }) };
  const mayStore = of.recordable && may("administrator");
  return (
    <li class={["device-value", "device-value has-warning", "device-value has-alarm"][urgency(of)]}>
      <ClassIcon of={of.deviceClass} isOn={of.value === true && !isOld(of)} />
      <div>
        <h3>
          <bdi>{cut(entityName(of))}</bdi>
          {of.updatedAt && (
            <>
              {" · "}
              <Ago of={of.updatedAt} />
            </>
          )}
        </h3>
        {of.topic && <p class={isOld(of) ? "home-value home-old" : "home-value"}>{reading(translated(of.value, of.deviceClass), of.unit, tile.states)}</p>}
      </div>
      <div class="device-actions">
        {mayStore && <Button kind="plain" icon={BellPlus} label={t().telemetry.addAlarm} onClick={() => setAdding(true)} />}
        <AddToBoard of={tile} stored={mayStore ? (): Promise<StoredField> => storedField(device, of) : undefined} />
      </div>
      <div class="device-notes">
        {of.control && <Control of={of.control} device={device.id} entity={of.id ?? ""} name={tile.title} state={of} refresh={refresh} />}
        <Flags of={of} />
        {of.problem && (
          <p class="small" lang="en">
            {cut(of.problem, 400)}
          </p>
        )}
        {quiet.map((one) => (
          <A href="/alarms?tab=set" class="small" key={one.name}>
            <Icon of={Bell} /> {cut(one.name)}
          </A>
        ))}
      </div>
      {isAdding && <AlarmDialog {...subjectOfEntity(device, of)} onClose={() => setAdding(false)} />}
    </li>
  );
}

function About({ of }: { of: DiscoveredDevice }): JSX.Element {
  const words = t().home;
  const { clientId } = of;
  const tone = ({ online: "good", offline: "bad", unknown: undefined, asleep: undefined } as const)[of.availability];
  const remove = async (): Promise<void> => {
    if (await removeDevice(of)) {
      go("/devices");
    }
  };
  const removal = (
    <Button small icon={Trash2} onClick={() => void remove()}>
      {t().common.remove}
    </Button>
  );
  return (
    <Card title={t().common.details} actions={may("operator") && removal}>
      <Facts
        of={[
          [t().common.state, <State tone={tone}>{t().values.statuses[of.availability === "online" ? "ok" : of.availability]}</State>],
          [t().devices.lastSeen, <Ago of={of.lastSeen} />],
          !isCustom(of.id) && [words.model, <Name of={of.model || null} />],
          !!clientId && [words.carrier, <A href={at("/clients/:clientId", { clientId })}>{cut(clientId)}</A>],
          !!of.announcedName && [words.announcedName, <Name of={of.announcedName} />],
        ]}
      />
    </Card>
  );
}
