import type { JSX } from "preact";
import { House } from "lucide";
import { call } from "../../api/call";
import type { DiscoveredDevice } from "../../api/types";
import { useAsked, usePaged } from "../../api/use";
import { at, query, setQuery } from "../../route";
import { t } from "../../text";
import { A, Ago, Button, cut, Empty, Name, Notice, SearchField, State, Unanswered } from "../../ui";
import { statesOf, reading } from "./readings";
import "./home.css";

const VALUES_SHOWN = 3;
const AT_A_GLANCE = 8;

export function Availability({ of }: { of: DiscoveredDevice }): JSX.Element {
  const tones = { online: "good", offline: "bad", unknown: undefined } as const;
  return <State tone={tones[of.availability]}>{t().home.availability[of.availability]}</State>;
}

export function DeviceLink({ of }: { of: DiscoveredDevice }): JSX.Element {
  return (
    <A href={at("/devices/named/:id", { id: of.id })}>
      <Name of={of.name} />
    </A>
  );
}

function DeviceCard({ of }: { of: DiscoveredDevice }): JSX.Element {
  const known = of.entities.filter((one) => one.value !== null && (one.recordable || !one.minor));
  return (
    <li class="card home-card">
      <div class="home-line">
        <h2>
          <DeviceLink of={of} />
        </h2>
        <Availability of={of} />
      </div>
      <dl class="home-values">
        {known.slice(0, VALUES_SHOWN).map((one) => (
          <div>
            <dt class="quiet small">{cut(one.name, 30)}</dt>
            <dd class={one.minor || of.availability === "offline" ? "quiet" : undefined}>{reading(one.value, one.unit, statesOf(one))}</dd>
          </div>
        ))}
      </dl>
      <p class="quiet small">
        {of.lastSeen ? <Ago of={of.lastSeen} /> : t().home.noValueYet}
        {of.model && ` · ${cut(of.model, 50)}`}
      </p>
      {of.detached && <Notice tone="bad">{t().home.detached}</Notice>}
      {of.silentSinceStart && <p class="small">{t().home.silentSinceStart}</p>}
    </li>
  );
}

/** Those that are offline come first, and gateways without values last. */
function Cards({ of, most }: { of: readonly DiscoveredDevice[]; most?: number }): JSX.Element {
  const place = (one: DiscoveredDevice): number =>
    one.ghost ? 3 : one.detached || one.availability === "offline" ? 0 : one.entities.some((entity) => !entity.minor && entity.value !== null) ? 1 : 2;
  return (
    <ul class="home-cards">
      {of
        .toSorted((one, other) => place(one) - place(other))
        .slice(0, most)
        .map((one) => (
          <DeviceCard key={one.id} of={one} />
        ))}
    </ul>
  );
}

export function DevicesAtAGlance(): JSX.Element | null {
  const devices = useAsked((signal) => call("GET /discovery/devices", { signal }), [], 5_000).data?.items ?? [];
  return devices.length === 0 ? null : (
    <>
      <Cards of={devices} most={AT_A_GLANCE} />
      {devices.length > AT_A_GLANCE && <A href="/devices">{t().home.allDevices}</A>}
    </>
  );
}

export function NamedDevices(): JSX.Element {
  const words = t().home;
  const filter = query("name");
  const devices = usePaged((page, signal) => call("GET /discovery/devices", { query: { ...page, filter }, signal }), [filter], 3_000);
  return (
    <>
      <div class="row">
        <SearchField label={words.searchDevices} value={filter} onSearch={(name) => setQuery({ name })} />
      </div>
      <Unanswered of={devices} known={devices.known} />
      {devices.known && devices.items.length === 0 && (
        <Empty icon={House} title={filter ? t().devices.noneLike : words.noDevices}>
          {!filter && <p>{words.noDevicesText}</p>}
        </Empty>
      )}
      <Cards of={devices.items} />
      {devices.hasMore && <Button onClick={() => devices.more()}>{t().common.more}</Button>}
    </>
  );
}
