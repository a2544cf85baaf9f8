import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call } from "../../api/call";
import { useAction, useAsked } from "../../api/use";
import { at, go } from "../../route";
import { t } from "../../text";
import { Dialog, FormActions, Notice, Problem, TextField, toast, Unanswered } from "../../ui";
import { DeclaredWarning } from "../declared";
import { tilesOf } from "./layout";
import { submitting } from "./submitting";

const TILES_MAX = 200;

/** Generates a board from the devices that match `filter`. */
export function BoardDialog({ filter, onClose }: { filter: string; onClose: () => void }): JSX.Element {
  const words = t().boards;
  const [typed, setTyped] = useState(words.firstBoard);
  const query = { filter, visible: true, order: "trouble", limit: TILES_MAX };
  const asked = useAsked((signal) => call("GET /discovery/devices", { query, signal }), []);
  const proposed = tilesOf(asked.data?.items ?? []);
  const saving = useAction(async () => {
    const name = typed.trim();
    const before = (await call("GET /boards")).items.find((one) => one.name === name)?.tiles ?? [];
    const added = proposed.filter(
      (tile) => !before.some((one) => one.device === tile.device && one.entity === tile.entity),
    );
    await call("PUT /boards/{name}", { path: { name }, body: { tiles: [...before, ...added].slice(0, TILES_MAX) } });
    if (before.length + added.length > TILES_MAX || asked.data?.next) {
      toast(words.boardFull);
    }
    go(at("/boards/:name", { name }));
  });
  const lacksHistory = asked.data?.items.some((device) =>
    device.entities.some((one) => !one.minor && one.recordable && !one.history),
  );
  return (
    <Dialog title={words.makeBoard} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => saving.run())}>
        <p>{words.makeBoardText}</p>
        <Unanswered of={asked} known={!!asked.data} />
        {lacksHistory && <Notice tone="warn">{words.lacksHistory}</Notice>}
        <TextField label={words.board} hint={words.boardHint} value={typed} onInput={setTyped} required />
        <DeclaredWarning kind="boards" name={typed.trim()} />
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions onCancel={onClose} verb={t().common.save} busy={saving.busy} disabled={proposed.length === 0} />
      </form>
    </Dialog>
  );
}
