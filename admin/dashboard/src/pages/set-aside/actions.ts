import { call, Failure, send } from "../../api/call";
import type { SetAside, SetAsideMessage } from "../../api/types";
import { t } from "../../text";
import { num } from "../../text/format";
import { confirm, cut, toast } from "../../ui";
import { save } from "../save";
import { labelOf, pathOf } from "./lists";

export async function download(list: SetAside): Promise<void> {
  const response = await send("GET /set-aside/{kind}/{name}/download", { path: pathOf(list) });
  const file = await response.blob().catch(() => {
    throw new Failure(0, null); // the response was cut off
  });
  save(file, `set-aside-${list.kind}-${list.name}.jsonl`);
}

/** Retries one message, or all messages. */
export async function retry(list: SetAside, message?: SetAsideMessage): Promise<void> {
  const { messages } = await call("POST /set-aside/{kind}/{name}/retry", {
    path: pathOf(list),
    query: { id: message?.id },
  });
  toast(t().setAside.retried(num(messages)));
}

/** Discards one message, or the messages that `list` counts. Messages that are set aside later stay. */
export function confirmDiscard(list: SetAside, message?: SetAsideMessage): Promise<boolean> {
  const words = t().setAside;
  return confirm({
    title: message ? words.discardOne : words.discardTitle,
    text: message
      ? words.discardOneText(cut(message.topic))
      : words.discardText(cut(labelOf(list)), list.messages, num(list.messages)),
    verb: words.discard,
    act: async () => {
      const { messages } = await call("DELETE /set-aside/{kind}/{name}", {
        path: pathOf(list),
        query: message ? { id: message.id } : { through: list.lastId },
      });
      toast(words.discarded(num(messages)));
    },
  });
}
