import { Trash2 } from "lucide";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call } from "../api/call";
import { may } from "../api/session";
import type { LongQueue } from "../api/types";
import { usePaged } from "../api/use";
import { at } from "../route";
import { t } from "../text";
import { bytes, dateTime, duration, num } from "../text/format";
import { Button, Card, type Column, confirm, cut, Dialog, Facts, List, Name, Notice, State } from "../ui";
import { SharedBacklogWarning } from "./shared-backlogs";

const REFRESH_MILLIS = 5_000;

/** The largest stored queues of all kinds. An operator can delete one. */
export function LongestQueues(): JSX.Element {
  const words = t().queues;
  const queues = usePaged((query, signal) => call("GET /queues/longest", { query, signal }), [], REFRESH_MILLIS);
  const [chosen, setChosen] = useState<string | null>(null);
  const open = queues.items.find((queue) => keyOf(queue) === chosen);
  const onOpen = (queue: LongQueue): void => setChosen(keyOf(queue));
  const onDeleted = (): void => {
    setChosen(null);
    queues.refresh();
  };
  return (
    <Card title={words.longest} flush={queues.items.length > 0}>
      <List
        of={queues}
        label={words.longest}
        rowKey={keyOf}
        onOpen={onOpen}
        columns={columns(onOpen)}
        empty={<p class="quiet">{words.noneWaiting}</p>}
      />
      {open && (
        <Dialog title={words.queue} onClose={() => setChosen(null)}>
          <div class="stack">
            <Details of={open} />
            <Actions of={open} onDeleted={onDeleted} />
          </div>
        </Dialog>
      )}
    </Card>
  );
}

function keyOf(queue: LongQueue): string {
  return `${queue.kind} ${nameOf(queue)}`;
}

function hasSession(queue: LongQueue): boolean {
  return queue.kind === "session" || queue.kind === "bridge";
}

/** The client ID, or the filter that consumers subscribe to. */
function nameOf(queue: LongQueue): string {
  return hasSession(queue) ? queue.name : `$${queue.kind}/${queue.name}/${queue.filter}`;
}

function columns(onOpen: (queue: LongQueue) => void): Column<LongQueue>[] {
  const words = t().queues;
  const common = t().common;
  return [
    {
      key: "name",
      title: common.name,
      cell: (queue) => (
        <>
          <Button kind="link" onClick={() => onOpen(queue)}>
            <Name of={nameOf(queue)} mono />
          </Button>
          {queue.full && (
            <div class="phone-only small">
              <Forecast of={queue} />
            </div>
          )}
        </>
      ),
    },
    { key: "kind", title: words.kind, width: "10rem", wide: true, cell: (queue) => words.kinds[queue.kind] },
    { key: "messages", title: words.waiting, width: "7.5rem", end: true, cell: (queue) => num(queue.messages) },
    { key: "size", title: common.size, width: "6.5rem", end: true, wide: true, cell: (queue) => bytes(queue.bytes) },
    { key: "full", title: words.fullAt, width: "13rem", wide: true, cell: (queue) => <Forecast of={queue} /> },
  ];
}

/** The node cuts a forecast off at 3,650 days. */
const FORECAST_MAX_MILLIS = 3_649 * 86_400_000;

function Forecast({ of }: { of: LongQueue }): JSX.Element {
  const words = t().queues;
  if (of.full) {
    return <State tone="bad">{words.isFull}</State>;
  }
  if (of.fullAt && Date.parse(of.fullAt) - Date.now() > FORECAST_MAX_MILLIS) {
    return <span class="quiet">{words.fullInTenYears}</span>;
  }
  return of.fullAt ? <span>{dateTime(of.fullAt)}</span> : <span class="quiet">{words.notGrowing}</span>;
}

function Details({ of }: { of: LongQueue }): JSX.Element {
  const words = t().queues;
  const common = t().common;
  return (
    <Facts
      of={[
        [common.name, <Name of={nameOf(of)} mono />],
        [words.kind, words.kinds[of.kind]],
        !!of.tenant && [words.tenant, <Name of={of.tenant} />],
        [words.waiting, num(of.messages)],
        [common.size, bytes(of.bytes)],
        [words.consumers, num(of.consumers)],
        [words.oldest, words.atLeast(duration(of.oldestSeconds))],
        [words.fullBytes, bytes(of.fullBytes)],
        [words.fullAt, <Forecast of={of} />],
      ]}
    />
  );
}

function Actions({ of, onDeleted }: { of: LongQueue; onDeleted(): void }): JSX.Element {
  const words = t().queues;
  const obstacle = obstacleToDeleting(of);
  const onDelete = async (): Promise<void> => {
    if (await confirmDeletion(of)) {
      onDeleted();
    }
  };
  return (
    <>
      {may("operator") && obstacle && <Notice>{obstacle}</Notice>}
      <div class="row">
        {hasSession(of) && <Button href={at("/clients/:clientId", { clientId: of.name })}>{words.showClient}</Button>}
        {may("operator") && !obstacle && (
          <Button kind="danger" icon={Trash2} onClick={onDelete}>
            {words.deleteQueue}
          </Button>
        )}
      </div>
    </>
  );
}

function obstacleToDeleting(queue: LongQueue): string | null {
  const words = t().queues;
  if (queue.configured) {
    return words.configured(cut(queue.name));
  }
  return queue.kind === "share" && queue.consumers > 0 ? words.hasMembers : null;
}

function confirmDeletion(queue: LongQueue): Promise<boolean> {
  const words = t().queues;
  const { kind, name, filter } = queue;
  const text = {
    session: words.deleteSessionText,
    bridge: words.deleteBridgeText,
    queue: words.deleteText,
    share: words.deleteGroupText,
  }[kind];
  return confirm({
    title: words.deleteQueue,
    text: <p>{text(cut(nameOf(queue)), num(queue.messages))}</p>,
    warning: hasSession(queue) && <SharedBacklogWarning clientId={name} />,
    verb: t().telemetry.delete,
    done: words.deleted,
    act: () =>
      hasSession(queue)
        ? call("DELETE /clients/{clientId}", { path: { clientId: name }, query: { session: true } })
        : call("DELETE /queues/{name}", {
            path: { name },
            query: { filter: filter ?? undefined, share: kind === "share" },
          }),
  });
}
