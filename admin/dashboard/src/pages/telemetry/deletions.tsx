import { Eraser } from "lucide";
import { call, send } from "../../api/call";
import { may } from "../../api/session";
import type { PendingDeletion } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { conflict } from "../../api/versions";
import { t } from "../../text";
import { dateTime, num } from "../../text/format";
import { Button, confirm, cut, Notice, Problem, toast } from "../../ui";
import { bounds, type Choice, queryOf, type Range } from "./view";

const NOTICES_MAX = 3;
const DRIFT_MILLIS_MAX = 3_600_000;
const REFRESH_MILLIS = 10_000;

/** Warns of the data that a shorter retention or a jump of the clock is about to delete. */
export function PendingDeletions({ measurement, revision }: { measurement?: string; revision?: string }) {
  const words = t().telemetry;
  const asked = useAsked((signal) => call("GET /history/pending-deletions", { signal }), [revision], REFRESH_MILLIS);
  // Each node of a cluster lists its own history.
  const all = [...new Map(asked.data?.items.map((pending) => [pending.measurement, pending])).values()];
  const shown = all.filter((pending) => measurement === undefined || pending.measurement === measurement);
  const amount = (pending: PendingDeletion) =>
    words.expiredData(
      cut(pending.measurement),
      num(pending.points),
      num(pending.summaries),
      dateTime(pending.from),
      dateTime(pending.to),
    );
  const deleteNow = (pending: PendingDeletion) =>
    confirm({
      title: words.deleteNow,
      text: `${amount(pending)} ${words.cannotUndo}`,
      verb: words.delete,
      async act() {
        // The end of the expired data moves with the clock, but jumps if the retention changes again.
        const { items } = await call("GET /history/pending-deletions");
        const latestEnd = Date.parse(pending.to) + DRIFT_MILLIS_MAX;
        if (items.some((now) => now.measurement === pending.measurement && Date.parse(now.to) > latestEnd)) {
          throw conflict(t().entries.deletesMore);
        }
        await send("POST /history/expire", { query: { measurement: pending.measurement } }); // its 200 has no body
        asked.refresh();
      },
    });
  return (
    <>
      {shown.slice(0, NOTICES_MAX).map((pending) => (
        <Notice
          key={pending.measurement}
          tone="warn"
          actions={
            pending.deletesAt &&
            may("administrator") && (
              <Button small onClick={() => void deleteNow(pending)}>
                {words.deleteNow}
              </Button>
            )
          }
        >
          {amount(pending)} {pending.deletesAt ? words.deletesAt(dateTime(pending.deletesAt)) : words.clockJumped}
        </Notice>
      ))}
      {shown.length > NOTICES_MAX && <Notice tone="warn">{words.morePending(shown.length - NOTICES_MAX)}</Notice>}
    </>
  );
}

/** Deletes the values that a chart shows, after it has said how many there are. */
export function DeleteRange({ choice, range, onDeleted }: { choice: Choice; range: Range; onDeleted: () => void }) {
  const words = t().telemetry;
  const remove = useAction(async () => {
    const query = { ...queryOf(choice), ...bounds({ length: range.length, end: range.end ?? Date.now() }) };
    const found = await call("DELETE /history/points", { query: { ...query, dryRun: true } });
    if (found.points + found.summaries === 0) {
      toast(words.noPoints);
      return;
    }
    const sentences = [
      words.deleteRangeText(num(found.points), cut(choice.field), dateTime(found.from), dateTime(found.to)),
      choice.tags.length > 0 ? words.ofTags(cut(choice.tags.join(", "), 200)) : words.ofAllSeries,
      found.summaries > 0 ? words.wholeSummaries(num(found.summaries)) : "",
      words.cannotUndo,
    ];
    void confirm({
      title: words.deleteRange,
      text: sentences.join(" "),
      verb: words.delete,
      done: words.deleted,
      async act() {
        await call("DELETE /history/points", { query });
        onDeleted();
      },
    });
  });
  return (
    <>
      <Button kind="plain" icon={Eraser} label={words.deleteRange} onClick={() => void remove.run()} />
      {remove.failure && <Problem of={remove.failure} />}
    </>
  );
}
