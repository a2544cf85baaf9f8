import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { QueuedMessage } from "../api/types";
import type { Paged } from "../api/use";
import { t } from "../text";
import { num } from "../text/format";
import { Ago, Button, Card, type Column, List, Name, Time } from "../ui";
import { MessageDialog, Preview, Size } from "./message";

/** Lists the messages of a session's queue or of a named queue. */
export function QueueMessages({
  queue,
  empty,
}: {
  queue: Paged<QueuedMessage>;
  empty: ComponentChildren;
}): JSX.Element {
  const words = t().clients;
  const common = t().common;
  const [open, setOpen] = useState<QueuedMessage | null>(null);
  // The sequence numbers of a shared queue are too large for JavaScript, and mean nothing to a user.
  const positions = new Map(queue.items.map((one, index) => [one, index + 1]));
  const columns: Column<QueuedMessage>[] = [
    {
      key: "topic",
      title: common.topic,
      cell: (one) => (
        <Button kind="link" onClick={() => setOpen(one)}>
          <Name of={one.topic} mono />
        </Button>
      ),
    },
    { key: "payload", title: common.payload, cell: (one) => <Preview {...one} /> },
    { key: "size", title: common.size, width: "92px", end: true, wide: true, cell: (one) => <Size of={one} /> },
    { key: "qos", title: common.qos, width: "64px", end: true, cell: (one) => one.qos },
    {
      key: "retain",
      title: common.retain,
      width: "84px",
      wide: true,
      cell: (one) => (one.retain ? common.yes : common.no),
    },
    {
      key: "expires",
      title: words.expires,
      width: "150px",
      wide: true,
      cell: (one) => (one.expiresAt ? <Ago of={one.expiresAt} /> : <span class="quiet">{common.never}</span>),
    },
    {
      key: "place",
      title: words.place,
      width: "110px",
      end: true,
      wide: true,
      cell: (one) => num(positions.get(one) ?? 0),
    },
  ];
  return (
    <Card flush>
      <List
        of={queue}
        label={words.tabs.queue}
        columns={columns}
        rowKey={(one) => positions.get(one) ?? 0}
        onOpen={setOpen}
        empty={empty}
      />
      {open && (
        <MessageDialog
          title={words.queueTitle}
          message={open}
          facts={[
            [common.retain, open.retain ? common.yes : common.no],
            [words.expires, open.expiresAt ? <Time of={open.expiresAt} /> : common.never],
          ]}
          onClose={() => setOpen(null)}
        />
      )}
    </Card>
  );
}
