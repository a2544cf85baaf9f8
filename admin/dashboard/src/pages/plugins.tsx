import { Puzzle } from "lucide";
import { call } from "../api/call";
import { ownNode } from "../api/cluster";
import type { Plugin } from "../api/types";
import { usePaged } from "../api/use";
import { t } from "../text";
import { num } from "../text/format";
import { Card, Empty, List, Name, Notice, Page, State, Time, visible } from "../ui";
import { Snippet } from "./snippet";

const FAILURE_SHOWN_MILLIS = 60_000;
const EXAMPLE = "plugins: /etc/relais/plugins";

export default function Plugins() {
  const words = t().connectors.plugins;
  const plugins = usePaged((page, signal) => call("GET /plugins", { query: page, signal }), [], 5_000);
  const added = plugins.items.filter((one) => !one.builtIn);
  const builtIn = [...new Set(plugins.items.filter((one) => one.builtIn).map((one) => one.name))];
  return (
    <Page title={t().frame.pages.plugins} about={words.about}>
      {added.map(
        (one) =>
          one.lastError && (
            <Notice key={keyOf(one)} tone={isFailing(one) ? "bad" : undefined}>
              <Time of={one.lastErrorAt} />: <span lang="en">{visible(one.lastError)}</span>
            </Notice>
          ),
      )}
      <Card flush>
        <List
          of={{ ...plugins, items: added }}
          label={t().frame.pages.plugins}
          rowKey={keyOf}
          columns={[
            { key: "name", title: t().common.name, width: "12rem", cell: (one) => <Name of={keyOf(one)} /> },
            { key: "state", title: t().common.state, width: "10rem", cell: (one) => <HowIs of={one} /> },
            { key: "version", title: words.version, width: "8rem", wide: true, cell: (one) => <Name of={one.version ?? ""} /> },
            { key: "offers", title: words.offers, wide: true, cell: (one) => <Name of={offers(one)} mono /> },
            { key: "failures", title: words.failures, width: "7rem", end: true, cell: (one) => num(one.failures) },
            { key: "timeouts", title: words.timeouts, width: "9rem", end: true, wide: true, cell: (one) => num(one.timeouts) },
          ]}
          empty={
            <Empty icon={Puzzle} title={words.none}>
              <p>{words.howTo}</p>
              <Snippet text={EXAMPLE} label="YAML" />
            </Empty>
          }
        />
      </Card>
      {builtIn.length > 0 && <p class="quiet">{words.builtIn(builtIn.join(", "))}</p>}
    </Page>
  );
}

/** In a cluster, each node has its own copy of a plugin. */
function keyOf(one: Plugin): string {
  return ownNode.value === null ? one.name : `${one.name}@${one.node}`;
}

function offers(of: Plugin): string {
  return of.extensions.map((one) => `${one.kind} ${one.name}`).join(", ");
}

function isFailing(of: Plugin): boolean {
  return !!of.lastErrorAt && Date.now() - Date.parse(of.lastErrorAt) < FAILURE_SHOWN_MILLIS;
}

function HowIs({ of }: { of: Plugin }) {
  const words = t().connectors.plugins;
  if (isFailing(of)) {
    return <State tone="bad">{words.failing}</State>;
  }
  const isUsed = of.extensions.length === 0 || of.extensions.some((one) => one.configured);
  return <State tone={isUsed ? "good" : undefined}>{isUsed ? words.inUse : words.notConfigured}</State>;
}
