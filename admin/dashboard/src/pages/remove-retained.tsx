import { call } from "../api/call";
import type { Retained } from "../api/types";
import { t } from "../text";
import { bytes } from "../text/format";
import { confirm, cut, payloadSize } from "../ui";

/** Removes a retained message, after the user has confirmed it. */
export function removeRetained(message: Retained): Promise<boolean> {
  const words = t().messages;
  return confirm({
    title: words.removeRetainedTitle,
    text: <p>{words.removeRetainedText(cut(message.topic), bytes(payloadSize(message.payload, message.encoding)))}</p>,
    verb: t().common.remove,
    done: words.removedRetained,
    act: () => call("DELETE /retained", { query: { topic: message.topic } }),
  });
}
