import { useState } from "preact/hooks";
import { Cable, Unplug } from "lucide";
import { now } from "../api/live";
import { useMosquitto } from "../api/listeners";
import { may } from "../api/session";
import type { Client } from "../api/types";
import { usePaged } from "../api/use";
import { go, query, setQuery } from "../route";
import { t } from "../text";
import { num } from "../text/format";
import { Button, Card, type Column, Command, cut, Empty, List, Page, SearchField, Select } from "../ui";
import { clientColumns, hrefOf } from "./client-columns";
import { type ClientRow, clientRows, KINDS, type Search } from "./client-rows";
import { useColumns } from "./columns";
import { disconnect } from "./disconnect";

export default function Clients() {
  const words = t().clients;
  const common = t().common;
  const filter = query("filter");
  const only = KINDS.find((kind) => kind === query("only")) ?? "";
  const findsConnected = only === "" || only === "connected";
  const ofConnected = (name: string) => (findsConnected ? query(name) : "");
  const username = ofConnected("username");
  const address = ofConnected("address");
  const sort = ["messages", "bytes"].find((one) => one === ofConnected("sort")) ?? "";
  const search: Search = { filter, only, username, address, sort };
  const clients = usePaged((page, signal) => clientRows(search, page, signal), Object.values(search), 5_000);
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set());
  const choose = (ids: readonly string[], on: boolean) => {
    const next = new Set(chosen);
    for (const id of ids) {
      if (on) {
        next.add(id);
      } else {
        next.delete(id);
      }
    }
    setChosen(next);
  };
  const cutOff = async (which: readonly Client[]) => {
    if (await disconnect(which)) {
      setChosen(new Set());
      clients.refresh();
    }
  };
  const operator = may("operator");
  const there = clients.items.flatMap(({ session }) => (session?.connected ? [session] : []));
  // Who has left meanwhile, or is not in the list any more, is not meant any more either.
  const meant = chosen.size === 0 ? [] : there.filter((one) => chosen.has(one.clientId));

  const choice: Column<ClientRow> = {
    key: "choice",
    title: common.actions,
    width: "44px",
    wide: true,
    head: (
      <label class="check">
        <input
          type="checkbox"
          aria-label={words.chooseAll}
          checked={there.length > 0 && meant.length === there.length}
          disabled={there.length === 0}
          onChange={(event) => setChosen(new Set(event.currentTarget.checked ? there.map((one) => one.clientId) : []))}
        />
      </label>
    ),
    cell: (one) =>
      one.session?.connected && (
        <label class="check">
          <input
            type="checkbox"
            aria-label={words.choose(cut(one.clientId))}
            checked={chosen.has(one.clientId)}
            onChange={(event) => choose([one.clientId], event.currentTarget.checked)}
          />
        </label>
      ),
  };
  const actions: Column<ClientRow> = {
    key: "actions",
    title: common.actions,
    head: <span class="hidden-text">{common.actions}</span>,
    width: "56px",
    end: true,
    wide: true,
    cell: ({ session }) =>
      session?.connected && (
        <Button
          kind="plain"
          small
          icon={Unplug}
          label={words.disconnectOf(cut(session.clientId))}
          onClick={() => cutOff([session])}
        />
      ),
  };
  const columns = clientColumns(search);
  const { shown, menu } = useColumns(
    "clients",
    operator && findsConnected ? [choice, ...columns, actions] : columns,
    ["username", "since", "listener", "keepAlive", "protocol", "inFlight", "bytes", "subscriptions"],
    ["choice", "clientId", "actions", sort],
  );
  const figures = now.value?.gauges;
  const connected = figures?.["clientsConnected"] ?? 0;
  const kept = figures?.["sessionsKept"] ?? 0;
  return (
    <Page
      title={t().frame.pages.clients}
      about={figures && words.about(connected, num(connected), t().overview.clientsNote(kept, num(kept)))}
      actions={
        only === "refused" &&
        operator && <Button href="/explain?tab=messages&outcome=denied">{t().overview.refusedMessages}</Button>
      }
    >
      <Card flush>
        <div class="card-head">
          <SearchField label={words.search} value={filter} onSearch={(text) => setQuery({ filter: text })} />
          <div>
            <Select
              label={common.state}
              value={only}
              onChange={(kind) => setQuery({ only: kind })}
              options={[["", common.all], ...KINDS.map((kind) => [kind, t().devices.kinds[kind]] as const)]}
            />
          </div>
          {findsConnected && (
            <>
              <SearchField label={words.searchUser} value={username} onSearch={(text) => setQuery({ username: text })} />
              <SearchField
                label={words.searchAddress}
                value={address}
                onSearch={(text) => setQuery({ address: text })}
                pauseMillis={700}
              />
            </>
          )}
          {findsConnected && (
            <div>
              <Select
                label={words.sort}
                value={sort}
                onChange={(value) => setQuery({ sort: value })}
                options={[
                  ["", words.byId],
                  ["messages", words.byMessages],
                  ["bytes", words.byBytes],
                ]}
              />
            </div>
          )}
          <div class="row row-end">
            {meant.length > 0 && (
              <>
                <span class="num" role="status">
                  {words.chosen(meant.length, num(meant.length))}
                </span>
                <Button kind="plain" onClick={() => setChosen(new Set())}>
                  {words.chooseNone}
                </Button>
                <Button kind="danger" icon={Unplug} onClick={() => cutOff(meant)}>
                  {words.disconnect}
                </Button>
              </>
            )}
            {menu}
          </div>
        </div>
        <List
          of={clients}
          label={t().frame.pages.clients}
          columns={shown}
          rowKey={(one) => one.clientId}
          href={hrefOf}
          empty={filter || username || address || only ? <NobodyLike /> : <Nobody />}
        />
        {sort && <div class="table-foot">{words.busiest}</div>}
      </Card>
    </Page>
  );
}

function Nobody() {
  const words = t().clients;
  const mosquitto = useMosquitto();
  if (mosquitto === undefined) {
    return null;
  }
  return (
    <Empty icon={Cable} title={words.nobody}>
      {mosquitto === null ? (
        <>
          <p>{words.nobodyNoListener}</p>
          <Button href="/listeners">{t().frame.pages.listeners}</Button>
        </>
      ) : (
        <>
          <p>{words.nobodyText}</p>
          <Command line={`mosquitto_sub${mosquitto} -i my-first-client -v -t "plant/#"`} />
        </>
      )}
    </Empty>
  );
}

function NobodyLike() {
  const words = t().clients;
  return (
    <Empty icon={Cable} title={words.nobodyLike}>
      <p>{words.nobodyLikeText}</p>
      <Button onClick={() => go("/clients")}>{words.showAll}</Button>
    </Empty>
  );
}
