import type { JSX } from "preact";
import { call } from "../api/call";
import { useAsked } from "../api/use";
import { t } from "../text";
import { num } from "../text/format";
import { cut, Notice, Problem } from "../ui";

/** Names the queues of shared groups that are lost when a client leaves them, or the one with `filter`. */
export function SharedBacklogWarning({ clientId, filter }: { clientId: string; filter?: string }): JSX.Element {
  const asked = useAsked(
    (signal) =>
      call("GET /clients/{clientId}/shared-backlogs", { path: { clientId }, query: { limit: 1_000 }, signal }),
    [clientId],
  );
  const backlogs = asked.data?.items.filter((one) => filter === undefined || one.filter === filter);
  return (
    <>
      {asked.failure && <Problem of={asked.failure} />}
      {backlogs?.map((one) => (
        <Notice tone="warn" key={one.filter}>
          {t().clients.lastMember(cut(one.filter), num(one.messages))}
        </Notice>
      ))}
    </>
  );
}
