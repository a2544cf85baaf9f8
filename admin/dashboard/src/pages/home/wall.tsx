import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { call, Failure } from "../../api/call";
import type { BoardValues } from "../../api/types";
import { t } from "../../text";
import { cut, Loading, Notice, Page } from "../../ui";
import { withCurves } from "./cards";
import { CURVES_MILLIS, Tiles, VALUES_MILLIS } from "./tiles";

const VALUES_TIMEOUT_MILLIS = 8_000;
const CURVES_TIMEOUT_MILLIS = 60_000;
const REVOKED_PAUSE_MILLIS = 60_000;

type Polled = { values?: BoardValues | undefined; problem?: "revoked" | "unreachable" };

/** Repeats a request after each response. It never gives up, because nobody is there to reload the page. */
function useWall(curves: boolean, pauseMillis: number, timeoutMillis: number): Polled {
  const [polled, setPolled] = useState<Polled>({});
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isStopped = false;
    const request = async (): Promise<void> => {
      let isRevoked = false;
      try {
        const signal = AbortSignal.timeout(timeoutMillis);
        setPolled({ values: await call("GET /wall", { query: { curves }, token: location.hash.slice(1), signal }) });
      } catch (error) {
        isRevoked = error instanceof Failure && error.status === 401;
        setPolled((before) => (isRevoked ? { problem: "revoked" } : { values: before.values, problem: "unreachable" }));
      }
      if (!isStopped) {
        timer = setTimeout(() => void request(), isRevoked ? REVOKED_PAUSE_MILLIS : pauseMillis);
      }
    };
    void request();
    return (): void => {
      isStopped = true;
      clearTimeout(timer);
    };
  }, []);
  return polled;
}

/** A board by its read-only link. */
export default function Wall(): JSX.Element {
  const { values, problem } = useWall(false, VALUES_MILLIS, VALUES_TIMEOUT_MILLIS);
  const curves = useWall(true, CURVES_MILLIS, CURVES_TIMEOUT_MILLIS);
  useEffect(() => {
    // On a home screen, the manifest would open the sign-in page in place of this link.
    document.querySelector("link[rel=manifest]")?.remove();
    // A new link differs only in its fragment, so the browser does not load the page again by itself.
    const reload = (): void => location.reload();
    addEventListener("hashchange", reload);
    return (): void => removeEventListener("hashchange", reload);
  }, []);
  return (
    <main class="main">
      <Page title={cut(values?.board.name ?? t().boards.board)}>
        {problem && <Notice tone="bad">{problem === "revoked" ? t().boards.linkEnded : t().boards.unreachable}</Notice>}
        {!problem && curves.problem && <Notice tone="warn">{t().boards.oldCurves}</Notice>}
        {values ? <Tiles of={withCurves(values, curves.values)} isCurrent={!problem} /> : !problem && <Loading />}
      </Page>
    </main>
  );
}
