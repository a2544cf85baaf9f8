import { may } from "../../api/session";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { Card, Page, Tabs, Unanswered } from "../../ui";
import { Charts } from "./charts";
import { PendingDeletions } from "./deletions";
import { useDeviceIndex } from "./devices";
import { GrafanaButton } from "./grafana-button";
import { Latest } from "./latest";
import { allMeasurements, HowToBegin } from "./shared";
import { Sql } from "./sql";
import { ImportButton } from "./import";

export default function History() {
  const words = t().telemetry;
  const asked = useAsked(allMeasurements, [], 5_000);
  const index = useDeviceIndex();
  const devices = index.data;
  const measurements = asked.data?.filter((one) => one.series > 0);
  return (
    <Page
      title={t().frame.pages.history}
      about={words.historyAbout}
      actions={
        <>
          {may("administrator") && <ImportButton onImported={asked.refresh} />}
          <GrafanaButton />
        </>
      }
    >
      <PendingDeletions />
      {measurements?.length && devices ? (
        <Tabs
          label={t().frame.pages.history}
          of={[
            { key: "charts", title: words.charts, view: () => <Charts measurements={measurements} devices={devices} /> },
            {
              key: "latest",
              title: words.latest,
              view: () => <Latest measurements={measurements} devices={devices} onDeleted={asked.refresh} />,
            },
            ...(may("operator") ? [{ key: "sql", title: "SQL", view: () => <Sql measurements={measurements} /> }] : []),
          ]}
        />
      ) : (
        <Card flush>
          <Unanswered of={measurements?.length ? index : asked} known={measurements?.length === 0} />
          {measurements?.length === 0 && <HowToBegin title={words.noHistory} />}
        </Card>
      )}
    </Page>
  );
}
