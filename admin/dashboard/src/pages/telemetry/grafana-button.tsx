import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Plug } from "lucide";
import { Failure } from "../../api/call";
import { useAsked } from "../../api/use";
import { query, setQuery } from "../../route";
import { t } from "../../text";
import { Button, Dialog, Unanswered } from "../../ui";

/** Opens the connection settings for Grafana. The search opens them with `?connect=grafana`. */
export function GrafanaButton(): JSX.Element {
  const title = t().telemetry.grafana.connect;
  // The charts rewrite the URL, so the URL cannot hold this state.
  const [isOpen, setOpen] = useState(false);
  const isRequested = query("connect") === "grafana";
  useEffect(() => {
    if (isRequested) {
      setOpen(true);
      setQuery({ connect: "" });
    }
  }, [isRequested]);
  return (
    <>
      <Button icon={Plug} onClick={() => setOpen(true)}>
        {title}
      </Button>
      {isOpen && (
        <Dialog title={title} onClose={() => setOpen(false)}>
          <LazySettings />
        </Dialog>
      )}
    </>
  );
}

function LazySettings(): JSX.Element {
  const loading = useAsked(() => import("./grafana-settings").catch(() => Promise.reject(new Failure(0, null))), []);
  const Settings = loading.data?.GrafanaSettings;
  return Settings ? <Settings /> : <Unanswered of={loading} known={false} />;
}
