import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { ChevronsDownUp, ChevronsUpDown, Ear, Pause, Play, Radio, SearchX, Send } from "lucide";
import type { Failure } from "../api/call";
import { useMosquitto } from "../api/listeners";
import { follow, type StreamState } from "../api/stream";
import { query, setQuery } from "../route";
import { t } from "../text";
import { num } from "../text/format";
import { Button, Card, Command, Empty, Loading, Notice, Page, Problem, SearchField, State, type Tone } from "../ui";
import { PublishDialog } from "./publish";
import { PinnedTopics, pinned, TopicPanel } from "./topic-panel";
import { TopicRows } from "./topic-rows";
import { type Told, TopicTree, TOPICS_MAX } from "./topic-tree";
import "./topics.css";

/** What stands for what one listens to when nothing was asked for. */
const EVERYTHING = "#";
const DRAWN_EACH_MILLIS = 250;

export default function Topics() {
  return <Live key={query("filter")} filter={query("filter") || EVERYTHING} />;
}

type Listening = { state: StreamState | "paused"; failure: Failure | null };

/** What comes on a filter, drawn some times a second however much it is. */
function useTree(filter: string, running: boolean): { tree: TopicTree } & Listening {
  const tree = useMemo(() => new TopicTree(), [filter]);
  const [listening, setListening] = useState<Listening>({ state: "connecting", failure: null });
  const [, setDrawn] = useState(0);
  useEffect(() => {
    if (!running) {
      setListening({ state: "paused", failure: null });
      return undefined;
    }
    let isDrawn = true;
    const stream = follow({
      name: "GET /subscribe",
      query: { filter, decode: "true", retainedMax: TOPICS_MAX },
      onEvent(event, data) {
        if (event === "message") {
          tree.take(data as Told, Date.now());
          isDrawn = false;
        } else if (event === "retained") {
          tree.endRetained((data as { complete: boolean }).complete, Date.now());
          isDrawn = false;
        } else if (event === "dropped") {
          tree.dropped += (data as { dropped: number }).dropped;
          isDrawn = false;
        }
      },
      onState(state, failure) {
        if (state === "live") {
          tree.beginStream();
        }
        setListening({ state, failure: failure ?? null });
      },
    });
    const drawing = setInterval(() => {
      if (!isDrawn) {
        isDrawn = true;
        setDrawn((before) => before + 1);
      }
    }, DRAWN_EACH_MILLIS);
    const ticking = setInterval(() => {
      tree.tick();
      isDrawn = false; // rates, and how long ago something came
    }, 1_000);
    return () => {
      stream.close();
      clearInterval(drawing);
      clearInterval(ticking);
    };
  }, [tree, running]);
  return { tree, ...listening };
}

const TONES: Record<Listening["state"], Tone | undefined> = {
  connecting: "warn",
  live: "good",
  stale: "bad",
  refused: "bad",
  paused: undefined,
};

