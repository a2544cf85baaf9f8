import { useState } from "preact/hooks";
import { Layers, Rewind, Trash2 } from "lucide";
import { call } from "../api/call";
import { useMosquitto } from "../api/listeners";
import { may } from "../api/session";
import type { NamedQueue, ReplayStream } from "../api/types";
import { usePaged } from "../api/use";
import { t } from "../text";
import { bytes, num } from "../text/format";
import { Button, Card, type Column, Command, confirm, cut, Dialog, Empty, Facts, List, Name, Notice, Page } from "../ui";
import { DeclaredBadge } from "./declared";
import { useEditor } from "./entry/editor";
import { PausedBacklogs } from "./paused-backlogs";
import { LongestQueues } from "./longest-queues";
import { useSetAside } from "./set-aside/lists";
import { RemovedSetAside } from "./set-aside/panel";
import { Snippet } from "./snippet";
import { QueueContent } from "./queue-content";

const REFRESH_MILLIS = 2_000;
const STREAM = `streams:
  plant:
    filter: "plant/#"
    retention: 24h`;

type Row = NamedQueue | ReplayStream;

export default function Queues() {
  const words = t().queues;
  const setAside = useSetAside();
  return (
    <Page
      title={t().frame.pages.queues}
      about={words.about}
      actions={may("operator") && <Button href="/configuration?q=streams">{t().system.webhooksChange}</Button>}
    >
      <PausedBacklogs />
      <RemovedSetAside lists={setAside} />
      <LongestQueues />
      <NamedQueues />
      <Streams />
    </Page>
  );
}

function NamedQueues() {
  const words = t().queues;
  const queues = usePaged((query, signal) => call("GET /queues", { query, signal }), [], REFRESH_MILLIS);
  const [chosen, setChosen] = useState<string | null>(null);
  const editor = useEditor("queues", queues.refresh);
  const open = queues.items.find((one) => subscription(one) === chosen);
  const onOpen = (one: NamedQueue) => setChosen(subscription(one));
  const remove = async (one: NamedQueue) => {
    const isDeleted = await confirm({
      title: words.deleteQueue,
      text: <p>{words.deleteText(cut(subscription(one)), num(one.messages))}</p>,
      verb: t().telemetry.delete,
      done: words.deleted,
      act: () => call("DELETE /queues/{name}", { path: { name: one.name }, query: { filter: one.filter } }),
    });
    if (isDeleted) {
      setChosen(null);
      queues.refresh();
    }
  };
  return (
    <Card title={words.queues} actions={editor.add} flush>
      <List
        of={queues}
        label={words.queues}
        rowKey={subscription}
        onOpen={onOpen}
        columns={columns("queues", onOpen, words.waiting)}
        empty={
          <Empty icon={Layers} title={words.noQueues}>
            <p>{words.noQueuesText}</p>
            <Subscribe to="$queue/workers/jobs/#" />
          </Empty>
        }
      />
      {editor.dialog}
      {open && !editor.dialog && (
        <Dialog title={words.queue} wide onClose={() => setChosen(null)}>
          <div class="stack">
            <Details of={open} messages={words.waiting} />
            <QueueContent of={open} />
            <p>{words.consume}</p>
            <Subscribe to={subscription(open)} />
            {open.configured && <div class="row">{editor.buttons(open.name)}</div>}
            {may("operator") &&
              (open.configured ? (
                <Notice>{words.configured(cut(open.name))}</Notice>
              ) : (
                <div class="row">
                  <Button kind="danger" icon={Trash2} onClick={() => remove(open)}>
                    {words.deleteQueue}
                  </Button>
                </div>
              ))}
          </div>
        </Dialog>
      )}
    </Card>
  );
}

/** Name and filter together identify a queue. */
function subscription(of: NamedQueue): string {
  return `$queue/${of.name}/${of.filter}`;
}

function Streams() {
  const words = t().queues;
  const streams = usePaged((query, signal) => call("GET /streams", { query, signal }), [], REFRESH_MILLIS);
  const [chosen, setChosen] = useState<string | null>(null);
  const editor = useEditor("streams", streams.refresh);
  const open = streams.items.find((one) => one.name === chosen);
  const onOpen = (one: ReplayStream) => setChosen(one.name);
  return (
    <Card title={words.streams} actions={editor.add} flush>
      <List
        of={streams}
        label={words.streams}
        rowKey={(one) => one.name}
        onOpen={onOpen}
        columns={columns("streams", onOpen, words.stored)}
        empty={
          <Empty icon={Rewind} title={words.noStreams}>
            <p>{words.noStreamsText}</p>
            <Snippet label="YAML" text={STREAM} />
            <p>{words.replay}</p>
            <Subscribe to="$replay/10m/plant/#" />
          </Empty>
        }
      />
      {editor.dialog}
      {open && !editor.dialog && (
        <Dialog title={words.stream} onClose={() => setChosen(null)}>
          <div class="stack">
            <Details of={open} messages={words.stored} />
            <p>{words.replay}</p>
            <Subscribe to={`$replay/10m/${open.filter}`} />
            <div class="row">{editor.buttons(open.name)}</div>
          </div>
        </Dialog>
      )}
    </Card>
  );
}

/** @param messages what the number of messages is called */
function columns<T extends Row>(kind: "queues" | "streams", onOpen: (row: T) => void, messages: string): Column<T>[] {
  const common = t().common;
  return [
    {
      key: "name",
      title: common.name,
      cell: (one) => (
        <>
          <Button kind="link" onClick={() => onOpen(one)}>
            <Name of={one.name} />
          </Button>
          {/* A client can create a queue with the same name and another filter. */}
          {(!("configured" in one) || one.configured) && <DeclaredBadge kind={kind} name={one.name} />}
        </>
      ),
    },
    { key: "filter", title: common.filter, cell: (one) => <Name of={one.filter} mono /> },
    { key: "messages", title: messages, width: "6.5rem", end: true, cell: (one) => num(one.messages) },
    { key: "size", title: common.size, width: "6.5rem", end: true, wide: true, cell: (one) => bytes(one.bytes) },
    { key: "consumers", title: t().queues.consumers, width: "9rem", end: true, wide: true, cell: (one) => num(one.consumers) },
  ];
}

function Details({ of, messages }: { of: Row; messages: string }) {
  const words = t().queues;
  const common = t().common;
  return (
    <Facts
      of={[
        [common.name, <Name of={of.name} />],
        [common.filter, <Name of={of.filter} mono />],
        [messages, num(of.messages)],
        [common.size, bytes(of.bytes)],
        [words.consumers, num(of.consumers)],
        "firstOffset" in of && [words.firstOffset, String(of.firstOffset)],
        "nextOffset" in of && [words.nextOffset, String(of.nextOffset)],
      ]}
    />
  );
}

/** A line for a shell. Clients choose the names of queues, so it must quote them. */
function Subscribe({ to }: { to: string }) {
  const mosquitto = useMosquitto();
  return <Command line={`mosquitto_sub${mosquitto ?? ""} -q 1 -t '${to.replaceAll("'", "'\\''")}'`} />;
}
