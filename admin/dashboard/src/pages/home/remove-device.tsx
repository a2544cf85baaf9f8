import type { JSX } from "preact";
import { type Signal, signal } from "@preact/signals";
import { call, Failure } from "../../api/call";
import { isSame } from "../../api/same";
import { may } from "../../api/session";
import type { DeviceBelongings } from "../../api/types";
import { conflict, nullIfNotFound } from "../../api/versions";
import { t } from "../../text";
import { num } from "../../text/format";
import { CheckField, confirm, cut, Notice, said, toast } from "../../ui";
import { isCustom } from "./custom-draft";
import "./device-dialogs.css";

/** What to remove together with a device. */
export type RemovalChoice = { tiles: boolean; rules: boolean; history: boolean };

/** Resolves to null if the device and all its belongings are gone. */
export function belongingsOf(device: string): Promise<DeviceBelongings | null> {
  return call("GET /discovery/devices/{device}/belongings", { path: { device } }).catch(nullIfNotFound);
}

/** Can be repeated after a failure. The history goes last, when no rule writes to it any more. */
export async function removeWith(device: DeviceBelongings, { tiles, rules, history }: RemovalChoice): Promise<void> {
  await call("DELETE /discovery/devices/{device}", { path: { device: device.id }, query: { tiles, rules } }).catch(
    nullIfNotFound,
  );
  for (const { name } of history ? device.rules.filter((rule) => !rule.declared) : []) {
    await call("DELETE /history/measurements/{name}", { path: { name } });
  }
}

/** Shows what belongs to a device, and asks what to remove. Resolves to whether the device was removed. */
export async function removeDevice({ id }: { id: string }): Promise<boolean> {
  const words = t().home.removal;
  let device: DeviceBelongings | null;
  try {
    device = await belongingsOf(id);
  } catch (error) {
    if (!(error instanceof Failure)) {
      throw error;
    }
    toast(said(error));
    return false;
  }
  if (device === null) {
    return true;
  }
  const choice = signal<RemovalChoice>({ tiles: true, rules: may("administrator"), history: false });
  return confirm({
    title: t().telemetry.removeOne(cut(device.name)),
    text: <RemovalOptions device={device} choice={choice} />,
    verb: t().common.remove,
    async act() {
      const current = await belongingsOf(id);
      if (current && !isSame(current, device)) {
        throw conflict(words.changedMeanwhile);
      }
      await removeWith(device, choice.value);
    },
    done: device.announced ? words.done : undefined,
  });
}

type OptionsProps = { device: DeviceBelongings; choice: Signal<RemovalChoice> };

function RemovalOptions({ device, choice }: OptionsProps): JSX.Element {
  const words = t().home.removal;
  const { tiles, rules, history } = choice.value;
  const choose = (part: Partial<RemovalChoice>): void => {
    choice.value = { ...choice.value, ...part };
  };
  const boards = device.boards.filter((board) => !board.declared);
  const ownRules = device.rules.filter((rule) => !rule.declared);
  const alarms = device.alarms.filter((alarm) => !alarm.declared);
  const declared = [...device.boards, ...device.rules, ...device.alarms].filter((entry) => entry.declared);
  const hasRules = ownRules.length + alarms.length > 0;
  const isAdministrator = may("administrator");
  return (
    <div class="stack">
      <p>{!device.announced ? words.leftoverEffect : isCustom(device.id) ? t().custom.removalEffect : words.effect}</p>
      {(boards.length > 0 || hasRules) && (
        <fieldset class="device-options">
          <legend>{words.alsoRemove}</legend>
          {boards.length > 0 && (
            <CheckField
              label={<Option title={words.tiles} lines={[tileSummary(boards)]} />}
              checked={tiles}
              onChange={(checked) => choose({ tiles: checked })}
            />
          )}
          {hasRules && (
            <CheckField
              label={<Option title={words.rules} lines={ruleSummary({ rules: ownRules, alarms })} />}
              checked={rules}
              disabled={!isAdministrator}
              onChange={(checked) => choose({ rules: checked, history: checked && history })}
            />
          )}
          {ownRules.length > 0 && isAdministrator && (
            <CheckField
              label={<Option title={words.history} lines={[history ? words.historyDeleted : words.historyKept]} />}
              checked={history}
              onChange={(checked) => choose({ history: checked, rules: checked || rules })}
            />
          )}
        </fieldset>
      )}
      {hasRules && !rules && <p class="quiet small">{isAdministrator ? words.rulesKept : words.needsAdministrator}</p>}
      {declared.length > 0 && <Notice tone="warn">{words.declared(namesOf(declared))}</Notice>}
    </div>
  );
}

function Option({ title, lines }: { title: string; lines: readonly string[] }): JSX.Element {
  return (
    <>
      {title}
      {lines.map((line) => (
        <span class="device-option-detail quiet small" key={line}>
          {line}
        </span>
      ))}
    </>
  );
}

function namesOf(entries: readonly { name: string }[]): string {
  return cut(entries.map((entry) => entry.name).join(", "), 300);
}

/** Like "3 tiles on Home, Wall". */
export function tileSummary(boards: DeviceBelongings["boards"]): string {
  const count = boards.reduce((sum, board) => sum + board.tiles, 0);
  return t().home.removal.tilesOn(count, num(count), namesOf(boards));
}

/** One line for the rules and one for the alarms, if there are any. */
export function ruleSummary({ rules, alarms }: Pick<DeviceBelongings, "rules" | "alarms">): string[] {
  const words = t().home.removal;
  return [
    ...(rules.length > 0 ? [words.ruleNames(rules.length, namesOf(rules))] : []),
    ...(alarms.length > 0 ? [words.alarmNames(alarms.length, namesOf(alarms))] : []),
  ];
}
