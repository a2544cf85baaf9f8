import type { IconNode } from "lucide";
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ChevronDown, ChevronUp, Square } from "lucide";
import { call } from "../../api/call";
import type { DeviceControl, DeviceControlSent } from "../../api/types";
import { useAction } from "../../api/use";
import { t } from "../../text";
import { Button, confirm, cut, Facts, Notice, Problem, toast, visible } from "../../ui";
import { ValueInput } from "./value-input";
import "./home.css";

type Action = DeviceControlSent["action"];

const LOOK_MILLIS = 500;
const PATIENCE_MILLIS = 8_000;
const ICONS: Partial<Record<Action, IconNode>> = { open: ChevronUp, stop: Square, close: ChevronDown };

type Props = {
  of: DeviceControl;
  device: string;
  entity: string;
  name: string;
  /** What the device reports. A control never shows a state that it has only asked for. */
  state: { value?: unknown; updatedAt?: string | null; deviceClass: string };
  refresh: () => void;
};

export function Control({ of, device, entity, name, state, refresh }: Props): JSX.Element {
  const words = t().values;
  const [sent, setSent] = useState<{ before: string; isLate: boolean } | null>(null);
  const [dragged, setDragged] = useState<number | null>(null);
  // A switch that repeats its old state has not obeyed.
  const reported = `${String(state.value)} ${typeof state.value === "boolean" ? "" : (state.updatedAt ?? "")}`;
  const waiting = sent?.before === reported ? sent : null;
  useEffect(() => {
    if (sent && !waiting) {
      setSent(null);
    }
  }, [sent, waiting]);
  useEffect(() => {
    if (!waiting || waiting.isLate) {
      return undefined;
    }
    const looks = setInterval(refresh, LOOK_MILLIS);
    const end = setTimeout(() => setSent({ ...waiting, isLate: true }), PATIENCE_MILLIS);
    return (): void => {
      clearInterval(looks);
      clearTimeout(end);
    };
  }, [waiting]);
  const sending = useAction(async (action: Action, level?: number, value?: string) => {
    const act = async (): Promise<void> => {
      const body = { entity, action, level, value, confirm: of.confirmed ? null : of.fingerprint };
      await call("POST /discovery/devices/{device}/commands", { path: { device }, body }).finally(refresh);
      if (state.updatedAt) {
        setSent({ before: reported, isLate: false });
      } else {
        toast(words.commandSent);
      }
    };
    await (of.confirmed ? act() : confirm({ title: words.confirmTitle(cut(name)), text: <Commands of={of} value={level === undefined ? value : `${level}\u00a0%`} />, verb: words.confirmVerb, act }));
  });
  const actions = [...new Set(of.commands.map((one) => one.action))];
  const { value } = state;
  // Keys move a slider in steps, so it stays where it was put until the device answers.
  useEffect(() => {
    if (!sending.busy && (!waiting || waiting.isLate)) {
      setDragged(null);
    }
  }, [sending.busy, waiting]);
  return (
    <>
      {of.input ? (
        <ValueInput of={of.input} name={cut(name)} reported={value} onSend={(text) => void sending.run("level", undefined, text)} />
      ) : actions.includes("level") ? (
        <input
          class="home-slider"
          type="range"
          aria-label={cut(name)}
          min={state.deviceClass === "brightness" ? 1 : 0}
          max={100}
          value={dragged ?? (typeof value === "number" ? value : 0)}
          onInput={(event) => setDragged(event.currentTarget.valueAsNumber)}
          onChange={(event) => void sending.run("level", event.currentTarget.valueAsNumber)}
        />
      ) : typeof value === "boolean" ? (
        <button class="home-switch" type="button" role="switch" aria-label={cut(name)} aria-checked={value} onClick={() => void sending.run(value ? "off" : "on")} />
      ) : (
        <div class="row" role="group" aria-label={cut(name)}>
          {actions.map((action) => (
            <Button key={action} icon={ICONS[action]} label={words.actions[action]} onClick={() => void sending.run(action)}>
              {!ICONS[action] && words.actions[action]}
            </Button>
          ))}
        </div>
      )}
      {waiting && (
        <p class={waiting.isLate ? "home-pending home-flag" : "home-pending small"} role="status">
          {waiting.isLate ? words.noAnswer : words.waiting}
        </p>
      )}
      {sending.failure && <Problem of={sending.failure} />}
    </>
  );
}

/** Nothing is cut here, because the end of a topic or payload can be what matters. */
function Commands({ of, value }: { of: DeviceControl; value: string | undefined }): JSX.Element {
  const words = t().values;
  const shown = (one: DeviceControlSent): JSX.Element => (
    <>
      <strong class="mono">{visible(one.topic)}</strong>
      <p class="mono">{visible(one.payload)}</p>
      {one.retain && <p class="quiet small">{words.retained}</p>}
    </>
  );
  return (
    <div class="stack home-commands">
      <p>{words.confirmText}</p>
      {of.sharedWith.length > 0 && <Notice tone="bad">{words.sharedWith(visible(of.sharedWith.join(", ")))}</Notice>}
      {value !== undefined && <p>{words.confirmValue(visible(value))}</p>}
      <Facts of={of.commands.map((one) => [of.input ? t().custom.set : words.actions[one.action], shown(one)] as const)} />
    </div>
  );
}
