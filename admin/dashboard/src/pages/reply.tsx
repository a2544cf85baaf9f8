import type { JSX } from "preact";
import type { Message } from "../api/types";
import { t } from "../text";
import { Name, Payload } from "../ui";

/** Shows a device's reply to a command. */
export function Reply({ of }: { of: Message }): JSX.Element {
  return (
    <div class="stack" role="status">
      <p>
        {t().topics.replyOn} <Name of={of.topic} mono />
      </p>
      <Payload payload={of.payload} encoding={of.encoding === "base64" ? "base64" : "text"} />
    </div>
  );
}
