import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { ChartLine, LayoutGrid, Pencil } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import { useAction, useAsked } from "../../api/use";
import { t } from "../../text";
import { Button, cut, Dialog, FormActions, Notice, Problem, TextField, toast, Unanswered } from "../../ui";
import { BoardDialog } from "./board-dialog";
import { NamesDialog } from "./names-form";
import { submitting } from "./submitting";

/** What can be done for many devices at once. `filter` is the search that chooses them. */
export function HomeActions({ filter, onChange }: { filter: string; onChange: () => void }): JSX.Element {
  const words = t().home;
  const [open, setOpen] = useState<"names" | "history" | "board" | null>(null);
  const close = (): void => {
    setOpen(null);
    onChange();
  };
  return (
    <>
      <Button icon={Pencil} onClick={() => setOpen("names")}>
        {words.namesAndRooms}
      </Button>
      {may("administrator") && (
        <Button icon={ChartLine} onClick={() => setOpen("history")}>
          {words.keepAll}
        </Button>
      )}
      <Button icon={LayoutGrid} onClick={() => setOpen("board")}>
        {t().boards.makeBoard}
      </Button>
      {open === "names" && <NamesDialog filter={filter} onClose={close} />}
      {open === "history" && <HistoryDialog onClose={close} />}
      {open === "board" && <BoardDialog filter={filter} onClose={close} />}
    </>
  );
}

function HistoryDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const words = t().home;
  const asked = useAsked((signal) => call("GET /discovery/settings", { signal }), []);
  const [typed, setTyped] = useState<string | null>(null);
  const { history = [], proposed = [], problem } = asked.data ?? {};
  const text = typed ?? (history.length > 0 ? history : proposed).join("\n");
  const filters = text.split("\n").flatMap((one) => one.trim() || []);
  const further = filters.includes("#") ? [] : proposed.filter((one) => !filters.includes(one));
  const saving = useAction(async () => {
    await call("PUT /discovery/history", { body: { filters } });
    toast((await call("GET /discovery/settings")).problem ?? (filters.length > 0 ? words.allKept : words.noneKept));
    onClose();
  });
  return (
    <Dialog title={words.keepAll} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => saving.run())}>
        <p>{words.keepAllText}</p>
        <Unanswered of={asked} known={!!asked.data} />
        {problem && <Notice tone="warn">{cut(problem, 400)}</Notice>}
        <TextField label={words.filters} hint={further.length > 0 && words.furtherFilters(cut(further.join(", "), 300))} lines={8} mono value={text} onInput={setTyped} />
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions onCancel={onClose} verb={t().common.save} busy={saving.busy} disabled={!asked.data} />
      </form>
    </Dialog>
  );
}
