import { useEffect, useRef, useState } from "preact/hooks";
import { ArrowRight, Play, RotateCcw, Unplug } from "lucide";
import { useListeners } from "../../api/listeners";
import type { Listener } from "../../api/types";
import { setQuery, go } from "../../route";
import { t } from "../../text";
import { Button, Card, Notice, Page, Tabs, TextField, Unanswered } from "../../ui";
import { accessTo, Obstacle } from "./access";
import { type LessonName, LESSONS, Run, type Step } from "./lessons";
import { Stage } from "./stage";
import "./start.css";

const NAMES = Object.keys(LESSONS) as LessonName[];
const CUTS = new Set(["plug", "lost", "again", "twice", "once"]);
const TYPED_MAX = 200;

export default function Learn() {
  const words = t().learn;
  const asked = useListeners();
  const listeners = asked.data?.items;
  // After "Next lesson", the keyboard continues in that lesson.
  const continued = useRef(false);
  return (
    <Page title={t().frame.pages.learn} about={words.about}>
      <Unanswered of={asked} known={listeners !== undefined} />
      {listeners && (
        <Tabs
          label={words.list}
          of={NAMES.map((name, index) => ({
            key: name,
            title: `${index + 1}. ${words.lessons[name].title}`,
            view: () => <Lesson name={name} listeners={listeners} continued={continued} />,
          }))}
        />
      )}
    </Page>
  );
}

function Lesson({
  name,
  listeners,
  continued,
}: {
  name: LessonName;
  listeners: readonly Listener[];
  continued: { current: boolean };
}) {
  const words = t().learn;
  const lesson = words.lessons[name];
  const texts: Record<string, { action: string; result: string }> = lesson.steps;
  const steps = Object.entries<Step>(LESSONS[name]);
  const [run, setRun] = useState(() => new Run(accessTo(listeners)));
  const buttons = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (continued.current) {
      continued.current = false;
      buttons.current?.querySelector("button")?.focus();
    }
    const remove = () => void run.remove();
    // At "pagehide", it can be too late to send anything.
    addEventListener("beforeunload", remove);
    return () => {
      removeEventListener("beforeunload", remove);
      remove();
    };
  }, [run]);

  const done = Math.min(run.done.value, steps.length);
  const step = steps[done];
  const next = NAMES[NAMES.indexOf(name) + 1];
  const restart = () => {
    const fresh = new Run(accessTo(listeners));
    continued.current = true;
    setRun(fresh);
    return fresh;
  };
  const advance = () => {
    if (step) {
      void run.take(step[1]);
    } else if (next) {
      continued.current = true;
      setQuery({ tab: next });
    } else {
      go("/connect");
    }
  };
  return (
    <>
      <Card>
        {run.trouble.value ? (
          <Obstacle
            of={run.trouble.value}
            name="learn"
            listeners={listeners}
            onRetry={() => void restart().take(steps[0]![1])}
          />
        ) : (
          <div class="stack">
            <p class="lesson-text" aria-live="polite">
              {done === 0 ? lesson.intro : texts[steps[done - 1]![0]]!.result}
            </p>
            <div class="row lesson-buttons" ref={buttons}>
              <Button kind="primary" icon={!step ? ArrowRight : CUTS.has(step[0]) ? Unplug : Play} onClick={advance}>
                {step ? texts[step[0]]!.action : next ? words.next : t().frame.pages.connect}
              </Button>
              {step && (
                <span class="quiet small">
                  {run.turn.value > done ? words.waiting : words.step(done + 1, steps.length)}
                </span>
              )}
              {done > 0 && (
                <Button kind="plain" icon={RotateCcw} onClick={restart}>
                  {words.restart}
                </Button>
              )}
            </div>
            {!step && (
              <Notice tone="good">
                <strong>{lesson.summary}</strong>
              </Notice>
            )}
          </div>
        )}
      </Card>
      <Stage key={run.root} run={run} receivers={name === "wildcards" ? ["phone", "display"] : ["phone"]}>
        {!step && (name === "publish" || name === "wildcards") && <OwnMessage run={run} />}
      </Stage>
      <p class="quiet small">{words.footnote(run.root)}</p>
    </>
  );
}

function OwnMessage({ run }: { run: Run }) {
  const words = t().learn;
  const [topic, setTopic] = useState("kitchen/temperature");
  const [payload, setPayload] = useState("22");
  const wild = /[+#]/.test(topic);
  return (
    <form
      class="stack-s"
      onSubmit={(event) => {
        event.preventDefault();
        void run.take(({ sensor, root }) => sensor.publish({ topic: root + topic, payload }));
      }}
    >
      <TextField
        label={t().common.topic}
        mono
        required
        value={topic}
        error={wild ? words.noWildcards : undefined}
        onInput={(text) => setTopic(text.slice(0, TYPED_MAX))}
      />
      <TextField label={words.own} mono value={payload} onInput={(text) => setPayload(text.slice(0, TYPED_MAX))} />
      <Button type="submit" disabled={wild}>
        {words.publish}
      </Button>
    </form>
  );
}
