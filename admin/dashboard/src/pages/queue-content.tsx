import type { JSX } from "preact";
import { call } from "../api/call";
import { may } from "../api/session";
import type { NamedQueue } from "../api/types";
import { usePaged } from "../api/use";
import { at } from "../route";
import { t } from "../text";
import { A, Card, List, Name } from "../ui";
import { QueueMessages } from "./queue-messages";

const REFRESH_MILLIS = 5_000;

/** Lists the consumers of a named queue, and for an operator, its messages. */
export function QueueContent({ of }: { of: NamedQueue }): JSX.Element {
  const { name, filter } = of;
  const consumers = usePaged(
    (page, signal) => call("GET /queues/{name}/consumers", { path: { name }, query: { ...page, filter }, signal }),
    [name, filter],
    REFRESH_MILLIS,
  );
  const link = (clientId: string): JSX.Element => (
    <A href={at("/clients/:clientId", { clientId })}>
      <Name of={clientId} />
    </A>
  );
  return (
    <>
      {(consumers.items.length > 0 || consumers.failure) && (
        <Card flush>
          <List
            of={consumers}
            label={t().queues.consumers}
            rowKey={(consumer) => consumer.clientId}
            columns={[{ key: "client", title: t().queues.consumers, cell: (consumer) => link(consumer.clientId) }]}
            empty={null}
          />
        </Card>
      )}
      {may("operator") && of.messages > 0 && <Messages of={of} />}
    </>
  );
}

function Messages({ of: { name, filter } }: { of: NamedQueue }): JSX.Element {
  const queue = usePaged(
    (page, signal) => call("GET /queues/{name}/messages", { path: { name }, query: { ...page, filter }, signal }),
    [name, filter],
    REFRESH_MILLIS,
  );
  return <QueueMessages queue={queue} empty={null} />;
}
