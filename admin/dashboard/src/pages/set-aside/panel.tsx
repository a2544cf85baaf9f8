import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Download, RotateCw, Trash2 } from "lucide";
import { may } from "../../api/session";
import type { SetAside } from "../../api/types";
import { useAction } from "../../api/use";
import { t } from "../../text";
import { bytes, num } from "../../text/format";
import { Badge, Button, Card, Name, Notice, Problem, visible } from "../../ui";
import { confirmDiscard, download, retry } from "./actions";
import { labelOf, type SetAsideLists } from "./lists";
import { Messages } from "./messages";
import "./set-aside.css";

type Props = { lists: SetAsideLists; entry: string };

/** The number of a destination's set-aside messages. Hidden if there are none. */
export function SetAsideBadge({ lists, entry }: Props): JSX.Element | null {
  const count = lists.of(entry).reduce((sum, list) => sum + list.messages, 0);
  return count === 0 ? null : <Badge tone="warn">{t().setAside.badge(count, num(count))}</Badge>;
}

/** The set-aside messages of a sink, bridge or webhook, with their actions. Hidden if there are none. */
export function SetAsidePanel({ lists, entry }: Props): JSX.Element {
  return (
    <>
      {lists.of(entry).map((list) => (
        <Panel key={list.name} list={list} onChange={lists.refresh} />
      ))}
    </>
  );
}

/** The set-aside messages of destinations that are no longer configured. Hidden if there are none. */
export function RemovedSetAside({ lists }: { lists: SetAsideLists }): JSX.Element | null {
  return lists.removed.length === 0 ? null : (
    <Card title={t().setAside.ofRemoved}>
      <div class="stack">
        {lists.removed.map((list) => (
          <Panel key={labelOf(list)} list={list} onChange={lists.refresh} />
        ))}
      </div>
    </Card>
  );
}

function Panel({ list, onChange }: { list: SetAside; onChange(): void }): JSX.Element {
  const words = t().setAside;
  const [isOpen, setOpen] = useState(false);
  const saving = useAction(() => download(list));
  const retrying = useAction(() => retry(list).then(onChange));
  const advice = !list.configured ? words.removed : list.kind === "sink" ? words.automatic : words.manual;
  return (
    <div class="stack set-aside" role="group" aria-label={words.of(labelOf(list))} onClickCapture={ignoreRepeatedClick}>
      <Notice tone="warn">
        <div class="stack-s">
          <div class="row">
            {!list.configured && (
              <strong>
                <Name of={labelOf(list)} />
              </strong>
            )}
            <strong>{words.summary(list.messages, num(list.messages), bytes(list.bytes))}</strong>
            {list.retrying && <Badge>{words.retrying}</Badge>}
          </div>
          <p>
            {words.lastReason} <span lang="en">{visible(list.reason)}</span>
          </p>
          <p>{advice}</p>
          {may("operator") && (
            <div class="row">
              <Button small onClick={() => setOpen(!isOpen)}>
                {isOpen ? words.hide : words.show}
              </Button>
              <Button small icon={Download} busy={saving.busy} onClick={() => void saving.run()}>
                {t().common.download}
              </Button>
              {list.configured && (
                <Button small icon={RotateCw} busy={retrying.busy} onClick={() => void retrying.run()}>
                  {words.retryAll}
                </Button>
              )}
              <Button small icon={Trash2} onClick={() => void confirmDiscard(list).then(onChange)}>
                {words.discardAll}
              </Button>
            </div>
          )}
        </div>
      </Notice>
      {saving.failure && <Problem of={saving.failure} />}
      {retrying.failure && <Problem of={retrying.failure} />}
      {isOpen && <Messages list={list} onChange={onChange} />}
    </div>
  );
}

/** A request can finish between the two clicks of a double click. The second click would then hit the next row. */
function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail > 1) {
    event.stopPropagation();
  }
}
