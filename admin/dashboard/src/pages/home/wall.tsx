import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { call } from "../../api/call";
import type { BoardValues } from "../../api/types";
import { useAsked } from "../../api/use";
import { isStale, StaleNotice } from "../../frame/StaleNotice";
import { WarningNotice } from "../../frame/WarningNotice";
import { t } from "../../text";
import { cut, Notice, Page, Unanswered } from "../../ui";
import { withCurves } from "./cards";
import { CURVES_MILLIS, Tiles, VALUES_MILLIS } from "./tiles";
import { localZone } from "../telemetry/view";

/** A node that is restored or still catching up can know the link again, and nobody is there to reload the page. */
const REVOKED_MILLIS = 60_000;

function readWall(curves: boolean, signal: AbortSignal): Promise<BoardValues> {
  return call("GET /wall", { query: { curves, timeZone: localZone() }, token: location.hash.slice(1), signal });
}

/** A board by its read-only link. */
export default function Wall(): JSX.Element {
  const [isRevoked, setRevoked] = useState(false);
  const values = useAsked((signal) => readWall(false, signal), [], isRevoked ? REVOKED_MILLIS : VALUES_MILLIS);
  const curves = useAsked((signal) => readWall(true, signal), [], isRevoked ? REVOKED_MILLIS : CURVES_MILLIS);
  useEffect(() => setRevoked(values.failure?.status === 401), [values.failure]);
  useEffect(() => {
    // On a home screen, the manifest would open the sign-in page in place of this link.
    document.querySelector("link[rel=manifest]")?.remove();
    // A new link differs only in its fragment, so the browser does not load the page again by itself.
    const reload = (): void => location.reload();
    addEventListener("hashchange", reload);
    return (): void => removeEventListener("hashchange", reload);
  }, []);
  return (
    <main class={isStale() ? "main is-stale" : "main"}>
      <StaleNotice />
      <WarningNotice />
      <Page title={cut(values.data?.board.name ?? t().boards.board)}>
        {values.data ? (
          <Tiles of={withCurves(values.data, curves.data)} isCurrent={!values.stale} />
        ) : values.failure?.status === 401 ? (
          <Notice tone="bad">{t().boards.linkEnded}</Notice>
        ) : (
          <Unanswered of={values} known={false} />
        )}
      </Page>
    </main>
  );
}
