import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { forgetWarnings, warnings } from "../api/warnings";
import { route } from "../route";
import { t } from "../text";
import { Notice } from "../ui";

/** Shows the warnings that the node has sent with this page's responses, such as an incomplete history. */
export function WarningNotice(): JSX.Element | null {
  useEffect(() => forgetWarnings, [route.value.path]);
  const texts = [...new Set(warnings.value.values())];
  return texts.length === 0 ? null : (
    <Notice tone="warn">
      <strong>{t().nodes.warns}</strong>
      {texts.map((text) => (
        <p key={text} lang="en">
          {text.charAt(0).toUpperCase() + text.slice(1)}.
        </p>
      ))}
    </Notice>
  );
}
