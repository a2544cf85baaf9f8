import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { call, Failure } from "../../api/call";
import type { BoardValues } from "../../api/types";
import { t } from "../../text";
import { cut, Loading, Notice, Page } from "../../ui";
import { REFRESH_MILLIS, Tiles } from "./tiles";

/** A board by its read-only link. It keeps asking, because nobody is there to reload it. */
export default function Wall(): JSX.Element {
  const [values, setValues] = useState<BoardValues | null>(null);
  const [problem, setProblem] = useState<"ended" | "away" | null>(null);
  const ask = async (): Promise<void> => {
    try {
      setValues(await call("GET /wall", { token: location.hash.slice(1), signal: AbortSignal.timeout(4 * REFRESH_MILLIS) }));
      setProblem(null);
    } catch (error) {
      const hasEnded = error instanceof Failure && error.status === 401;
      setProblem(hasEnded ? "ended" : "away");
      setValues((before) => (hasEnded ? null : before));
    }
  };
  useEffect(() => {
    // On a home screen, the manifest would open the sign-in in place of this link.
    document.querySelector("link[rel=manifest]")?.remove();
    void ask();
    const timer = setInterval(() => void ask(), REFRESH_MILLIS);
    return (): void => clearInterval(timer);
  }, []);
  return (
    <main class="main">
      <Page title={cut(values?.board.name ?? t().boards.board)}>
        {problem && <Notice tone="bad">{problem === "ended" ? t().boards.linkEnded : t().frame.liveAbout.stale}</Notice>}
        {values ? <Tiles of={values} isCurrent={!problem} /> : !problem && <Loading />}
      </Page>
    </main>
  );
}
