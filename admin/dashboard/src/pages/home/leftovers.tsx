import type { JSX } from "preact";
import { Trash2 } from "lucide";
import { call } from "../../api/call";
import { useAsked, usePaged } from "../../api/use";
import { t } from "../../text";
import { Ago, Button, Card, confirm, cut, Name, Notice, Unanswered } from "../../ui";
import { DeviceLink } from "./device-cards";
import { removeDevice, ruleSummary, tileSummary } from "./remove-device";
import { removeMany, Strangers } from "./strangers";
import "./home.css";

function removeInvalid(topic: string): Promise<boolean> {
  return confirm({
    title: t().telemetry.removeOne(cut(topic)),
    text: t().home.removeInvalid,
    verb: t().common.remove,
    act: () => call("DELETE /discovery/problems", { query: { topic } }),
  });
}

/** Strangers, ghosts, the remains of removed devices, and invalid discovery messages. */
export function Leftovers(): JSX.Element {
  const words = t().home;
  const ghosts = usePaged((page, signal) => call("GET /discovery/devices", { query: { ...page, ghosts: true }, signal }), [], 5_000);
  const removed = usePaged((page, signal) => call("GET /discovery/leftovers", { query: page, signal }), [], 5_000);
  const problems = useAsked((signal) => call("GET /discovery/problems", { signal }), [], 5_000);
  const refresh = (): void => {
    ghosts.refresh();
    removed.refresh();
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
      <Card title={words.removedDevices}>
        <div class="stack">
          <Unanswered of={removed} known={removed.known} />
          {removed.known && <p class="quiet">{removed.items.length > 0 ? words.removedDevicesAbout : words.noRemovedDevices}</p>}
          {removed.items.map((device) => (
            <div class="home-line" key={device.id}>
              <div>
                <Name of={device.name} />
                <p class="quiet small">
                  {[...(device.boards.length > 0 ? [tileSummary(device.boards)] : []), ...ruleSummary(device)].join(" · ")}
                </p>
              </div>
              {button(device.name, () => removeDevice(device))}
            </div>
          ))}
          {removed.hasMore && <Button onClick={() => removed.more()}>{t().common.more}</Button>}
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
              {button(topic, () => removeInvalid(topic))}
            </div>
          ))}
        </div>
      </Card>
    </>
  );
}
