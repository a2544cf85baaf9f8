import type { JSX } from "preact";
import { type DeclaredKind, isAnyDeclared } from "../api/declared";
import { type Asked, useAsked } from "../api/use";
import { t } from "../text";
import { Badge, Notice, said } from "../ui";
import "./declared.css";

const REFRESH_MILLIS = 30_000;

/** Access rules and listeners are declared as a whole list, so they need no name. */
type Props = { kind: DeclaredKind; name?: string | readonly string[] };

function useDeclared({ kind, name = "" }: Props): Asked<boolean> {
  const names = [name].flat();
  return useAsked(() => isAnyDeclared(kind, names), [kind, JSON.stringify(names)], REFRESH_MILLIS);
}

/** Marks an entry that `relais ctl apply` manages. */
export function DeclaredBadge(props: Props): JSX.Element | null {
  const words = t().declared;
  const { data: isDeclared, failure } = useDeclared(props);
  if (!isDeclared && !failure) {
    return null;
  }
  return (
    <span class="declared-badge" title={isDeclared ? words.warning : words.checkFailed}>
      {" "}
      <Badge tone={isDeclared ? "accent" : "warn"}>{isDeclared ? words.badge : words.unknownBadge}</Badge>
    </span>
  );
}

/** For a form that edits or deletes entries: warns if `relais ctl apply` manages one of them. */
export function DeclaredWarning(props: Props): JSX.Element | null {
  const words = t().declared;
  const { data: isDeclared, failure } = useDeclared(props);
  if (isDeclared) {
    return <Notice tone="warn">{Array.isArray(props.name) ? words.warningForSeveral : words.warning}</Notice>;
  }
  return failure && <Notice tone="warn">{`${words.checkFailed} ${said(failure)}`}</Notice>;
}
