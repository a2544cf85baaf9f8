import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { Link, Pencil, Plus, Trash2, Undo2 } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { Board, BoardTile, BoardValuesTile } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { ROOT } from "../../root";
import { go } from "../../route";
import { t } from "../../text";
import { num } from "../../text/format";
import { Button, Card, CheckField, Command, confirm, cut, Name, Notice, Page, Problem, Unanswered } from "../../ui";
import { DeclaredWarning } from "../declared";
import { curveKey, tileTitle, withCurves } from "./cards";
import { Grip } from "./grip";
import { Health } from "./health";
import { cardsOf, moved } from "./layout";
import { QrCode } from "./qr-code";
import { NewTile, TileDialog } from "./tile-form";
import { type Actions, CURVES_MILLIS, Tiles, VALUES_MILLIS } from "./tiles";
import { editBoard, inCurrentRooms, positionOf, type Removal, removalOf, withoutTiles, withRemovalUndone } from "./board-edit";
import { localZone } from "../telemetry/view";
import "./home.css";

export default function BoardPage({ name = "" }: Record<string, string>): JSX.Element {
  const words = t().boards;
  const path = { name };
  const asked = useAsked((signal) => call("GET /boards/{name}", { path, query: { curves: false }, signal }), [name], VALUES_MILLIS);
  const curves = useAsked((signal) => call("GET /boards/{name}", { path, query: { timeZone: localZone() }, signal }), [name], CURVES_MILLIS);
  const [isAdding, setAdding] = useState(false);
  const [isEditing, setEditing] = useState(false);
  const [open, setOpen] = useState<{ tile: BoardTile; values: BoardValuesTile } | null>(null);
  const [removals, setRemovals] = useState<readonly Removal[]>([]);
  const board = asked.data?.board;
  const tiles = board?.tiles ?? [];
  // A tile that was added or changed should not wait for the next regular request.
  const drawn = new Set(curves.data?.board.tiles.map(curveKey));
  const undrawn = curves.data ? tiles.map(curveKey).filter((key) => !drawn.has(key)).join() : "";
  useEffect(() => {
    if (undrawn) {
      curves.refresh();
    }
  }, [undrawn]);
  const save = async (edit: (current: readonly BoardTile[]) => Board): Promise<void> => {
    try {
      await editBoard(name, edit);
    } finally {
      asked.refresh();
    }
  };
  const change = useAction(save);
  const undoing = useAction(async (removal: Removal) => {
    const updated = await inCurrentRooms(removal);
    await save((current) => ({ tiles: withRemovalUndone(current, updated) }));
  });
  const warning = <DeclaredWarning kind="boards" name={name} />;
  const remove = async (): Promise<void> => {
    const act = (): Promise<unknown> => call("DELETE /boards/{name}", { path, basedOn: asked.data });
    if (await confirm({ title: t().telemetry.removeOne(cut(name)), text: words.removeBoardText(num(tiles.length)), warning, verb: t().common.remove, act })) {
      go("/boards");
    }
  };
  // The focus follows a card to its new place.
  const focused = useRef(-1);
  useLayoutEffect(() => {
    document.querySelector<HTMLElement>(`[data-tile="${focused.current}"] .home-grip`)?.focus();
    focused.current = -1;
  }, [JSON.stringify(tiles)]);
  const cards = cardsOf(tiles);
  const positions = new Map(cards.map(([first], position) => [first, position]));
  const move = (from: number, to: number): void => {
    if (cards[to]) {
      void change.run((current) => {
        const first = current[positionOf(cards[from]?.[0], current)];
        const now = cardsOf(current);
        const position = now.findIndex((card) => card[0] === first);
        const next = moved(current, position, Math.min(Math.max(position + to - from, 0), now.length - 1));
        focused.current = next.position;
        return { tiles: next.tiles };
      });
    }
  };
  const removeTiles = async (removed: readonly BoardTile[]): Promise<void> => {
    let removal: Removal = [];
    const isRemoved = await change.run((current) => {
      removal = removalOf(current, removed);
      return { tiles: withoutTiles(current, removed) };
    });
    if (isRemoved) {
      setRemovals((earlier) => [...earlier, removal]);
    }
  };
  const undoRemoval = async (last: Removal): Promise<void> => {
    if (await undoing.run(last)) {
      setRemovals((all) => all.filter((removal) => removal !== last));
    }
  };
  const tileButtons = (of: BoardTile): JSX.Element => (
    <>
      <Button small icon={Pencil} label={words.editTile} onClick={() => setOpen({ tile: of, values: asked.data!.tiles[tiles.indexOf(of)]! })} />
      <Button small icon={Trash2} label={words.removeTile} onClick={() => void removeTiles([of])} />
    </>
  );
  const actions: Actions = {
    ofCompactTile: tileButtons,
    ofCard: (card) => {
      const [first] = card;
      const position = positions.get(first) ?? 0;
      return (
        <div class="row home-foot">
          <Grip onStep={(by) => move(position, position + by)} onDrop={(target) => move(position, target)} />
          {first && first.size !== "compact" ? (
            tileButtons(first)
          ) : (
            <Button small once onClick={() => void removeTiles(card)}>
              {words.removeCard}
            </Button>
          )}
        </div>
      );
    },
  };
  // Drawing hundreds of cards is expensive, so it happens only when a response arrives, not when a request starts.
  const shownTiles = useMemo(
    () => asked.data && <Tiles of={withCurves(asked.data, curves.data)} isCurrent={!asked.stale} refresh={() => asked.refresh()} actions={isEditing ? actions : undefined} />,
    [asked.data, curves.data, asked.stale, isEditing, words],
  );
  const { tile, values } = open ?? {};
  /** A new room applies to the whole card, so that the card stays in one piece. */
  const saveTile = (next: BoardTile): Promise<void> =>
    save((current) => {
      const position = positionOf(tile, current);
      const card = next.size === "compact" ? cardsOf(current).find((members) => members.includes(current[position]!)) : undefined;
      return { tiles: current.map((other) => (card?.includes(other) ? { ...other, room: next.room } : other)).with(position, next) };
    });

  return (
    <Page
      title={t().frame.pages.boards}
      name={<Name of={name} />}
      actions={
        board &&
        may("operator") && (
          <>
            {(isEditing || tiles.length === 0) && (
              <Button kind="primary" icon={Plus} onClick={() => setAdding(true)}>
                {words.addTile}
              </Button>
            )}
            <Button icon={Pencil} label={t().common.edit} pressed={isEditing} onClick={() => setEditing(!isEditing)} />
          </>
        )
      }
    >
      {board?.start && !isEditing && <Health />}
      <Unanswered of={asked} known={!!board} />
      {board && !asked.failure && curves.failure && <Problem of={curves.failure} onRetry={curves.refresh} />}
      {change.failure && <Problem of={change.failure} />}
      {undoing.failure && <Problem of={undoing.failure} />}
      {isEditing && warning}
      {board && isEditing && (
        <Card>
          <div class="stack">
            <div class="home-line">
              <CheckField label={words.startPage} checked={!!board.start} onChange={(start) => void change.run((current) => ({ tiles: [...current], start }))} />
              <Button small icon={Undo2} disabled={removals.length === 0 || change.busy || undoing.busy} onClick={() => void undoRemoval(removals.at(-1)!)}>
                {words.undoRemoval}
              </Button>
              <Button small kind="danger" onClick={() => void remove()}>
                {words.removeBoard}
              </Button>
            </div>
            {may("administrator") && <Sharing name={name} isShared={!!board.shared} onChange={() => asked.refresh()} />}
          </div>
        </Card>
      )}
      {shownTiles}
      {board && tiles.length === 0 && <p class="quiet">{words.noTiles}</p>}
      {isAdding && <NewTile board={tiles} onSave={(added) => save((current) => ({ tiles: [...current, added] }))} onClose={() => setAdding(false)} />}
      {tile && values && (
        <TileDialog of={tile} title={words.editTile} defaultTitle={tileTitle({ tile: { ...tile, title: "" }, values })} onSave={saveTile} onClose={() => setOpen(null)} />
      )}
    </Page>
  );
}

