import type { JSX } from "preact";
import { House } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { DiscoveredDevice } from "../../api/types";
import { useAsked, usePaged } from "../../api/use";
import { at, query, setQuery } from "../../route";
import { t } from "../../text";
import { A, Ago, Button, cut, Empty, Name, SearchField, Unanswered } from "../../ui";
import { ClassIcon } from "./class-icon";
import { grouped } from "./layout";
import { HomeActions } from "./home-actions";
import { reading, statesOf, translated } from "./readings";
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

/** `isCurrent` is false while the node does not answer. */
function DeviceCard({ of, isCurrent }: { of: DiscoveredDevice; isCurrent: boolean }): JSX.Element {
  const shown = of.entities
    .filter((one) => urgency(one) === 2 || (!one.minor && (one.value !== null || one.status === "missing")))
    .toSorted((one, other) => urgency(other) - urgency(one))
    .slice(0, VALUES_SHOWN);
  const first = shown[0] ?? of.entities[0];
  return (
    <li class={`${cardClass(conditionOf(of))} home-device`}>
      <ClassIcon of={first?.deviceClass} isOn={first?.value === true && !isOld(first)} />
      <div>
        <div class="home-line">
          <strong>
            <DeviceLink of={of} />
          </strong>
          <span class="quiet small">{of.lastSeen ? <Ago of={of.lastSeen} /> : t().values.noValueYet}</span>
        </div>
        <p class="home-values">
          {shown.map((one) => (
            <span key={one.id} class={isOld(one) || !isCurrent ? "home-old" : undefined} title={cut(one.name)}>
              <span class={!!one.unit || shown.length === 1 ? "hidden-text" : "quiet small"}>{cut(one.name, 20)} </span>
              {cut(reading(translated(one.value, one.deviceClass), one.unit, statesOf(one)), 30)}
            </span>
          ))}
        </p>
        <Flags of={conditionOf(of)} />
        {of.detached && <p class="home-flag">{t().home.detached}</p>}
        {of.silentSinceStart && <p class="quiet small">{t().home.silentSinceStart}</p>}
      </div>
    </li>
  );
}

function Cards({ of, isCurrent }: { of: readonly DiscoveredDevice[]; isCurrent: boolean }): JSX.Element {
  return (
    <ul class="home-cards">
      {of.map((one) => (
        <DeviceCard key={one.id} of={one} isCurrent={isCurrent} />
      ))}
    </ul>
  );
}

export function DevicesAtAGlance(): JSX.Element | null {
  const wanted = { order: "trouble", visible: true, limit: AT_A_GLANCE };
  const { data, failure } = useAsked((signal) => call("GET /discovery/devices", { query: wanted, signal }), [], 5_000);
  return !data?.items.length ? null : (
    <>
      <Cards of={data.items} isCurrent={!failure} />
      {data.next && <A href="/devices">{t().home.allDevices}</A>}
    </>
  );
}

/** Trouble, then room by room. A search also finds hidden devices. */
export function NamedDevices(): JSX.Element {
  const words = t().home;
  const filter = query("name");
  const wanted = { filter, order: "trouble", visible: !filter };
  const devices = usePaged((page, signal) => call("GET /discovery/devices", { query: { ...page, ...wanted }, signal }), [filter], 3_000);
  // The node has put silent strangers last, so only the first ones need attention.
  const calm = devices.items.findIndex((one) => urgency(conditionOf(one)) === 0 && !one.detached);
  const groups = grouped(devices.items, (one, index) => (calm < 0 || index < calm ? t().values.attention : (one.room ?? words.noRoom)));
  return (
    <>
      <div class="row">
        <SearchField label={words.searchDevices} value={filter} onSearch={(name) => setQuery({ name })} />
        {may("operator") && <HomeActions filter={filter} onChange={() => devices.refresh()} />}
      </div>
      <Unanswered of={devices} known={devices.known} />
      {devices.known && devices.items.length === 0 && (
        <Empty icon={House} title={filter ? t().devices.noneLike : words.noDevices}>
          {!filter && <p>{words.noDevicesText}</p>}
        </Empty>
      )}
      {[...groups].map(([title, members]) => (
        <section class="stack-s" key={title}>
          {(groups.size > 1 || title !== words.noRoom) && <h2 class="home-room">{cut(title)}</h2>}
          <Cards of={members} isCurrent={!devices.failure} />
        </section>
      ))}
      {devices.hasMore && <Button onClick={() => devices.more()}>{t().common.more}</Button>}
    </>
  );
}
