import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { PlugZap } from "lucide";
import type { SinkCheck } from "../../api/types";
import { useAction } from "../../api/use";
import { t } from "../../text";
import { millis } from "../../text/format";
import { Button, Notice, Problem, visible } from "../../ui";

type Test = { run(): Promise<boolean>; button: JSX.Element; result: JSX.Element | false };

/**
 * The button Test, and what it has found.
 *
 * @param draft what a form holds. A result is shown only while that stays the same
 * @param isFailing hides a success from before the failure
 * @param address repeats the test if it changes while a result is shown
 */
export function useTest(ask: () => Promise<SinkCheck>, draft?: string, isFailing = false, address?: string): Test {
  const words = t().telemetry;
  const [check, setCheck] = useState<SinkCheck | null>(null);
  const [tested, setTested] = useState(draft);
  const { run, busy, failure } = useAction(async () => {
    setCheck(null);
    setTested(draft);
    setCheck(await ask());
  });
  useEffect(() => setCheck((last) => (isFailing && last?.works ? null : last)), [isFailing]);
  useEffect(() => {
    if (check) {
      void run();
    }
  }, [address]);
  const found = check !== null && (
    <div role="status">
      <Notice tone={check.works ? "good" : "bad"}>
        {check.works ? words.testPassed(millis(check.millis)) : words.testFailed}
        <p lang="en">{visible(check.detail)}</p>
      </Notice>
    </div>
  );
  return {
    run,
    button: (
      <Button small={draft === undefined} icon={PlugZap} busy={busy} onClick={() => run()}>
        {words.test}
      </Button>
    ),
    result: tested === draft && (failure ? <Problem of={failure} /> : found),
  };
}
