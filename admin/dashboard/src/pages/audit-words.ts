import type { Alarm, AuditEntry } from "../api/types";
import { match } from "../route";
import { t } from "../text";
import { isSame } from "../api/same";

/** What somebody did, and to what. A call without a text, such as one of a newer node, is shown as it is. */
export function describe(entry: AuditEntry): { deed: string; subject: string | null } {
  const action = entry.action.replace(" /api/v1/", " /").replace(/\?.*/, "");
  const words = t().access.audit;
  const values = (entry.after ?? entry.before ?? {}) as Record<string, unknown>;
  const name = ["username", "name", "value", "clientId", "topic", "filter", "measurement", "id"]
    .map((key) => values[key])
    .find((one) => typeof one === "string");
  const keys = action.includes(" /configuration") ? Object.keys(values).join(", ") : "";
  const exactDeed = entry.action.endsWith("?session=true") ? words.removedSession : !!entry.after && !!values["password"] && isSame({ ...values, password: null }, entry.before) && words.resetPassword;
  const alarm = action.includes(" /alarms/") ? (entry.after as Alarm | null) : null;
  for (const [call, usualDeed] of Object.entries(words.deeds)) {
    const deed = exactDeed || (alarm && action.endsWith("/mute") && !alarm.mutedUntil ? words.unmuted : usualDeed);
    const parts = match(call.replace(/\{(\w+)}/g, ":$1"), action);
    if (parts && alarm) {
      return { deed, subject: alarm.watch?.title ?? [alarm.name, alarm.subject].filter(Boolean).join(" ") };
    }
    if (parts) {
      // The name of a key, a ban or a device says more than its ID.
      const { id, device, ...named } = parts;
      if (named.kind && named.name) {
        return { deed, subject: `${named.kind} ${named.name}` };
      }
      return { deed, subject: Object.values(named)[0] ?? (keys || name) ?? id ?? device ?? null };
    }
  }
  return { deed: action, subject: name ?? null };
}
