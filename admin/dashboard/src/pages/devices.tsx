import { useState } from "preact/hooks";
import { Cpu } from "lucide";
import { call } from "../api/call";
import { may } from "../api/session";
import type { Device } from "../api/types";
import { useAsked, usePaged } from "../api/use";
import { at, query, setQuery } from "../route";
import { t } from "../text";
import { A, Ago, Badge, Button, Card, type Column, Empty, List, Loading, Name, Page, SearchField, Select, Tabs } from "../ui";
import { DeviceState, isCurrent, reasonText, refusedWhat } from "./device-state";
import { Preview } from "./message";
import { NamedDevices } from "./home/device-cards";
import { Leftovers } from "./home/leftovers";

const KINDS = ["connected", "offline", "refused", "duplicate"] as const;

export default function Devices() {
  const words = t().devices;
  const only = query("only");
  const named = useAsked((signal) => call("GET /discovery/devices", { query: { limit: 1 }, signal }), [], 5_000);
  // Decided once a visit, so that a search does not change the order of the tabs.
  const [wantsIds] = useState(only !== "" || query("filter") !== "");
  const tabs = [
    { key: "names", title: t().home.byName, view: () => <NamedDevices /> },
    { key: "ids", title: t().home.byClientId, view: () => <ClientIds /> },
  ];
  return (
    <Page
      title={t().frame.pages.devices}
      about={words.about}
      actions={
        only === "refused" &&
        may("operator") && <Button href="/explain?tab=messages&outcome=denied">{t().overview.refusedMessages}</Button>
      }
    >
      {named.data || named.failure ? (
        <Tabs
          label={t().frame.pages.devices}
          of={[
            ...(named.data?.items.length && !wantsIds ? tabs : tabs.toReversed()),
            ...(may("operator") ? [{ key: "tidy", title: t().home.tidy, view: () => <Leftovers /> }] : []),
          ]}
        />
      ) : (
        <Loading />
      )}
    </Page>
  );
}

function ClientIds() {
  const words = t().devices;
  const common = t().common;
  const filter = query("filter");
  const only = KINDS.find((kind) => kind === query("only")) ?? "";
  const devices = usePaged(
    (page, signal) => call("GET /devices", { query: { ...page, filter, only }, signal }),
    [filter, only],
    5_000,
  );
  const columns: Column<Device>[] = [
    {
      key: "clientId",
      title: common.clientId,
      cell: (one) => (
        <A href={hrefOf(one)}>
          <Name of={one.clientId} />
        </A>
      ),
    },
    {
      key: "state",
      title: common.state,
      width: "140px",
      cell: (one) => (one.duplicate ? <Badge tone="warn">{words.duplicate}</Badge> : <DeviceState of={one} />),
    },
    { key: "note", title: words.note, width: "18%", wide: true, cell: (one) => <Note of={one} /> },
    {
      key: "seen",
      title: words.lastSeen,
      width: "156px",
      wide: true,
      cell: (one) => <Ago of={attemptOf(one)?.time ?? one.lastSeen} />,
    },
    {
      key: "address",
      title: common.address,
      width: "132px",
      wide: true,
      cell: (one) => <Name of={(attemptOf(one) ?? one).address?.replace(/:\d+$/, "")} />,
    },
    { key: "value", title: words.lastValue, width: "17%", wide: true, cell: (one) => <LastValue of={one} /> },
  ];
  return (
    <Card flush>
      <div class="card-head">
        <SearchField label={t().clients.search} value={filter} onSearch={(text) => setQuery({ filter: text })} />
        <div>
          <Select
            label={common.state}
            value={only}
            onChange={(kind) => setQuery({ only: kind })}
            options={[["", common.all], ...KINDS.map((kind) => [kind, words.kinds[kind]] as const)]}
          />
        </div>
      </div>
      <List
        of={devices}
        label={t().frame.pages.devices}
        columns={columns}
        rowKey={(one) => one.clientId}
        href={hrefOf}
        empty={
          filter || only ? (
            <Empty icon={Cpu} title={words.noneLike}>
              <Button onClick={() => setQuery({ filter: "", only: "" })}>{t().clients.showAll}</Button>
            </Empty>
          ) : (
            <Empty icon={Cpu} title={words.none}>
              <p>{words.noneText}</p>
            </Empty>
          )
        }
      />
    </Card>
  );
}

function hrefOf(one: Device): string {
  return at("/devices/:clientId", { clientId: one.clientId });
}

/** A refused login describes a device only if nothing else is known, because anybody can cause one. */
function attemptOf(one: Device) {
  return one.state === "refused" ? one.refusedLogin : null;
}

function Note({ of }: { of: Device }) {
  const words = t().devices;
  if (isCurrent(of, of.refusedMessage)) {
    return <Badge tone="bad">{refusedWhat(of)}</Badge>;
  }
  if (of.state === "offline" && isCurrent(of, of.refusedLogin)) {
    return <Badge tone="warn">{words.refusedLogin}</Badge>;
  }

  return <Name of={of.reason && reasonText(of.reason)} />;
}

function LastValue({ of }: { of: Device }) {
  const value = of.values[0];
  return (
    <>
      {value?.mayBeOutdated && <span title={t().devices.outdated}>≈ </span>}
      {value?.payload && <Preview payload={value.payload} encoding={value.encoding ?? "text"} />}{" "}
      <span class="quiet">
        <Name of={value?.topic} mono />
      </span>
    </>
  );
}
