import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { LayoutGrid } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { BoardTile, StoredField } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { t } from "../../text";
import { duration } from "../../text/format";
import { Button, CheckField, cut, Dialog, FormActions, Problem, SelectField, TextField, toast } from "../../ui";
import { DeclaredWarning } from "../declared";
import { numberOf, numberText } from "../telemetry/draft";
import { LENGTHS, localZone, type Range } from "../telemetry/view";
import { fitted, sizeOf } from "./layout";
import { submitting } from "./submitting";
import { TilePicker } from "./tile-picker";
import { marksOf } from "../telemetry/marks";
import { editOrCreateBoard } from "./board-edit";

const SIZES = ["compact", "small", "medium", "wide", "large"] as const;
const STALE_SECONDS = [60, 900, 7_200, 2 * 86_400, 40 * 86_400];

/** A chart of the history as a tile. */
export function charting(aggregate: string, range: Range): Pick<BoardTile, "kind" | "title" | "aggregate" | "rangeSeconds"> {
  const rangeSeconds = Math.max(60, Math.round(range.length / 1_000));
  return { kind: "chart", title: "", aggregate: aggregate === "none" ? null : aggregate, rangeSeconds };
}

type DialogProps = {
  of: BoardTile;
  title: string;
  /** What the tile of a device shows while it has no title of its own. */
  defaultTitle: string;
  children?: ComponentChildren;
  onSave: (tile: BoardTile) => Promise<void>;
  onClose: () => void;
};

export function TileDialog({ of, title, defaultTitle, children, onSave, onClose }: DialogProps): JSX.Element {
  const words = t().boards;
  const [tile, setTile] = useState(of);
  const [lines, setLines] = useState((of.thresholds ?? []).map((one) => numberText(one)).join("; "));
  const set = (part: Partial<BoardTile>): void => setTile({ ...tile, ...part });
  const thresholds = lines.split(/;|,?\s/).map((one) => numberOf(one)).filter((one) => one !== null);
  const isWrong = thresholds.some(Number.isNaN);
  const saving = useAction(async () => {
    await onSave({ ...tile, thresholds, timeZone: tile.aggregate === "increase" ? (tile.timeZone ?? localZone()) : null });
    onClose();
  });
  const seconds = tile.rangeSeconds ?? 86_400;
  return (
    <Dialog title={title} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => saving.run())}>
        {children}
        <TextField
          label={words.title}
          value={tile.title}
          placeholder={tile.device ? cut(defaultTitle) : undefined}
          onInput={(text) => set({ title: text })}
          required={!tile.device}
        />
        <div class="grid-2">
          <SelectField
            label={words.showAs}
            value={tile.kind}
            options={[["value", words.kinds.value], ["chart", words.kinds.chart]]}
            onChange={(kind) => {
              const size = tile.size ?? of.size;
              set({ kind, size: kind === "chart" && size === "compact" ? null : size });
            }}
          />
          <TextField label={words.unit} value={tile.unit ?? ""} hint={of.device && words.unitOfDevice} onInput={(unit) => set({ unit: unit || null })} />
          <SelectField
            label={words.size}
            value={sizeOf(tile)}
            options={SIZES.filter((size) => size !== "compact" || (!!tile.device && tile.kind === "value")).map((one) => [one, words.sizes[one]] as const)}
            onChange={(size) => set({ size })}
          />
          <TextField label={t().home.room} value={tile.room ?? ""} onInput={(room) => set({ room: room || null })} />
          <SelectField
            label={words.staleAfter}
            value={String(tile.staleSeconds ?? "")}
            options={[["", t().telemetry.automatic], ...[...new Set(STALE_SECONDS.concat(tile.staleSeconds ?? []))].map((one) => [String(one), duration(one)] as const)]}
            onChange={(one) => set({ staleSeconds: Number(one) || null })}
          />
        </div>
        {tile.kind === "chart" && (
          <>
            <SelectField
              label={t().telemetry.range}
              value={String(seconds)}
              options={[...new Set([...LENGTHS.map((one) => one / 1_000), seconds])].map((one) => [String(one), duration(one)] as const)}
              onChange={(one) => set({ rangeSeconds: Number(one) })}
            />
            <TextField
              label={words.thresholds}
              hint={words.thresholdsHint}
              value={lines}
              error={isWrong ? t().telemetry.notNumber : undefined}
              onInput={setLines}
            />
            <CheckField label={words.band} checked={!!tile.band} onChange={(band) => set({ band })} />
          </>
        )}
        {saving.failure && <Problem of={saving.failure} />}
        <FormActions onCancel={onClose} verb={t().common.save} busy={saving.busy} disabled={isWrong} />
      </form>
    </Dialog>
  );
}

/** `stored` finds the field, if that takes more than `of` says. */
type AddProps = { of: BoardTile; stored?: () => Promise<StoredField> };

export function AddToBoard(props: AddProps): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  return !may("operator") ? null : (
    <>
      <Button kind="plain" icon={LayoutGrid} label={t().boards.addToBoard} onClick={() => setOpen(true)} />
      {isOpen && <Adding {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function Adding({ of, stored, onClose }: AddProps & { onClose: () => void }): JSX.Element | null {
  const words = t().boards;
  const [chosen, setChosen] = useState<string | null>(null);
  const asked = useAsked(
    (signal) => Promise.all([call("GET /boards", { signal }), marksOf({ ...of, tags: of.tags ?? [] }, signal)]),
    [],
  );
  if (!asked.data) {
    return asked.failure && <Problem of={asked.failure} />;
  }
  const [{ items }, marks] = asked.data;
  const typed = chosen ?? (items.find((one) => one.start) ?? items[0])?.name ?? words.firstBoard;
  const save = async (tile: BoardTile): Promise<void> => {
    const name = typed.trim();
    const field = await stored?.();
    await editOrCreateBoard(name, (before) => ({ tiles: [...before, { ...tile, ...field }] }));
    toast(words.added(cut(name)));
  };
  const title = of.device ? "" : of.title || `${of.measurement} · ${of.field}`;
  const tile = fitted({ ...marks, band: true, ...of, title }, items.find((board) => board.name === typed)?.tiles ?? []);
  return (
    <TileDialog of={tile} title={words.addToBoard} defaultTitle={of.title} onSave={save} onClose={onClose}>
      <TextField label={words.board} hint={words.boardHint} list={items.map((one) => one.name ?? "")} value={typed} onInput={setChosen} required />
      <DeclaredWarning kind="boards" name={typed.trim()} />
    </TileDialog>
  );
}

type NewTileProps = { board: readonly BoardTile[]; onSave: (tile: BoardTile) => Promise<void>; onClose: () => void };

/** Lets the editor choose a value, and then set up its tile. */
export function NewTile({ board, onSave, onClose }: NewTileProps): JSX.Element {
  const [picked, setPicked] = useState<{ tile: BoardTile; defaultTitle: string } | null>(null);
  const picking = useAction(async (tile: BoardTile) => {
    const marks = tile.measurement ? await marksOf({ ...tile, tags: tile.tags ?? [] }, new AbortController().signal) : {};
    setPicked({ tile: fitted({ ...marks, band: true, ...tile, title: tile.device ? "" : tile.title }, board), defaultTitle: tile.title });
  });
  return picked ? (
    <TileDialog of={picked.tile} title={t().boards.addTile} defaultTitle={picked.defaultTitle} onSave={onSave} onClose={onClose} />
  ) : (
    <TilePicker title={t().boards.addTile} failure={picking.failure} onPick={(tile) => void picking.run(tile)} onClose={onClose} />
  );
}
