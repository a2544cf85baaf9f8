import type { JSX } from "preact";
import { Trash2 } from "lucide";
import { call } from "../api/call";
import { all, useAction } from "../api/use";
import { nullIfNotFound } from "../api/versions";
import { t } from "../text";
import { num } from "../text/format";
import { Button, confirm, cut, Problem } from "../ui";
import { DeclaredWarning } from "./declared";

const NAMES_CHARS_MAX = 600;

type Props = { query: { filter: string; group: string }; onChanged: () => void };

/** Removes the stored users that match a search, also those that the list has not loaded. */
export function RemoveUsers({ query, onChanged }: Props): JSX.Element {
  const words = t().access.users;
  const matching = async (): Promise<string[]> => {
    const { signal } = new AbortController();
    const { items } = await all((page) => call("GET /users", { query: { ...query, ...page } }), Infinity, signal);
    return items.filter((user) => user.source !== "file").map((user) => user.username);
  };
  const removing = useAction(async () => {
    const names = await matching();
    await confirm({
      title: words.removeListed,
      text: <p>{words.removeListedText(num(names.length), cut(names.join(", "), NAMES_CHARS_MAX))}</p>,
      warning: <DeclaredWarning kind="users" name={names} />,
      verb: t().common.remove,
      async act() {
        // A user who has left the group meanwhile is kept.
        const current = new Set(await matching());
        for (const username of names.filter((name) => current.has(name))) {
          await call("DELETE /users/{username}", { path: { username } }).catch(nullIfNotFound);
        }
      },
    });
    onChanged();
  });
  return (
    <>
      <Button kind="danger" icon={Trash2} busy={removing.busy} onClick={() => void removing.run()}>
        {words.removeListed}
      </Button>
      {removing.failure && <Problem of={removing.failure} />}
    </>
  );
}
