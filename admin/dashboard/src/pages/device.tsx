import { useState } from "preact/hooks";
import { Activity, Cable, CircleSlash, Eraser } from "lucide";
import { call } from "../api/call";
import { may } from "../api/session";
import type { Device as DeviceOf, DeviceConnection, DeviceRefusal, DeviceValue } from "../api/types";
import { useAsked } from "../api/use";
import { at, go } from "../route";
import { t } from "../text";
import { bytes } from "../text/format";
import {
  Ago,
  Button,
  Card,
  type Column,
  confirm,
  cut,
  Dialog,
  Empty,
  Facts,
  Loading,
  Name,
  Notice,
  Page,
  Payload,
  payloadSize,
  Problem,
  Table,
  Time,
  visible,
} from "../ui";
import { DeviceState, reasonText, refusedWhat } from "./device-state";
import { Preview, TopicOf } from "./message";

export default function Device({ clientId }: Record<string, string>) {
  const words = t().devices;
  const id = clientId!;
  const asked = useAsked((signal) => call("GET /devices/{clientId}", { path: { clientId: id }, signal }), [id], 3_000);
  const unknown = asked.failure?.status === 404;
  const device = unknown ? undefined : asked.data;
  return (
    <Page
      title={words.device(cut(id))}
      name={<Name of={id} />}
      about={device && <DeviceState of={device} />}
      back={{ href: "/devices", text: t().frame.pages.devices }}
      actions={device && <Actions of={device} />}
    >
      {asked.failure && !unknown && <Problem of={asked.failure} onRetry={asked.refresh} />}
      {!device && !asked.failure && <Loading />}
      {unknown && (
        <Card>
          <Empty icon={CircleSlash} title={words.unknown}>
            <p>{words.noneText}</p>
          </Empty>
        </Card>
      )}
      {device && <Details of={device} />}
    </Page>
  );
}

function Actions({ of: { clientId, state } }: { of: DeviceOf }) {
  const words = t().devices;
  const client = at("/clients/:clientId", { clientId });
  const forget = () =>
    confirm({
      title: words.forgetTitle,
      text: <p>{words.forgetText}</p>,
      verb: words.forget,
      done: words.forgotten,
      act: () => call("DELETE /devices/{clientId}", { path: { clientId } }),
    });
  return (
    <>
      {state === "connected" && (
        <Button icon={Cable} href={client}>
          {t().clients.session}
        </Button>
      )}
      {may("operator") && (
        <>
          <Button icon={Activity} href={`${client}?tab=timeline`}>
            {t().clients.timeline}
          </Button>
          <Button icon={Eraser} onClick={async () => (await forget()) && go("/devices")}>
            {words.forget}
          </Button>
        </>
      )}
    </>
  );
}

function Details({ of }: { of: DeviceOf }) {
  const words = t().devices;
  const common = t().common;
  const accepted = of.state !== "refused";
  return (
    <>
      {of.duplicate && <Notice tone="warn">{words.duplicateText}</Notice>}
      <div class="grid-2">
        {of.lastSeen && (
          <Card title={words.lastConnection}>
            <Facts
              of={[
                [words.lastSeen, <Ago of={of.lastSeen} />],
                [common.address, <Name of={of.address} />],
                [common.username, of.username ? <Name of={of.username} /> : t().clients.noUser],
                !!of.reason && [words.ended, reasonText(of.reason)],
              ]}
            />
          </Card>
        )}
        {of.refusedMessage && <Refusal title={refusedWhat(of)} of={of.refusedMessage} />}
        {of.refusedLogin && (
          <Refusal title={words.refusedLogin} of={of.refusedLogin} hint={accepted && words.anybody} />
        )}
      </div>
      {accepted && <Values of={of.values} />}
      {of.connections.length > 0 && <Connections of={of.connections} />}
    </>
  );
}

function Refusal({ title, of, hint }: { title: string; of: DeviceRefusal; hint?: string | false }) {
  const common = t().common;
  return (
    <Card title={title}>
      <div class="stack-s">
        <Facts
          of={[
            [common.time, <Ago of={of.time} />],
            of.topic ? [common.topic, <Name of={of.topic} mono />] : [common.address, <Name of={of.address} />],
            [common.reason, reasonText(of.reason)],
            !!of.detail && [common.details, <bdi>{visible(of.detail)}</bdi>],
          ]}
        />
        {hint && <p class="quiet">{hint}</p>}
      </div>
    </Card>
  );
}

function Values({ of }: { of: readonly DeviceValue[] }) {
  const words = t().devices;
  const common = t().common;
  const [open, setOpen] = useState<DeviceValue | null>(null);
  const columns: Column<DeviceValue>[] = [
    {
      key: "topic",
      title: common.topic,
      cell: (one) => (
        <Button kind="link" onClick={() => setOpen(one)}>
          <Name of={one.topic} mono />
        </Button>
      ),
    },
    {
      key: "payload",
      title: common.payload,
      cell: (one) =>
        one.encoding ? (
          <>
            {one.mayBeOutdated && <span class="quiet">({words.outdated}) </span>}
            <Preview payload={one.payload ?? ""} encoding={one.encoding} />
          </>
        ) : (
          <span class="quiet">{words.hidden}</span>
        ),
    },
    { key: "time", title: common.time, width: "160px", wide: true, cell: (one) => <Ago of={one.time} /> },
    { key: "size", title: common.size, width: "92px", end: true, wide: true, cell: (one) => bytes(one.payloadBytes) },
  ];
  const rows = [...of].sort((a, b) => a.topic.localeCompare(b.topic, undefined, { numeric: true }));
  return (
    <Card flush title={words.values}>
      {rows.length === 0 ? (
        <Empty title={words.noValues} />
      ) : (
        <Table label={words.values} columns={columns} rows={rows} rowKey={(one) => one.topic} onOpen={setOpen} />
      )}
      <div class="table-foot">{words.sampled}</div>
      {open && (
        <Dialog title={words.lastValue} wide onClose={() => setOpen(null)}>
          <div class="stack">
            <Facts
              of={[
                [common.topic, <TopicOf of={open.topic} />],
                [common.time, <Time of={open.time} />],
                [common.size, bytes(open.payloadBytes)],
              ]}
            />
            {open.payload && open.encoding && (
              <>
                {payloadSize(open.payload, open.encoding) < open.payloadBytes && <Notice>{words.shortened}</Notice>}
                <Payload payload={open.payload} encoding={open.encoding} />
              </>
            )}
          </div>
        </Dialog>
      )}
    </Card>
  );
}

function Connections({ of }: { of: readonly DeviceConnection[] }) {
  const words = t().devices;
  const columns: Column<DeviceConnection>[] = [
    { key: "address", title: t().common.address, cell: (one) => <Name of={one.address} /> },
    { key: "from", title: words.from, wide: true, cell: (one) => <Time of={one.connectedAt} /> },
    { key: "until", title: words.until, wide: true, cell: (one) => <Time of={one.endedAt} /> },
    { key: "reason", title: words.ended, cell: (one) => <Name of={one.reason && reasonText(one.reason)} /> },
  ];
  return (
    <Card flush title={words.connections}>
      <Table label={words.connections} columns={columns} rows={of} rowKey={(one) => one.connectedAt + one.address} />
    </Card>
  );
}
