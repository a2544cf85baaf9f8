import type { JSX } from "preact";
import { House } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { DiscoveredDevice, DiscoveredDeviceEntity } from "../../api/types";
import { useAsked, usePaged } from "../../api/use";
import { at, query, setQuery } from "../../route";
import { t } from "../../text";
import { A, Button, cut, Empty, Name, Notice, SearchField, Unanswered } from "../../ui";
import { SampleHomeButton } from "../start/sample-button";
import { CardHead, type Figure, Figures } from "./card-parts";
import { byRoom, grouped } from "./layout";
import { HomeActions } from "./home-actions";
import { entityName, reading, statesOf, translated } from "./readings";
import { PackedRooms } from "./rooms";
import { cardClass, type Condition, Flags, isOld, urgency } from "./status";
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

function conditionOf(of: DiscoveredDevice): Condition {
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
    isOld: isOld(entity) || !isCurrent,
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

function cardsOf(devices: readonly DiscoveredDevice[], isCurrent: boolean): JSX.Element[] {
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

/** Trouble, then room by room. A search also finds hidden devices. */
export function NamedDevices(): JSX.Element {
  const words = t().home;
  const filter = query("name");
  const wanted = { filter, order: "trouble", visible: !filter };
  const devices = usePaged((page, signal) => call("GET /discovery/devices", { query: { ...page, ...wanted }, signal }), [filter], 2_000);
  // The node has put silent strangers last, so only the first ones need attention.
  const calm = devices.items.findIndex((one) => urgency(conditionOf(one)) === 0 && !one.detached);
  const troubled = new Set(calm < 0 ? devices.items : devices.items.slice(0, calm));
  const groups = grouped([...troubled, ...byRoom(devices.items).filter((device) => !troubled.has(device))], (device) =>
    troubled.has(device) ? t().values.attention : (device.room ?? words.noRoom),
  );
  return (
    <>
      <div class="row">
        <SearchField label={words.searchDevices} value={filter} onSearch={(name) => setQuery({ name })} />
        {may("operator") && <HomeActions filter={filter} onChange={() => devices.refresh()} />}
      </div>
      <Unanswered of={devices} known={devices.known} />
      {devices.items.length > 0 && !may("operator") && <Notice>{words.valuesHidden}</Notice>}
      {devices.known && devices.items.length === 0 && (
        <Empty icon={House} title={filter ? t().devices.noneLike : words.noDevices}>
          {!filter && <p>{words.noDevicesText}</p>}
          {!filter && <SampleHomeButton />}
        </Empty>
      )}
      <PackedRooms
        rooms={[...groups].map(([title, members]) => ({
          key: title,
          title,
          isTitleHidden: groups.size === 1 && title === words.noRoom,
          cells: members.length,
          hasWideCard: false,
          cards: cardsOf(members, !devices.stale),
        }))}
      />
      {devices.hasMore && <Button onClick={() => devices.more()}>{t().common.more}</Button>}
    </>
  );
}
