import type { JSX } from "preact";
import { Bell, BellOff, ChartLine, Check, KeyRound } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { Alarm } from "../../api/types";
import { useAction } from "../../api/use";
import { t } from "../../text";
import { dateTime, duration } from "../../text/format";
import { Badge, Button, confirm, cut, Menu, MenuItem, Problem } from "../../ui";
import { addressOf } from "../telemetry/view";
import { reading } from "./readings";

const MUTE_SECONDS = [3_600, 8 * 3_600, 86_400, 7 * 86_400];

/** What an alarm is called; one that this page does not know yet by its name in the API. */
export function called(of: Alarm): string {
  const names: Record<string, string> = t().system.alarmNames;
  return names[of.name] ?? of.name;
}

/** An alarm on a value in the words of who made it. */
export function headline(of: Alarm): string {
  const words = t().notifications;
  const { watch } = of;
  if (!watch) {
    return of.name === "node-gone" && of.subject ? t().nodes.unreachable(cut(of.subject)) : called(of);
  }
  const seconds = watch.seconds + Math.max(0, Date.now() - Date.parse(of.raisedAt)) / 1_000;
  const { silence, offline } = t().telemetry.conditions;
  const states: Record<string, string> = { "value-missing": silence, "device-offline": offline };
  const finding = states[of.name] ?? (watch.binary ? "" : null);
  return finding === null
    ? words.withValue(cut(watch.title, 200), reading(of.value, watch.unit), duration(seconds))
    : words.sentence(cut(watch.title, 200), finding, duration(seconds));
}

/** Whether the alarm has a subject that its headline does not name. */
export function hasSeparateSubject(of: Alarm): boolean {
  return !!of.subject && !of.watch && of.name !== "node-gone";
}

function confirmKeyCopy(): Promise<boolean> {
  const words = t().system;
  return confirm({
    title: words.keyCopyTitle,
    text: words.keyCopyText,
    verb: words.keyCopyConfirm,
    act: () => call("PUT /store/secrets/key-copy"),
  });
}

export function AlarmActions({ of, onChange }: { of: Alarm; onChange: () => void }): JSX.Element {
  const words = t().notifications;
  const path = { id: of.id };
  const change = useAction(async (seconds?: number) => {
    await (seconds === undefined
      ? call("PUT /alarms/{id}/acknowledge", { path })
      : call("PUT /alarms/{id}/mute", { path, body: { seconds } }));
    onChange();
  });
  return (
    <div class="row">
      {of.acknowledgedBy && <Badge>{words.acknowledgedBy(cut(of.acknowledgedBy, 20))}</Badge>}
      {of.mutedUntil && <Badge>{words.mutedUntil(dateTime(of.mutedUntil))}</Badge>}
      {of.watch && (
        <Button small icon={ChartLine} href={addressOf({ charts: [of.watch.series] })}>
          {t().boards.kinds.chart}
        </Button>
      )}
      {may("administrator") && of.name === "secret-key-not-copied" && !of.clearedAt && (
        <Button small icon={KeyRound} onClick={() => void confirmKeyCopy().then(onChange)}>
          {t().system.keyCopyConfirm}
        </Button>
      )}
      {may("operator") && !of.acknowledgedBy && !of.clearedAt && (
        <Button small icon={Check} onClick={() => void change.run()}>
          {words.acknowledge}
        </Button>
      )}
      {may("operator") && of.mutedUntil && (
        <Button small icon={Bell} onClick={() => void change.run(0)}>
          {words.unmute}
        </Button>
      )}
      {may("operator") && !of.mutedUntil && (
        <Menu icon={BellOff} label={words.mute} text={words.mute}>
          {(close) =>
            MUTE_SECONDS.map((seconds) => (
              <MenuItem
                onClick={() => {
                  close();
                  void change.run(seconds);
                }}
              >
                {duration(seconds)}
              </MenuItem>
            ))
          }
        </Menu>
      )}
      {change.failure && <Problem of={change.failure} />}
    </div>
  );
}
