import type { JSX } from "preact";
import { signal } from "@preact/signals";
import { may } from "../api/session";
import { useAction } from "../api/use";
import { go, route } from "../route";
import { t } from "../text";
import { A, Button, confirm, Notice, Problem } from "../ui";

const STARTED_KEY = "relais.sample";

/** The sample home that runs in this tab, with the pages that show it. */
export const sample = signal<{ clients: string; topics: string } | null>(null);

/** Whether this browser has started the sample home and not removed it. Its tiles and rules survive a reload. */
const wasStarted = signal(localStorage.getItem(STARTED_KEY) !== null);

addEventListener("storage", () => {
  wasStarted.value = localStorage.getItem(STARTED_KEY) !== null;
});

export function setSampleStarted(isStarted: boolean): void {
  wasStarted.value = isStarted;
  if (isStarted) {
    localStorage.setItem(STARTED_KEY, "started");
  } else {
    localStorage.removeItem(STARTED_KEY);
  }
}

async function remove(): Promise<void> {
  // These pages would go on showing the sample home, or a board that was deleted with it.
  if (/^\/(topics|boards\/|.*\b(3A)?sample-)/.test(route.value.path)) {
    go("/devices");
  }
  const { removeSample } = await import("../pages/start/sample");
  await removeSample();
}

/** A viewer only stops the devices, so there is nothing to confirm. */
async function confirmRemoval(): Promise<void> {
  if (may("operator")) {
    await confirm({ title: t().start.sampleRemove, text: t().home.sampleRemoveText, verb: t().common.remove, act: remove });
  } else {
    await remove();
  }
}

/** Says on every page that some of the data is simulated, and offers to remove it. */
export function SampleNotice(): JSX.Element | null {
  const words = t().home;
  const home = sample.value;
  const restarting = useAction(async () => {
    const { restartSample } = await import("../pages/start/sample");
    await restartSample();
  });
  if (!home && !wasStarted.value) {
    return null;
  }
  return (
    <>
      <Notice>
        <div class="row">
          <span>{home ? t().start.sampleRuns : words.sampleNotRunning}</span>
          {home ? (
            <>
              <A href="/devices">{t().frame.pages.devices}</A>
              <A href={home.clients}>{t().start.sampleClients}</A>
              {may("operator") && <A href={home.topics}>{t().start.sampleTopics}</A>}
            </>
          ) : (
            <Button small busy={restarting.busy} onClick={() => void restarting.run()}>
              {words.sampleRestart}
            </Button>
          )}
          <Button small onClick={() => void confirmRemoval()}>
            {t().start.sampleRemove}
          </Button>
        </div>
      </Notice>
      {restarting.failure && <Problem of={restarting.failure} />}
    </>
  );
}
