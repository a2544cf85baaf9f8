import { Globe, GraduationCap, House, Plug, X } from "lucide";
import { useListeners } from "../../api/listeners";
import { sample } from "../../frame/SampleNotice";
import { t } from "../../text";
import { Button, Card, Problem } from "../../ui";
import { accessTo, Obstacle } from "./access";
import { runSample, sampleTrouble } from "./sample";
import "./start.css";

/** Three ways to begin. On the page for devices, the WebSocket client takes the place of the link to that page. */
export function FirstSteps({ withoutDevice, onDismiss }: { withoutDevice?: boolean; onDismiss?(): void }) {
  const words = t().start;
  const pages = t().frame.pages;
  const asked = useListeners();
  const listeners = asked.data?.items ?? [];
  const start = () => void runSample(accessTo(listeners));
  return (
    <Card
      title={withoutDevice ? words.noDevice : words.title}
      actions={onDismiss && <Button kind="plain" small icon={X} label={words.dismissFirstSteps} onClick={onDismiss} />}
    >
      <div class="stack">
        <div class="first-steps">
          <div class="first-step">
            <p>{words.learnText}</p>
            <Button kind="primary" icon={GraduationCap} href="/learn">
              {pages.learn}
            </Button>
          </div>
          <div class="first-step">
            <p>{words.sampleText}</p>
            <Button icon={House} disabled={!asked.data || sample.value !== null} onClick={start}>
              {words.sampleStart}
            </Button>
          </div>
          <div class="first-step">
            <p>{withoutDevice ? words.tryText : words.connectText}</p>
            {withoutDevice ? (
              <Button icon={Globe} href="/websocket">
                {words.tryHere}
              </Button>
            ) : (
              <Button icon={Plug} href="/connect">
                {pages.connect}
              </Button>
            )}
          </div>
        </div>
        {asked.failure && <Problem of={asked.failure} onRetry={asked.refresh} />}
        {sampleTrouble.value && (
          <Obstacle of={sampleTrouble.value} name="sample" listeners={listeners} onRetry={start} />
        )}
      </div>
    </Card>
  );
}
