import { Cable } from "lucide";
import { call } from "../api/call";
import { may } from "../api/session";
import { useAsked } from "../api/use";
import { t } from "../text";
import { Button, Notice, Page, Tabs } from "../ui";
import { NamedDevices } from "./home/named-devices";
import { Leftovers } from "./home/leftovers";

export default function Devices() {
  const words = t().devices;
  const { pages } = t().frame;
  const named = useAsked((signal) => call("GET /discovery/devices", { query: { limit: 1 }, signal }), [], 5_000);
  const toClients = (
    <Button small icon={Cable} href="/clients">
      {pages.clients}
    </Button>
  );
  return (
    <Page title={pages.devices} about={words.about}>
      {named.data?.items.length === 0 && <Notice actions={toClients}>{words.seeClients}</Notice>}
      {may("operator") ? (
        <Tabs
          label={pages.devices}
          of={[
            { key: "names", title: t().home.byName, view: () => <NamedDevices /> },
            { key: "tidy", title: t().home.tidy, view: () => <Leftovers /> },
          ]}
        />
      ) : (
        <NamedDevices />
      )}
    </Page>
  );
}
