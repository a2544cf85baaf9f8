import type { JSX } from "preact";
import { House } from "lucide";
import { useListeners } from "../../api/listeners";
import { sample } from "../../frame/SampleNotice";
import { t } from "../../text";
import { Button, Problem } from "../../ui";
import { accessTo, Obstacle } from "./access";
import { runSample, sampleTrouble } from "./sample";
import "./sample-button.css";

/** Starts the sample home, and says what to do if its devices cannot connect. */
export function SampleHomeButton(): JSX.Element {
  const asked = useListeners();
  const listeners = asked.data?.items ?? [];
  const start = (): void => void runSample(accessTo(listeners));
  return (
    <>
      <Button icon={House} disabled={!asked.data || sample.value !== null} onClick={start}>
        {t().start.sampleStart}
      </Button>
      {(asked.failure || sampleTrouble.value) && (
        <div class="sample-trouble stack">
          {asked.failure && <Problem of={asked.failure} onRetry={() => asked.refresh()} />}
          {sampleTrouble.value && (
            <Obstacle of={sampleTrouble.value} name="sample" listeners={listeners} onRetry={start} />
          )}
        </div>
      )}
    </>
  );
}
