import { Globe, GraduationCap, Plug, X } from "lucide";
import { t } from "../../text";
import { Button, Card } from "../../ui";
import { SampleHomeButton } from "./sample-button";
import "./start.css";

/** Three ways to begin. On the page for devices, the WebSocket client takes the place of the link to that page. */
export function FirstSteps({ withoutDevice, onDismiss }: { withoutDevice?: boolean; onDismiss?(): void }) {
  const words = t().start;
  const pages = t().frame.pages;
  return (
    <Card
      title={withoutDevice ? words.noDevice : words.title}
      actions={onDismiss && <Button kind="plain" small icon={X} label={words.dismissFirstSteps} onClick={onDismiss} />}
    >
      <div class="first-steps">
        <div class="first-step">
          <p>{words.learnText}</p>
          <Button kind="primary" icon={GraduationCap} href="/learn">
            {pages.learn}
          </Button>
        </div>
        <div class="first-step">
          <p>{words.sampleText}</p>
          <SampleHomeButton />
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
    </Card>
  );
}
