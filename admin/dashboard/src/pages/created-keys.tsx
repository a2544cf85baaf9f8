import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call } from "../api/call";
import { useAsked } from "../api/use";
import { t } from "../text";
import { CheckField, cut, Notice, Problem } from "../ui";

/** Names the API keys that go back to a key or an account, and offers to revoke them with it. */
export function CreatedKeys({ by, onChange }: { by: string; onChange: (revokes: boolean) => void }): JSX.Element | null {
  const words = t().access.keys;
  const keys = useAsked((signal) => call("GET /keys", { query: { createdBy: by }, signal }), [by]);
  const [revokes, setRevokes] = useState(false);
  if (keys.failure) {
    return <Problem of={keys.failure} />;
  }
  if (!keys.data?.items.length) {
    return null;
  }
  const names = keys.data.items.map((key) => cut(key.name ?? "", 40)).join(", ");
  return (
    <>
      <Notice tone="warn">{words.created(keys.data.next ? `${names}, …` : names)}</Notice>
      <CheckField
        label={words.revoke}
        checked={revokes}
        onChange={(on) => {
          setRevokes(on);
          onChange(on);
        }}
      />
    </>
  );
}