function Live({ filter }: { filter: string }) {
  const words = t().topics;
  const [running, setRunning] = useState(true);
  const { tree, state, failure } = useTree(filter, running);
  const [publishing, setPublishing] = useState(false);
  const [search, setSearch] = useState("");
  const isOneTopic = !/[#+]/.test(filter);
  const chosen = query("topic") || (isOneTopic ? filter : "");
  useMemo(() => tree.record([...new Set([...(chosen ? [chosen] : []), ...pinned.value])]), [tree, chosen, pinned.value]);
  const panel = useRef<HTMLDivElement>(null);
  const choose = (topic: string) => {
    setQuery({ topic });
    // On a phone the panel is below the tree.
    if (topic && matchMedia("(max-width: 1199px)").matches) {
      requestAnimationFrame(() => panel.current?.scrollIntoView({ block: "start", behavior: "smooth" }));
    }
  };
  const [, setTurn] = useState(0);
  const toggleAll = (open: boolean) => {
    tree.toggleAll(open);
    setTurn((before) => before + 1);
  };
  const refused = state === "refused" ? failure : null;
  return (
    <Page
      title={words.title}
      about={words.about}
      actions={
        <>
          <span role="status">
            <State tone={TONES[state]}>{words.states[state]}</State>
          </span>
          {state !== "refused" && (
            <Button icon={running ? Pause : Play} label={running ? words.pause : words.goOn} onClick={() => setRunning(!running)} />
          )}
          <Button icon={Send} onClick={() => setPublishing(true)}>
            {words.publish}
          </Button>
        </>
      }
    >
      <div class="topics-bar">
        <FilterForm filter={filter} error={refused?.at("filter")} />
        {tree.topics > 0 && (
          <div class="topics-search">
            <SearchField label={words.search} value={search} onSearch={setSearch} />
            <span class="quiet small num">{words.topicsBelow(tree.topics, num(tree.topics))}</span>
            <Button kind="plain" icon={ChevronsUpDown} label={words.openAll} onClick={() => toggleAll(true)} />
            <Button kind="plain" icon={ChevronsDownUp} label={words.closeAll} onClick={() => toggleAll(false)} />
          </div>
        )}
      </div>
      {refused && !refused.at("filter") && (
        <Problem
          of={refused}
          onRetry={() => {
            setRunning(false);
            setTimeout(() => setRunning(true));
          }}
        />
      )}
      {tree.dropped > 0 && <Notice tone="warn">{words.dropped(tree.dropped, num(tree.dropped))}</Notice>}
      {tree.isPartial && <Notice tone="warn">{words.moreRetained(num(TOPICS_MAX))}</Notice>}
      {tree.passedOver > 0 && <Notice tone="warn">{words.passedOver(num(tree.passedOver), num(tree.topics))}</Notice>}
      {pinned.value.length > 0 && <PinnedTopics tree={tree} chosen={chosen} onChoose={choose} />}
      {/* The panel keeps its place when the first message arrives, or its open dialog would close. */}
      <div class={tree.topics === 0 ? "stack" : chosen ? "topics-split is-split" : "topics-split"}>
        {tree.topics === 0 ? (
          <Card>{state === "connecting" ? <Loading /> : <NothingYet state={state} filter={filter} />}</Card>
        ) : (
          <Card flush>
            <TopicRows
              tree={tree}
              search={search.trim()}
              chosen={chosen}
              onChoose={choose}
              empty={
                <Empty icon={SearchX} title={words.searchNothing}>
                  <p>{words.searchNothingText}</p>
                </Empty>
              }
            />
          </Card>
        )}
        {chosen && (
          <div ref={panel} class={tree.topics === 0 ? undefined : "topics-panel"}>
            <TopicPanel key={chosen} tree={tree} topic={chosen} onClose={() => choose("")} />
          </div>
        )}
      </div>
      {publishing && <PublishDialog onClose={() => setPublishing(false)} />}
    </Page>
  );
}

/** What is listened to. Another filter is another tree. */
function FilterForm({ filter, error }: { filter: string; error: string | undefined }) {
  const words = t().topics;
  const [text, setText] = useState(filter);
  const listen = (to: string) => setQuery({ filter: to === EVERYTHING ? "" : to, topic: "" });
  return (
    <form
      class="topics-filter"
      onSubmit={(event) => {
        event.preventDefault();
        if (text.trim() !== "") {
          listen(text.trim());
        }
      }}
    >
      <div class="topics-filter-line">
        <label for="topics-filter">{words.listenTo}</label>
        <input
          id="topics-filter"
          class="input input-mono"
          value={text}
          title={words.listenHint}
          dir="auto"
          autocomplete="off"
          spellcheck={false}
          aria-invalid={error ? "true" : undefined}
          aria-describedby={error ? "topics-filter-error" : undefined}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <Button type="submit" icon={Ear} label={words.listen} kind={text.trim() === filter ? "plain" : "primary"} disabled={text.trim() === filter} />
      </div>
      <div class="row topics-filter-given">
        {(
          [
            [EVERYTHING, words.everything],
            ["$SYS/#", words.system],
          ] as const
        ).map(([given, name]) => (
          <Button
            small
            pressed={filter === given}
            onClick={() => {
              setText(given);
              listen(given);
            }}
          >
            <span class="mono">{given}</span> {name}
          </Button>
        ))}
      </div>
      {error && (
        <span id="topics-filter-error" class="field-error">
          {error}
        </span>
      )}
    </form>
  );
}

/** @param filter what is listened to: the line to copy is one that it takes in */
function NothingYet({ state, filter }: { state: Listening["state"]; filter: string }) {
  const words = t().topics;
  const at = useMosquitto();
  if (state === "paused" || state === "refused") {
    return (
      <Empty icon={Pause} title={words.pausedTitle}>
        {state === "paused" && <p>{words.pausedText}</p>}
      </Empty>
    );
  }
  const topic = filter.startsWith("$") ? null : example(filter);
  return (
    <Empty icon={Radio} title={words.emptyTitle}>
      <p>{at === null || topic === null ? words.emptyNoListener : words.emptyText}</p>
      {typeof at === "string" && topic !== null && (
        <Command line={`mosquitto_pub${at} -t "${topic}" -m 21.5`} />
      )}
    </Empty>
  );
}

/** A topic that a filter takes in; null: it is too long or too strange to be typed. */
function example(filter: string): string | null {
  const topic =
    filter === EVERYTHING ? "plant/boiler" : filter.replace(/(^|\/)#$/, "$1boiler").replace(/(^|\/)\+(?=\/|$)/g, "$11");
  return /^[\w/ .:@-]{1,100}$/.test(topic) ? topic : null;
}
