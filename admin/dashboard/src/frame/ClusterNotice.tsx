import { call } from "../api/call";
import { missing, ownNode } from "../api/cluster";
import { useAsked } from "../api/use";
import { route } from "../route";
import { t } from "../text";
import { Button, Notice } from "../ui";

/** Says on every page that there is no majority, or that nodes do not answer. */
export function ClusterNotice() {
  const words = t().nodes;
  const nodes = useAsked((signal) => call("GET /nodes", { signal }), [], 3_000).data?.items ?? [];
  const link = route.value.path !== "/nodes" && (
    <Button small href="/nodes">
      {words.show}
    </Button>
  );
  const own = nodes.find((one) => one.id === ownNode.value);
  if (own?.state === "no-quorum" && own.log) {
    return (
      <Notice tone="bad" actions={link}>
        <strong>{words.noLog(own.id)}</strong> {words.noLogMeans}
        <p>{words.startLog(own.log)}</p>
      </Notice>
    );
  }
  if (own?.state === "no-quorum") {
    const gone = nodes.filter((one) => one.state === "gone").map((one) => one.id);
    return (
      <Notice tone="bad" actions={link}>
        <strong>{words.noMajority(own.id)}</strong> {words.noMajorityMeans}
        <p>{gone.length > 0 ? words.startThem(gone.join(", ")) : words.electing}</p>
      </Notice>
    );
  }
  return missing.value.length === 0 ? null : (
    <Notice tone="warn" actions={link}>
      {words.missing(missing.value.join(", "))}
    </Notice>
  );
}
