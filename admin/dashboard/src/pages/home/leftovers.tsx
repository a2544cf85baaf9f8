import type { JSX } from "preact";
import { Trash2 } from "lucide";
import { call } from "../../api/call";
import type { DiscoveredDevice } from "../../api/types";
import { useAsked, usePaged } from "../../api/use";
import { t } from "../../text";
import { Ago, Button, Card, confirm, cut, Name, Notice, Unanswered } from "../../ui";
import { DeviceLink } from "./device-cards";
import { removeMany, Strangers } from "./strangers";
import "./home.css";

/** Asks first. */
export function removeDevice(of: DiscoveredDevice): Promise<boolean> {
  return removing(of.name, () => call("DELETE /discovery/devices/{device}", { path: { device: of.id } }));
}

function removing(name: string, act: () => Promise<unknown>): Promise<boolean> {
  return confirm({ title: t().telemetry.removeOne(cut(name)), text: t().home.removeConfig, verb: t().common.remove, act });
}

/** Strangers, ghosts and invalid discovery messages. */
export function Leftovers(): JSX.Element {
  const words = t().home;
  const ghosts = usePaged((page, signal) => call("GET /discovery/devices", { query: { ...page, ghosts: true }, signal }), [], 5_000);
  const problems = useAsked((signal) => call("GET /discovery/problems", { signal }), [], 5_000);
  const refresh = (): void => {
    ghosts.refresh();
    problems.refresh();
  };
  const button = (name: string, remove: () => Promise<boolean>): JSX.Element => (
    <Button small icon={Trash2} label={t().telemetry.removeOne(cut(name))} onClick={() => void remove().then(refresh)} />
  );
  const removeGhosts = (
    <Button small icon={Trash2} onClick={() => void removeMany({ strangers: "*", ghosts: true }).then(refresh)}>
      {words.removeAll}
    </Button>
  );
  return (
    <>
      {problems.data?.limitReached && <Notice tone="warn">{words.limitReached}</Notice>}
      <Strangers />
      <Card title={words.ghosts} actions={ghosts.items.length > 1 && removeGhosts}>
        <div class="stack">
          <Unanswered of={ghosts} known={ghosts.known} />
          {ghosts.known && <p class="quiet">{ghosts.items.length > 0 ? words.ghostsAbout : words.noGhosts}</p>}
          {ghosts.items.map((one) => (
            <div class="home-line" key={one.id}>
              <div>
                <DeviceLink of={one} /> · {one.lastSeen ? <Ago of={one.lastSeen} /> : t().values.noValueYet}
              </div>
              {button(one.name, () => removeDevice(one))}
            </div>
          ))}
          {ghosts.hasMore && <Button onClick={() => ghosts.more()}>{t().common.more}</Button>}
        </div>
      </Card>
      <Card title={words.invalid}>
        <div class="stack">
          <Unanswered of={problems} known={!!problems.data} />
          {problems.data?.invalid.length === 0 && <p class="quiet">{words.noInvalid}</p>}
          {problems.data?.invalid.map(({ topic, reason }) => (
            <div class="home-line" key={topic}>
              <div>
                <Name of={topic} mono />
                <p class="quiet small" lang="en">
                  {cut(reason, 300)}
                </p>
              </div>
              {button(topic, () => removing(topic, () => call("DELETE /discovery/problems", { query: { topic } })))}
            </div>
          ))}
        </div>
      </Card>
    </>
  );
}
