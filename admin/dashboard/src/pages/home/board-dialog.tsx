import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call } from "../../api/call";
import { all, useAction, useAsked } from "../../api/use";
import { at, go } from "../../route";
import { t } from "../../text";
import { num } from "../../text/format";
import { Dialog, FormActions, Notice, Problem, TextField, Unanswered } from "../../ui";
import { DeclaredWarning } from "../declared";
import { TILES_MAX, withDevices } from "./layout";
import { submitting } from "./submitting";
import { editOrCreateBoard } from "./board-edit";

/** Generates a board from the devices that match `filter`. */
export function BoardDialog({ filter, onClose }: { filter: string; onClose: () => void }): JSX.Element {
  const words = t().boards;
  const [typed, setTyped] = useState(words.firstBoard);
  const query = { filter, visible: true };
  const asked = useAsked(
    (signal) =>
      all((page) => call("GET /discovery/devices", { query: { ...query, ...page }, signal }), Infinity, signal),
    [],
  );
  const boards = useAsked((signal) => call("GET /boards", { signal }), []);
  const name = typed.trim();
  const devices = asked.data?.items ?? [];
  const proposed = withDevices(boards.data?.items.find((board) => board.name === name)?.tiles ?? [], devices);
  const saving = useAction(async () => {
    await editOrCreateBoard(name, (before) => ({ tiles: withDevices(before, devices).tiles }));
    go(at("/boards/:name", { name }));
  });
  const inactive = asked.data?.items.filter((device) => device.ghost).length ?? 0;
  const lacksHistory = asked.data?.items.some((device) =>
    device.entities.some((one) => !one.minor && one.recordable && !one.history),
  );
  return (
    <Dialog title={words.makeBoard} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => saving.run())}>
        <p>{words.makeBoardText}</p>
        <Unanswered of={asked} known={!!asked.data} />
        {lacksHistory && <Notice tone="warn">{words.lacksHistory}</Notice>}
        {inactive > 0 && <Notice>{words.inactiveLeftOut(num(inactive))}</Notice>}
        {proposed.omittedDevices > 0 && (
          <Notice tone="warn">{words.boardFull(num(TILES_MAX), num(proposed.omittedDevices))}</Notice>
        )}
        <TextField label={words.board} hint={words.boardHint} value={typed} onInput={setTyped} required />
        <DeclaredWarning kind="boards" name={name} />
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions
          onCancel={onClose}
          verb={t().common.save}
          busy={saving.busy}
          disabled={!asked.data || proposed.tiles.length === 0}
        />
      </form>
    </Dialog>
  );
}
