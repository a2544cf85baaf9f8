import { useState } from "preact/hooks";
import { may } from "../api/session";
import type { UnreadMessage } from "../api/types";
import { useAsked } from "../api/use";
import { t } from "../text";
import { Badge, Button, confirm, Name, Payload, Time, Unanswered, visible } from "../ui";
import "./failures.css";

type Ask = (signal: AbortSignal) => Promise<{ items: readonly UnreadMessage[] }>;

/** Shows what a sink, bridge, source or webhook has given up, and skips what holds it up. */
export function FailureActions({ ask, skip }: { ask: Ask | false; skip?: (() => Promise<unknown>) | false }) {
  const words = t().connectors;
  const [open, setOpen] = useState(false);
  if (!may("operator") || !(ask || skip)) {
    return null;
  }
  return (
    <>
      <div class="row">
        {skip && (
          <Button small onClick={() => confirm({ title: words.skip, text: words.skipText, verb: words.skipVerb, act: skip })}>
            {words.skip}
          </Button>
        )}
        {ask && (
          <Button small onClick={() => setOpen(!open)}>
            {open ? words.hideFailures : words.showFailures}
          </Button>
        )}
      </div>
      {ask && open && <LastFailures ask={ask} />}
    </>
  );
}

function LastFailures({ ask }: { ask: Ask }) {
  const asked = useAsked(ask, [], 5_000);
  return (
    <>
      <Unanswered of={asked} known={!!asked.data} />
      {asked.data?.items.length === 0 && <p class="quiet">{t().connectors.noFailures}</p>}
      <FailedMessages of={asked.data?.items ?? []} />
    </>
  );
}

export function FailedMessages({ of }: { of: readonly UnreadMessage[] }) {
  return (
    <>
      {of.map((one) => (
        <div class="stack-s failed-message">
          <div class="row">
            <Name of={one.topic} mono />
            <Badge>{reasonName(one.reason)}</Badge>
            <span class="quiet small row-end">
              <Time of={one.time} />
            </span>
          </div>
          <p class="quiet" lang="en">
            {visible(one.detail)}
          </p>
          <Payload payload={one.payload} encoding={one.encoding} />
        </div>
      ))}
    </>
  );
}

export function reasonName(reason: string): string {
  const names: Record<string, string> = t().telemetry.reasons;
  return names[reason] ?? reason;
}