function Sharing({ name, isShared, onChange }: { name: string; isShared: boolean; onChange: () => void }): JSX.Element {
  const words = t().boards;
  const [token, setToken] = useState<string | null>(null);
  const link = token && `${location.origin}${ROOT}/wall#${token}`;
  useEffect(() => setToken((shown) => (isShared ? shown : null)), [isShared]);
  const toggle = useAction(async () => {
    if (isShared) {
      const act = () => call("DELETE /boards/{name}/link", { path: { name } });
      await confirm({ title: words.endLink, text: words.endLinkText, verb: words.endLink, act });
    } else {
      setToken((await call("POST /boards/{name}/link", { path: { name } })).token);
    }
    onChange();
  });
  return (
    <>
      <div class="home-line">
        <p class="quiet">{words.linkAbout}</p>
        <Button small once icon={Link} busy={toggle.busy} onClick={() => void toggle.run()}>
          {isShared ? words.endLink : words.makeLink}
        </Button>
      </div>
      {toggle.failure && <Problem of={toggle.failure} />}
      {link && <Command line={link} />}
      {link && <QrCode of={link} />}
      {link && /^(localhost$|127\.|\[::1])/.test(location.hostname) && <Notice tone="warn">{words.localLink}</Notice>}
    </>
  );
}
