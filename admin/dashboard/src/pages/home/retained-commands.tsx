import type { JSX } from "preact";
import { call } from "../../api/call";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { Button, Name, Notice, Problem } from "../../ui";
import { Preview } from "../message";
import { removeRetained } from "../remove-retained";

const POLL_MILLIS = 5_000;

/** Warns of the retained messages that a device carries out again at every reconnect. */
export function RetainedCommands({ device }: { device: string }): JSX.Element {
  const asked = useAsked(
    (signal) => call("GET /discovery/devices/{device}/retained-commands", { path: { device }, signal }),
    [device],
    POLL_MILLIS,
  );
  return (
    <>
      {asked.failure && !asked.data && <Problem of={asked.failure} />}
      {asked.data?.items.map((command) => (
        <Notice key={command.topic} tone="warn">
          <p>{t().home.retainedCommand}</p>
          <p>
            <Name of={command.topic} mono /> <Preview {...command} />
          </p>
          <Button small onClick={() => void removeRetained(command).then(() => asked.refresh())}>
            {t().messages.removeRetained}
          </Button>
        </Notice>
      ))}
    </>
  );
}
