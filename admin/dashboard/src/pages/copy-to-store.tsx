import { useState } from "preact/hooks";
import { may } from "../api/session";
import { t } from "../text";
import { Button, confirm, Notice } from "../ui";

const KEYS = { users: "authentication.password-file", rules: "authorization.rules" };

/** Says that a file decides, and offers to copy its contents to the store. */
export function CopyToStore({ text, of, copy }: { text: string; of: keyof typeof KEYS; copy(): Promise<string[]> }) {
  const words = t().access.copyToStore;
  const [refused, setRefused] = useState<string[] | null>(null);
  if (refused) {
    return refused.length > 0 ? (
      <Notice tone="bad">{words.refused(refused.slice(0, 5).join("; "))}</Notice>
    ) : (
      <Notice tone="good" actions={<Button href="/configuration">{t().frame.pages.configuration}</Button>}>
        {words.next(KEYS[of])}
      </Notice>
    );
  }
  const ask = () =>
    confirm({ title: words.verb, text: <p>{words[of]}</p>, verb: words.verb, act: async () => setRefused(await copy()) });
  return <Notice actions={may("administrator") && <Button onClick={ask}>{words.verb}</Button>}>{text}</Notice>;
}
