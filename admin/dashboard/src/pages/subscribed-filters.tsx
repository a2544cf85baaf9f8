import { Rss, SearchX } from "lucide";
import { call } from "../api/call";
import { useMosquitto } from "../api/listeners";
import { may } from "../api/session";
import type { Topic } from "../api/types";
import { usePaged } from "../api/use";
import { query, setQuery } from "../route";
import { t } from "../text";
import { num } from "../text/format";
import { A, Card, Command, Empty, List, Name, SearchField } from "../ui";

/** Filters that somebody subscribed: what a viewer may see, too. */
export function SubscribedFilters() {
  const words = t().topics;
  const find = query("find");
  const at = useMosquitto();
  const topics = usePaged(
    (page, signal) => call("GET /topics", { query: { ...page, filter: find }, signal }),
    [find],
    5_000,
  );
  const listens = may("operator");
  const href = (filter: string) =>
    `/topics?filter=${encodeURIComponent(filter.replace(/^\$(share|queue)\/[^/]+\//, ""))}`;
  return (
    <>
      <div class="row">
        <SearchField label={words.searchFilters} value={find} onSearch={(text) => setQuery({ find: text })} />
      </div>
      <Card flush>
        <List
          label={words.filters}
          of={topics}
          rowKey={(row) => row.filter}
          {...(listens ? { href: (row: Topic) => href(row.filter) } : {})}
          columns={[
            {
              key: "filter",
              title: t().common.filter,
              cell: (row) =>
                listens ? (
                  <A href={href(row.filter)}>
                    <Name of={row.filter} mono />
                  </A>
                ) : (
                  <Name of={row.filter} mono />
                ),
            },
            { key: "subscribers", title: words.subscribers, width: "7rem", end: true, cell: (row) => num(row.subscribers) },
            {
              key: "kept",
              title: words.kept,
              width: "8rem",
              end: true,
              wide: true,
              cell: (row) => <span title={words.keptAbout}>{num(row.kept)}</span>,
            },
          ]}
          empty={
            find ? (
              <Empty icon={SearchX} title={words.noFiltersFound} />
            ) : (
              <Empty icon={Rss} title={words.noFilters}>
                {typeof at === "string" && (
                  <>
                    <p>{words.noFiltersText}</p>
                    <Command line={`mosquitto_sub${at} -v -t "plant/#"`} />
                  </>
                )}
              </Empty>
            )
          }
        />
      </Card>
    </>
  );
}
