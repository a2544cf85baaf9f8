import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Bell, BellPlus, ChartLine, Pencil, Trash2 } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { DiscoveredDevice, DiscoveredDeviceEntity, StoredField, TelemetryRule } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { at, go } from "../../route";
import { t } from "../../text";
import { A, Ago, Button, Card, cut, Facts, Icon, Name, Notice, Page, Problem, State, toast, Unanswered } from "../../ui";
import { More } from "../telemetry/form-parts";
import { allRules } from "../telemetry/shared";
import { addressOf } from "../telemetry/view";
import { storedField, AlarmDialog } from "./alarm-form";
import { ClassIcon } from "./class-icon";
import { Control } from "./control";
import { tileOf } from "./layout";
import { removeDevice } from "./leftovers";
import { NamesDialog } from "./names-form";
import { entityName, reading, translated } from "./readings";
import { cardClass, Flags, isOld, urgency } from "./status";
import { AddToBoard } from "./tile-form";
import "./home.css";

export default function NamedDevice({ id = "" }: Record<string, string>): JSX.Element {
  const words = t().home;
  const path = { device: id };
  const asked = useAsked((signal) => call("GET /discovery/devices/{device}", { path, signal }), [id], 2_000);
  const names = [...new Set(asked.data?.entities.flatMap((one) => one.history?.measurement ?? []))];
  const rules =
    useAsked((signal) => Promise.all(names.map((name) => allRules(signal, { name }))), [names.join()], 3_000).data?.flat() ?? [];
  const keeping = useAction(async () => {
    await call("POST /discovery/devices/{device}/history", { path });
    toast(words.historyKept);
    asked.refresh();
  });
  const device = asked.data;
  const isMissing = device?.entities.some((one) => one.recordable && (!one.history || device.detached));
  const [isEditing, setEditing] = useState(false);
  const refresh = (): void => asked.refresh();
  const isFolded = (one: DiscoveredDeviceEntity): boolean => one.minor && urgency(one) < 2;
  const cards = (of: DiscoveredDevice, folded: boolean): JSX.Element => (
    <ul class="home-cards">
      {of.entities
        .filter((one) => isFolded(one) === folded)
        .toSorted((one, other) => urgency(other) - urgency(one))
        .map((one) => (
          <EntityCard key={one.id} device={of} of={asked.failure ? { ...one, status: "unknown" } : one} rules={rules} refresh={refresh} />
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
          {isMissing && may("administrator") && (
            <Button kind="primary" icon={ChartLine} busy={keeping.busy} onClick={() => void keeping.run()}>
              {words.keepHistory}
            </Button>
          )}
        </>
      }
    >
      <Unanswered of={asked} known={!!device} />
      {keeping.failure && <Problem of={keeping.failure} />}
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
          {!may("operator") && <Notice>{words.valuesHidden}</Notice>}
          {cards(device, false)}
          {device.entities.some(isFolded) && <More title={words.diagnostics}>{cards(device, true)}</More>}
          <About of={device} />
          {isEditing && (
            <NamesDialog
              only={device}
              onClose={() => {
                setEditing(false);
                refresh();
              }}
            />
          )}
        </>
      )}
    </Page>
  );
}

type EntityProps = { device: DiscoveredDevice; of: DiscoveredDeviceEntity; rules: readonly TelemetryRule[]; refresh: () => void };

function EntityCard({ device, of, rules, refresh }: EntityProps): JSX.Element {
  const [isAdding, setAdding] = useState(false);
  const { history } = of;
  const rule = rules.find((one) => one.name === history?.measurement);
  const quiet = rule?.definition.alarms?.filter((one) => one.field === history?.field && !of.alarms?.includes(one.name)) ?? [];
  const tile = tileOf(device, of);
  const mayStore = of.recordable && may("administrator");
  return (
    <li class={cardClass(of)}>
      <h2 class="home-title">
        <ClassIcon of={of.deviceClass} isOn={of.value === true && !isOld(of)} />
        {cut(entityName(of))}
      </h2>
      <div class="home-line">
        {of.topic && <p class={isOld(of) ? "home-value home-old" : "home-value"}>{reading(translated(of.value, of.deviceClass), of.unit, tile.states)}</p>}
        {of.control && <Control of={of.control} device={device.id} entity={of.id ?? ""} name={tile.title} state={of} refresh={refresh} />}
      </div>
      <Flags of={of} />
      {of.problem && (
        <p class="small" lang="en">
          {cut(of.problem, 400)}
        </p>
      )}
      {of.updatedAt && (
        <p class="quiet small">
          <Ago of={of.updatedAt} />
        </p>
      )}
      {quiet.map((one) => (
        <A href="/alarms?tab=set" class="small" key={one.name}>
          <Icon of={Bell} /> {cut(one.name)}
        </A>
      ))}
      <div class="row home-foot">
        {mayStore && (
          <Button small icon={BellPlus} onClick={() => setAdding(true)}>
            {t().telemetry.addAlarm}
          </Button>
        )}
        {history && <Button kind="plain" icon={ChartLine} label={t().boards.kinds.chart} href={addressOf({ charts: [history] })} />}
        <AddToBoard of={tile} stored={mayStore ? (): Promise<StoredField> => storedField(device, of) : undefined} />
      </div>
      {isAdding && <AlarmDialog device={device} entity={of} onClose={() => setAdding(false)} />}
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
          [words.model, <Name of={of.model || null} />],
          !!clientId && [words.carrier, <A href={at("/clients/:clientId", { clientId })}>{cut(clientId)}</A>],
          !!of.announcedName && [words.announcedName, <Name of={of.announcedName} />],
        ]}
      />
    </Card>
  );
}
