import type { IconNode } from "lucide";
import { useEffect, useRef, useState } from "preact/hooks";
import { BookOpen, Cable, Cpu, ListTree, Search, Settings2, Waypoints, Workflow } from "lucide";
import { call, Failure } from "../api/call";
import { may } from "../api/session";
import type { DiscoveredDevice } from "../api/types";
import { all, useAsked } from "../api/use";
import { manualUrl } from "../manual/links";
import { at, go } from "../route";
import { type SearchResult, STRONG_SCORE, WEAK_SCORE } from "../search/rank";
import { useSearchResults } from "../search/use-results";
import { t } from "../text";
import { Dialog, Icon, cut } from "../ui";
import "../search/search.css";

type Found = {
  key: string;
  text: string;
  detail?: string | undefined;
  kind?: string | undefined;
  icon: IconNode;
  href: string;
  isManual?: boolean;
};

const CLIENTS_MAX = 5;
const RULES_MAX = 10_000;

// The types of Preact want a datalist with this role; the list is ours.
const COMBOBOX = { role: "combobox" } as object;

/** The search dialog. It finds pages, settings, sections of the manual, devices, clients, data rules and topics. */
export function Palette({ onClose }: { onClose(): void }) {
  const words = t().frame;
  const [text, setText] = useState("");
  const [clients, setClients] = useState<readonly string[]>([]);
  const [devices, setDevices] = useState<readonly DiscoveredDevice[]>([]);
  const [chosen, setChosen] = useState(0);
  const list = useRef<HTMLDivElement>(null);

  useEffect(() => {
    if (text.trim() === "") {
      setClients([]);
      setDevices([]);
      return undefined;
    }
    const abort = new AbortController();
    const timer = setTimeout(() => {
      const search = { query: { filter: text.trim(), limit: CLIENTS_MAX }, signal: abort.signal };
      Promise.all([call("GET /devices", search), call("GET /discovery/devices", search)]).then(
        ([byId, byName]) => {
          setClients(byId.items.map((client) => client.clientId));
          setDevices(byName.items);
        },
        (error: unknown) => {
          // Pages are still found; that the node is away is said elsewhere.
          if (error instanceof Failure) {
            setClients([]);
            setDevices([]);
          }
        },
      );
    }, 150);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [text]);

  const { results, isIncomplete } = useSearchResults(text.trim());
  const hasText = text.trim() !== "";
  const rules = useAsked(async (signal) => (hasText ? ruleNames(signal) : []), [hasText]).data ?? [];
  const matchingRules = rules.filter((name) => name.toLowerCase().includes(text.trim().toLowerCase()));
  const found = merge(text.trim(), results, clients, devices, matchingRules.slice(0, CLIENTS_MAX));
  useEffect(() => setChosen(0), [text]);
  const open = (one: Found | undefined) => {
    if (one) {
      onClose();
      if (one.isManual) {
        window.open(one.href, "_blank", "noopener");
      } else {
        go(one.href);
      }
    }
  };
  return (
    <Dialog title={words.find} onClose={onClose}>
      <div
        class="stack-s"
        onKeyDown={(event) => {
          if (event.key === "Enter") {
            event.preventDefault();
            open(found[chosen]);
          } else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
            event.preventDefault();
            const step = event.key === "ArrowDown" ? 1 : -1;
            const next = (chosen + step + found.length) % Math.max(1, found.length);
            setChosen(next);
            list.current?.children[next]?.scrollIntoView({ block: "nearest" });
          }
        }}
      >
        <div class="search palette-search">
          <Icon of={Search} />
          <input
            class="input"
            type="text"
            {...COMBOBOX}
            aria-expanded="true"
            aria-controls="palette-list"
            aria-activedescendant={found[chosen] ? `palette-${chosen}` : undefined}
            aria-label={words.find}
            placeholder={t().search.hint}
            value={text}
            dir="auto"
            autocomplete="off"
            spellcheck={false}
            onInput={(event) => setText((event.target as HTMLInputElement).value)}
          />
        </div>
        <div class="palette-list" role="listbox" id="palette-list" aria-label={words.find} ref={list}>
          {found.map((one, index) => (
            <div
              key={one.key}
              id={`palette-${index}`}
              class="menu-item"
              role="option"
              aria-selected={index === chosen}
              onClick={() => open(one)}
            >
              <Icon of={one.icon} />
              <span class="result-title">
                <bdi>{one.text}</bdi> {one.detail && <span class="result-detail">{one.detail}</span>}
              </span>
              {one.kind && <span class="result-kind">{one.kind}</span>}
            </div>
          ))}
        </div>
        {isIncomplete && <p class="menu-note">{t().search.incomplete}</p>}
      </div>
    </Dialog>
  );
}

async function ruleNames(signal: AbortSignal): Promise<string[]> {
  const { items } = await all((query) => call("GET /rules", { query, signal }), RULES_MAX, signal);
  return items.map(({ name }) => name);
}

function fromResult(result: SearchResult): Found {
  const words = t().search;
  const isManual = "manual" in result;
  const href = isManual ? manualUrl(result.manual) : result.path;
  return {
    key: `${href} ${result.title}`,
    text: result.title,
    detail: result.detail,
    kind: isManual ? words.manual : result.kind === "setting" ? words.setting : undefined,
    icon: isManual ? BookOpen : (result.page?.icon ?? Settings2),
    href,
    isManual,
  };
}

/** Pages come first, then the user's devices and clients, then settings and the manual. Mere mentions come last. */
function merge(
  text: string,
  results: readonly SearchResult[],
  clients: readonly string[],
  devices: readonly DiscoveredDevice[],
  rules: readonly string[],
): Found[] {
  const words = t().frame;
  if (text === "") {
    return results.map(fromResult);
  }
  const scoring = (from: number, below: number): Found[] =>
    results.filter(({ score }) => score >= from && score < below).map(fromResult);
  const foundDevices = devices.map(({ id, name, room }) => ({
    key: `device ${id}`,
    text: cut(room ? `${name} · ${room}` : name),
    icon: Cpu,
    href: at("/devices/named/:id", { id }),
  }));
  const foundClients = clients.map((id) => ({
    key: `client ${id}`,
    text: words.findClient(cut(id)),
    icon: Cable,
    href: at("/clients/:clientId", { clientId: id }),
  }));
  const shown = cut(text);
  const encoded = encodeURIComponent(text);
  const searches: Found[] = [
    { key: "clients", text: words.findClients(shown), icon: Cable, href: `/clients?filter=${encoded}` },
  ];
  if (may("operator")) {
    searches.push(
      { key: "topic", text: words.findTopic(shown), icon: ListTree, href: `/topics?filter=${encoded}` },
      { key: "explain", text: words.findExplain(shown), icon: Waypoints, href: `/explain?topic=${encoded}` },
    );
  }
  return [
    ...scoring(STRONG_SCORE, Infinity),
    ...foundDevices,
    ...foundClients,
    ...rules.map((name) => ({ key: `rule ${name}`, text: words.findRule(name), icon: Workflow, href: at("/rules/:name", { name }) })),
    ...scoring(WEAK_SCORE, STRONG_SCORE),
    ...searches,
    ...scoring(0, WEAK_SCORE),
  ];
}
