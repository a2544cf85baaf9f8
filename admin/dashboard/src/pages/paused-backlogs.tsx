import { Trash2 } from "lucide";
import { call } from "../api/call";
import { may } from "../api/session";
import type { PausedBacklog } from "../api/types";
import { all, type Asked, useAsked } from "../api/use";
import { conflict } from "../api/versions";
import { t } from "../text";
import { bytes, num } from "../text/format";
import { Button, Card, type Column, confirm, cut, Name, Table, toast } from "../ui";

const REFRESH_MILLIS = 2_000;
const ITEMS_MAX = 10_000;

/** Selects the backlogs of one kind of entry, or of one entry. By default, all are selected. */
type Selection = { kind?: "rule" | "bridge" | "webhook"; name?: string };

export function usePausedBacklogs({ kind, name }: Selection): Asked<PausedBacklog[]> {
  return useAsked(
    async (signal) => {
      const { items } = await all((query) => call("GET /backlogs", { query, signal }), ITEMS_MAX, signal);
      return items.filter(
        (backlog) => (kind === undefined || backlog.kind === kind) && (name === undefined || backlog.name === name),
      );
    },
    [kind, name],
    REFRESH_MILLIS,
  );
}

/** The messages that are kept for entries that are no longer configured. Hidden if there are none. */
export function PausedBacklogs(selection: Selection) {
  const words = t().queues;
  const common = t().common;
  const backlogs = usePausedBacklogs(selection);
  const discard = async (backlog: PausedBacklog) => {
    await confirm({
      title: words.discard,
      text: <p>{words.discardText(cut(label(backlog)), num(backlog.messages))}</p>,
      verb: t().telemetry.delete,
      act: async () => {
        const { items } = await all(
          (query) => call("GET /backlogs", { query }),
          Infinity,
          new AbortController().signal,
        );
        if (
          items.some(
            (now) =>
              now.kind === backlog.kind &&
              label(now) === label(backlog) &&
              now.filter === backlog.filter &&
              now.messages > backlog.messages,
          )
        ) {
          throw conflict(t().entries.deletesMore);
        }
        const result = await call("DELETE /backlogs/{kind}/{name}", {
          path: { kind: backlog.kind, name: backlog.name },
          query: { destination: backlog.destination ?? undefined, filter: backlog.filter ?? undefined },
        });
        toast(words.discarded(num(result.messages)));
      },
    });
    backlogs.refresh();
  };
  const columns: Column<PausedBacklog>[] = [
    {
      key: "name",
      title: common.name,
      cell: (backlog) => (
        <span class="wrapped">
          <Name of={label(backlog)} />
        </span>
      ),
    },
    { key: "messages", title: words.waiting, width: "6.5rem", end: true, cell: (backlog) => num(backlog.messages) },
    {
      key: "size",
      title: common.size,
      width: "6.5rem",
      end: true,
      wide: true,
      cell: (backlog) => bytes(backlog.bytes),
    },
  ];
  if (may("administrator")) {
    columns.push({
      key: "discard",
      title: common.actions,
      head: <span class="hidden-text">{common.actions}</span>,
      width: "3.75rem",
      end: true,
      cell: (backlog) => <Button kind="danger" icon={Trash2} label={words.discard} onClick={() => discard(backlog)} />,
    });
  }
  return !backlogs.data?.length ? null : (
    <Card title={words.paused} flush>
      <Table rows={backlogs.data} label={words.paused} rowKey={label} columns={columns} />
    </Card>
  );
}

function label(backlog: PausedBacklog): string {
  const kinds: Record<string, string> = t().queues.pausedKinds;
  const name = `${kinds[backlog.kind] ?? backlog.kind} ${backlog.name}`;
  const part = backlog.destination ?? backlog.filter;
  return part == null ? name : `${name} (${part})`;
}
