import type { JSX } from "preact";
import { call } from "../../api/call";
import type { DiscoveredDevice, DiscoveredDeviceEntity } from "../../api/types";
import { useAsked } from "../../api/use";
import { at } from "../../route";
import { t } from "../../text";
import { A, cut, Name } from "../../ui";
import { CardHead, type Figure, Figures } from "./card-parts";
import { entityName, reading, statesOf, translated } from "./readings";
import { ageClass, cardClass, type Condition, Flags, isOld, urgency } from "./status";
import "./home.css";

const VALUES_SHOWN = 3;
const AT_A_GLANCE = 8;

export function DeviceLink({ of }: { of: DiscoveredDevice }): JSX.Element {
  return (
    <A href={at("/devices/named/:id", { id: of.id })}>
      <Name of={of.name} />
    </A>
  );
}

export function conditionOf(of: DiscoveredDevice): Condition {
  return { status: of.status, alarms: of.entities.flatMap((one) => one.alarms ?? []) };
}

/** `isCurrent` is false while the values are stale. */
function DeviceCard({ of, isCurrent }: { of: DiscoveredDevice; isCurrent: boolean }): JSX.Element {
  const shown = of.entities
    .filter((one) => urgency(one) === 2 || (!one.minor && (one.value !== null || one.status === "missing")))
    .toSorted((one, other) => urgency(other) - urgency(one))
    .slice(0, VALUES_SHOWN);
  const figureOf = (entity: DiscoveredDeviceEntity): Figure => ({
    label: entityName(entity),
    text: cut(reading(translated(entity.value, entity.deviceClass), entity.unit, statesOf(entity)), 30),
    ageClass: ageClass(entity) || (isCurrent ? "" : "home-old"),
  });
  const states = shown.filter((entity) => entity.binary || entity.deviceClass === "cover");
  const main = states.length === 1 ? states[0] : undefined;
  const cause = of.entities.find((entity) => entity.status === of.status && entity.updatedAt);
  const first = main ?? shown[0] ?? of.entities[0];
  return (
    <li class={`${cardClass(conditionOf(of))} home-device`}>
      <CardHead
        deviceClass={first?.deviceClass}
        isOn={first?.value === true && !isOld(first) && isCurrent}
        name={<DeviceLink of={of} />}
        state={main && figureOf(main)}
        isBatteryLow={!!of.batteryLow}
      />
      <Flags of={conditionOf(of)} since={cause?.updatedAt ?? of.lastSeen} />
      <Figures of={shown.filter((entity) => entity !== main).map(figureOf)} />
      {!of.lastSeen && <p class="quiet small">{t().values.noValueYet}</p>}
      {of.detached && <p class="home-flag">{t().home.detached}</p>}
      {of.silentSinceStart && <p class="quiet small">{t().home.silentSinceStart}</p>}
    </li>
  );
}

export function cardsOf(devices: readonly DiscoveredDevice[], isCurrent: boolean): JSX.Element[] {
  return devices.map((device) => <DeviceCard key={device.id} of={device} isCurrent={isCurrent} />);
}

export function DevicesAtAGlance(): JSX.Element | null {
  const wanted = { order: "trouble", visible: true, limit: AT_A_GLANCE };
  const { data, stale } = useAsked((signal) => call("GET /discovery/devices", { query: wanted, signal }), [], 5_000);
  return !data?.items.length ? null : (
    <>
      <h2 class="hidden-text">{t().frame.pages.devices}</h2>
      <ul class="home-cards">{cardsOf(data.items, !stale)}</ul>
      {data.next && <A href="/devices">{t().home.allDevices}</A>}
    </>
  );
}
