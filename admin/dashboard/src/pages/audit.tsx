import { useMemo, useState } from "preact/hooks";
import { FileClock } from "lucide";
import { call } from "../api/call";
import type { AuditEntry } from "../api/types";
import { usePaged } from "../api/use";
import { t } from "../text";
import { num } from "../text/format";
import { Badge, Button, Card, type Column, cut, Dialog, Empty, Facts, List, Name, Page, SearchField, Time, type Tone, visible } from "../ui";
import { describe } from "./audit-words";
import { lineDifferences } from "./line-differences";
import { query, setQuery } from "../route";
import "./access.css";

const TONES: Record<string, Tone> = { POST: "good", PUT: "accent", PATCH: "accent", DELETE: "bad" };
/** Lines of a difference that are drawn; 10,000 rules have more. */
const LINES_MAX = 2_000;
const SEARCHED_PER_REQUEST = 1_000;

export default function Audit() {
  const words = t().access.audit;
  const filter = query("filter");
  const contains = (text: string) => text.toLowerCase().includes(filter.toLowerCase());
  // The node does not know the words for the actions, so a search for those happens here.
  const searchesDeeds = filter !== "" && [...Object.values(words.deeds), words.removedSession, words.resetPassword].some(contains);
  const entries = usePaged(
    async (page, signal) => {
      const found = await call("GET /audit", { query: { ...page, ...(searchesDeeds ? { limit: SEARCHED_PER_REQUEST } : { filter }) }, signal });
      const matches = (entry: AuditEntry) => contains(describe(entry).deed) || contains(JSON.stringify(Object.values(entry)));
      return searchesDeeds ? { ...found, items: found.items.filter(matches) } : found;
    },
    [filter, searchesDeeds],
    10_000,
  );
  const [open, setOpen] = useState<AuditEntry | null>(null);
  const keys = useMemo(() => keysOf(entries.items), [entries.items]);
  const columns: Column<AuditEntry>[] = [
    {
      key: "when",
      title: words.when,
      width: "8.5rem",
      cell: (one) => (
        <span class="two-lines small">
          <Time of={one.at} />
        </span>
      ),
    },
    { key: "who", title: words.who, width: "12%", wide: true, cell: (one) => <Name of={one.who} /> },
    { key: "from", title: words.from, width: "12%", wide: true, cell: (one) => <Name of={one.address} /> },
    {
      key: "action",
      title: words.what,
      cell: (one) => (
        <button type="button" class="cell-open two-lines" onClick={() => setOpen(one)}>
          <Name of={describe(one).deed} />
        </button>
      ),
    },
    { key: "subject", title: words.subject, width: "20%", wide: true, cell: (one) => <Name of={describe(one).subject} /> },
  ];
  return (
    <Page title={t().frame.pages.audit} about={words.about}>
      <div class="row">
        <SearchField label={words.search} value={filter} onSearch={(text) => setQuery({ filter: text })} />
      </div>
      <Card flush>
        <List
          of={entries}
          label={t().frame.pages.audit}
          columns={columns}
          rowKey={(one) => keys.get(one) ?? one.at}
          empty={
            <Empty icon={FileClock} title={filter ? words.nothingLike : words.emptyTitle}>
              {!filter && <p>{words.emptyText}</p>}
            </Empty>
          }
        />
      </Card>
      {open && <Entry of={open} onClose={() => setOpen(null)} />}
    </Page>
  );
}

/** Several may be of the same moment. */
function keysOf(entries: readonly AuditEntry[]): Map<AuditEntry, string> {
  const seen = new Map<string, number>();
  const keys = new Map<AuditEntry, string>();
  for (const entry of entries.toReversed()) {
    const key = `${entry.at} ${entry.action}`;
    const count = seen.get(key) ?? 0;
    seen.set(key, count + 1);
    keys.set(entry, `${key} ${count}`);
  }
  return keys;
}

/** The call that was made: its method, and its path as it reads. */
function Action({ of }: { of: string }) {
  const space = of.indexOf(" ");
  const method = of.slice(0, space);
  const path = of.slice(space + 1).replace(/^\/api\/v1/, "");
  return (
    <>
      <Badge tone={TONES[method]}>{method}</Badge> <Name of={decoded(path)} mono />
    </>
  );
}

function decoded(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path; // not encoded as it should be: shown as it was sent
  }
}

function Entry({ of, onClose }: { of: AuditEntry; onClose(): void }) {
  const words = t().access.audit;
  const [all, setAll] = useState(false);
  const lines = useMemo(() => lineDifferences(of.before, of.after), [of]);
  const kind =
    of.before === undefined || of.before === null
      ? of.after === undefined || of.after === null
        ? words.nothing
        : words.made
      : of.after === undefined || of.after === null
        ? words.removed
        : words.changed;
  return (
    <Dialog title={cut(describe(of).deed, 60)} wide onClose={onClose}>
      <div class="stack">
        <Facts
          of={[
            [t().common.time, <Time of={of.at} />],
            [words.who, <Name of={of.who} />],
            [words.from, <Name of={of.address} />],
            [words.subject, <Name of={describe(of).subject} />],
            [words.action, <Action of={of.action} />],
          ]}
        />
        <div class="stack-s">
          <h3>{kind}</h3>
          {lines.length > 0 && (
            <div class="lines" tabIndex={0} role="region" aria-label={kind}>
              {lines.slice(0, all ? lines.length : LINES_MAX).map((line) =>
                line.kind === "skipped" ? (
                  <div class="is-skipped">{words.same(line.count, num(line.count))}</div>
                ) : (
                  <div class={line.kind === "same" ? undefined : `is-${line.kind}`}>
                    {line.kind === "added" ? "+ " : line.kind === "removed" ? "− " : "  "}
                    {visible(line.text)}
                  </div>
                ),
              )}
            </div>
          )}
          {lines.length > LINES_MAX && !all && (
            <div>
              <Button small onClick={() => setAll(true)}>
                {words.showAll(num(lines.length))}
              </Button>
            </div>
          )}
        </div>
        <div class="form-actions">
          <Button onClick={onClose}>{t().common.close}</Button>
        </div>
      </div>
    </Dialog>
  );
}
