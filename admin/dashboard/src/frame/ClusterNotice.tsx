import { call } from "../api/call";
import { isRemoved, members, missing, ownNode } from "../api/cluster";
import { useAsked } from "../api/use";
import { route } from "../route";
import { t } from "../text";
import { Button, Notice } from "../ui";

/** Says on every page that there is no majority, or that nodes do not answer. */
export function ClusterNotice() {
  const words = t().nodes;
  useAsked((signal) => call("GET /nodes", { signal }), [], 3_000);
  const nodes = isRemoved.value ? [] : members.value;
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
  const silent = nodes.filter((one) => one.state === "gone").map((one) => one.id);
  // These answer now. The page of the nodes asks each one itself, so nothing is left out there.
  const late = link ? nodes.map((one) => one.id).filter((id) => missing.value.includes(id) && !silent.includes(id)) : [];
  return silent.length + late.length === 0 ? null : (
    <Notice tone="warn" actions={link}>
      {silent.length > 0 && <p>{words.missing(silent.length, silent.join(", "))}</p>}
      {late.length > 0 && <p>{words.late(late.join(", "))}</p>}
    </Notice>
  );
}
