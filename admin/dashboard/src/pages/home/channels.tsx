import { createPortal, type JSX } from "preact";
import {  useState } from "preact/hooks";
import { Plus, Trash2 } from "lucide";
import { call } from "../../api/call";
import type { Channel } from "../../api/types";
import { type Asked, useAsked } from "../../api/use";
import { t } from "../../text";
import { Button, Card, CheckField, confirm, cut, Name, Notice, Unanswered } from "../../ui";
import { DeclaredBadge, DeclaredWarning } from "../declared";
import { ChannelDialog } from "./channel-form";
import "./home.css";

function useChannels(): Asked<Channel[]> {
  return useAsked(async (signal) => (await call("GET /channels", { signal })).items, [], 10_000);
}

/** Who hears of an alarm. */
export function ChannelChoice({ of, onChange }: { of: string[]; onChange: (names: string[]) => void }): JSX.Element {
  const words = t().notifications;
  const channels = useChannels();
  const [isAdding, setAdding] = useState(false);
  const offered = (channels.data ?? []).filter((one) => one.type !== "heartbeat");
  const names = [...new Set([...offered.map((one) => one.name ?? ""), ...of])];
  const add = (name: string): void => {
    channels.refresh();
    onChange([...of, name]);
  };
  return (
    <div class="field" role="group" aria-label={words.tell}>
      <span class="field-label">{words.tell}</span>
      <div class="row">
        {names.map((name) => (
          <CheckField
            label={cut(name)}
            checked={of.includes(name)}
            onChange={(isOn) => onChange(isOn ? [...of, name] : of.filter((one) => one !== name))}
          />
        ))}
        <Button small icon={Plus} disabled={!channels.data} onClick={() => setAdding(true)}>
          {words.addChannel}
        </Button>
      </div>
      {/* A form cannot contain another. */}
      {isAdding && createPortal(<ChannelDialog isForAlarm taken={channels.data ?? []} onSaved={add} onClose={() => setAdding(false)} />, document.body)}
    </div>
  );
}

export function Channels(): JSX.Element {
  const words = t().notifications;
  const channels = useChannels();
  const [open, setOpen] = useState<{ of?: Channel } | null>(null);
  const remove = async (name: string): Promise<void> => {
    await confirm({
      title: t().telemetry.removeOne(cut(name)),
      text: words.removeChannel,
      warning: <DeclaredWarning kind="channels" name={name} />,
      verb: t().common.remove,
      act: () => call("DELETE /channels/{name}", { path: { name } }),
    });
    channels.refresh();
  };
  return (
    <Card>
      <div class="stack">
        <p class="quiet">{words.channelsAbout}</p>
        <Unanswered of={channels} known={!!channels.data} />
        {channels.data?.map((one) => (
          <div class="home-line" key={one.name}>
            <div>
              <strong>{one.name}</strong> · {words.services[one.type].name} {one.to && <Name of={one.to} mono />}
              <DeclaredBadge kind="channels" name={one.name ?? ""} />
              {one.problem && <Notice tone="bad">{one.problem}</Notice>}
            </div>
            <div class="row">
              <Button small onClick={() => setOpen({ of: one })}>
                {t().common.edit}
              </Button>
              <Button small kind="plain" icon={Trash2} label={t().common.remove} onClick={() => void remove(one.name ?? "")} />
            </div>
          </div>
        ))}
        <div>
          <Button icon={Plus} disabled={!channels.data} onClick={() => setOpen({})}>
            {words.addChannel}
          </Button>
        </div>
      </div>
      {open && <ChannelDialog {...open} taken={channels.data ?? []} onSaved={() => channels.refresh()} onClose={() => setOpen(null)} />}
    </Card>
  );
}
