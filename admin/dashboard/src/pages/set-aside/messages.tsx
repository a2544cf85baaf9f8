import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { RotateCw, Trash2 } from "lucide";
import { call } from "../../api/call";
import type { SetAside, SetAsideMessage } from "../../api/types";
import { useAction, usePaged } from "../../api/use";
import { t } from "../../text";
import { Button, type Column, List, Name, Problem, Time, visible } from "../../ui";
import { MessageDialog, Preview } from "../message";
import { confirmDiscard, retry } from "./actions";
import { labelOf, pathOf } from "./lists";

const REFRESH_MILLIS = 5_000;

/** The table of a destination's set-aside messages, oldest first. */
export function Messages({ list, onChange }: { list: SetAside; onChange(): void }): JSX.Element {
  const words = t().setAside;
  const common = t().common;
  const messages = usePaged(
    (query, signal) => call("GET /set-aside/{kind}/{name}", { path: pathOf(list), query, signal }),
    [list.kind, list.name],
    REFRESH_MILLIS,
  );
  const [open, setOpen] = useState<SetAsideMessage | null>(null);
  const refresh = (): void => {
    messages.refresh();
    onChange();
  };
  const retrying = useAction((message: SetAsideMessage) => retry(list, message).finally(refresh));
  const columns: Column<SetAsideMessage>[] = [
    { key: "id", title: "ID", width: "5.5rem", wide: true, cell: ({ id }) => String(id) },
    { key: "time", title: common.time, width: "12rem", wide: true, cell: ({ setAsideAt }) => <Time of={setAsideAt} /> },
    {
      key: "topic",
      title: common.topic,
      cell: (message) => (
        <Button kind="link" onClick={() => setOpen(message)}>
          <Name of={message.topic} mono />
        </Button>
      ),
    },
    { key: "payload", title: common.payload, wide: true, cell: (message) => <Preview {...message} /> },
    {
      key: "reason",
      title: common.reason,
      width: "32%",
      wide: true,
      cell: ({ reason }) => <span lang="en">{visible(reason)}</span>,
    },
    {
      key: "actions",
      title: common.actions,
      head: <span class="hidden-text">{common.actions}</span>,
      width: "6rem",
      end: true,
      cell: (message) => (
        <span class="set-aside-buttons">
          {list.configured && (
            <Button
              small
              kind="plain"
              icon={RotateCw}
              label={words.retryOne}
              disabled={retrying.busy}
              onClick={() => void retrying.run(message)}
            />
          )}
          <Button
            small
            kind="plain"
            icon={Trash2}
            label={words.discardOne}
            onClick={() => void confirmDiscard(list, message).then(refresh)}
          />
        </span>
      ),
    },
  ];
  return (
    <>
      {retrying.failure && <Problem of={retrying.failure} />}
      <div class="set-aside-table">
        <List
          of={messages}
          label={words.of(labelOf(list))}
          columns={columns}
          rowKey={(message) => message.id}
          onOpen={setOpen}
          empty={null}
        />
      </div>
      {open && <Details message={open} onClose={() => setOpen(null)} />}
    </>
  );
}

function Details({ message, onClose }: { message: SetAsideMessage; onClose(): void }): JSX.Element {
  const words = t().setAside;
  const common = t().common;
  return (
    <MessageDialog
      title={words.message(String(message.id))}
      message={message}
      facts={[
        [common.retain, message.retain ? common.yes : common.no],
        !!message.clientId && [common.clientId, <Name of={message.clientId} mono />],
        !!message.rule && [words.rule, <Name of={message.rule} />],
        !!message.event && [words.event, <Name of={message.event} mono />],
        !!message.time && [words.arrivedAt, <Time of={message.time} />],
        [words.setAsideAt, <Time of={message.setAsideAt} />],
        [common.reason, <span lang="en">{visible(message.reason)}</span>],
      ]}
      onClose={onClose}
    />
  );
}
