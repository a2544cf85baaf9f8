import type { JSX } from "preact";
import { BookOpen, KeyRound } from "lucide";
import { may } from "../../api/session";
import { manualUrl } from "../../manual/links";
import { ROOT } from "../../root";
import { t } from "../../text";
import { Button, CopyButton, Facts, Icon } from "../../ui";

const DATABASE = "relais";

/** What to enter in Grafana's form for an InfluxDB data source. */
export function GrafanaSettings(): JSX.Element {
  const words = t().telemetry.grafana;
  const url = location.origin + ROOT;
  return (
    <div class="stack">
      <p>{words.about}</p>
      <Facts
        of={[
          [words.type, "InfluxDB"],
          [words.language, "InfluxQL"],
          [
            "URL",
            <span class="history-url">
              <code>{url}</code>
              <CopyButton text={url} />
            </span>,
          ],
          [words.database, <code>{DATABASE}</code>],
          [words.user, words.anyUser],
          [words.password, words.apiKey],
        ]}
      />
      <p class="quiet small">{words.urlHint}</p>
      {!may("administrator") && <p>{words.askForKey}</p>}
      <div class="form-actions">
        <a class="button" href={manualUrl("grafana#connect-grafana")} target="_blank" rel="noopener">
          <Icon of={BookOpen} />
          {t().search.manual}
        </a>
        {may("administrator") && (
          <Button kind="primary" icon={KeyRound} href="/keys">
            {t().access.keys.add}
          </Button>
        )}
      </div>
    </div>
  );
}
