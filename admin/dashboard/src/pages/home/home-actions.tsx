import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { ChartLine, LayoutGrid, Pencil } from "lucide";
import { may } from "../../api/session";
import { t } from "../../text";
import { Button } from "../../ui";
import { BoardDialog } from "./board-dialog";
import { NamesDialog } from "./names-form";
import { RecordAllDialog } from "./record";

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
      {open === "history" && <RecordAllDialog onClose={close} />}
      {open === "board" && <BoardDialog filter={filter} onClose={close} />}
    </>
  );
}
