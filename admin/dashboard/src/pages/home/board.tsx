import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Link, Pencil, Trash2 } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import type { Board, BoardTile } from "../../api/types";
import { useAction, useAsked } from "../../api/use";
import { ROOT } from "../../root";
import { go } from "../../route";
import { t } from "../../text";
import { Button, Card, CheckField, Command, confirm, cut, Name, Notice, Page, Problem, Unanswered } from "../../ui";
import { DeclaredWarning } from "../declared";
import { Grip } from "./grip";
import { Health } from "./health";
import { byRoom, moved } from "./layout";
import { QrCode } from "./qr-code";
import { TileDialog } from "./tile-form";
import { REFRESH_MILLIS, Tiles } from "./tiles";
import "./home.css";

export default function BoardPage({ name = "" }: Record<string, string>): JSX.Element {
  const words = t().boards;
  const path = { name };
  const asked = useAsked((signal) => call("GET /boards/{name}", { path, signal }), [name], REFRESH_MILLIS);
  const [isEditing, setEditing] = useState(false);
  const [open, setOpen] = useState(-1);
  const board = asked.data?.board;
  const tiles = board?.tiles ?? [];
  const save = async (part: Partial<Board>): Promise<void> => {
    await call("PUT /boards/{name}", { path, body: { tiles, ...part } });
    asked.refresh();
  };
  const change = useAction(save);
  const warning = <DeclaredWarning kind="boards" name={name} />;
  const remove = async (): Promise<void> => {
    const act = (): Promise<unknown> => call("DELETE /boards/{name}", { path });
    if (await confirm({ title: t().telemetry.removeOne(cut(name)), text: words.removeBoardText, warning, verb: t().common.remove, act })) {
      go("/boards");
    }
  };
  // The focus follows a tile to its new place.
  const focused = useRef(-1);
  useLayoutEffect(() => {
    document.querySelector<HTMLElement>(`[data-tile="${focused.current}"] .home-grip`)?.focus();
    focused.current = -1;
  }, [JSON.stringify(tiles)]);
  const move = (of: BoardTile, target: BoardTile | undefined): void => {
    if (target) {
      const next = moved(tiles, of, target);
      focused.current = next.findIndex((one) => !tiles.includes(one));
      void change.run({ tiles: next });
    }
  };
  const shown = byRoom(tiles);
  const actions = (of: BoardTile): JSX.Element => (
    <div class="row home-foot">
      <Grip onStep={(by) => move(of, shown[shown.indexOf(of) + by])} onDrop={(index) => move(of, tiles[index])} />
      <Button icon={Pencil} label={words.editTile} onClick={() => setOpen(tiles.indexOf(of))} />
      <Button icon={Trash2} label={words.removeTile} onClick={() => void change.run({ tiles: tiles.filter((one) => one !== of) })} />
    </div>
  );
  const tile = tiles[open];
  return (
    <Page
      title={t().frame.pages.boards}
      name={<Name of={name} />}
      actions={board && may("operator") && <Button icon={Pencil} label={t().common.edit} pressed={isEditing} onClick={() => setEditing(!isEditing)} />}
    >
      {board?.start && !isEditing && <Health />}
      <Unanswered of={asked} known={!!board} />
      {change.failure && <Problem of={change.failure} />}
      {isEditing && warning}
      {board && isEditing && (
        <Card>
          <div class="stack">
            <div class="home-line">
              <CheckField label={words.startPage} checked={!!board.start} onChange={(start) => void change.run({ start })} />
              <Button small kind="danger" onClick={() => void remove()}>
                {words.removeBoard}
              </Button>
            </div>
            {may("administrator") && <Sharing name={name} isShared={!!board.shared} onChange={() => asked.refresh()} />}
          </div>
        </Card>
      )}
      {asked.data && <Tiles of={asked.data} isCurrent={!asked.failure} refresh={() => asked.refresh()} actions={isEditing ? actions : undefined} />}
      {board && (isEditing || tiles.length === 0) && <p class="quiet">{words.howToAdd}</p>}
      {tile && <TileDialog of={tile} title={words.editTile} onSave={(next) => save({ tiles: tiles.with(open, next) })} onClose={() => setOpen(-1)} />}
    </Page>
  );
}

function Sharing({ name, isShared, onChange }: { name: string; isShared: boolean; onChange: () => void }): JSX.Element {
  const words = t().boards;
  const [token, setToken] = useState<string | null>(null);
  const link = token && `${location.origin}${ROOT}/wall#${token}`;
  const toggle = useAction(async () => {
    if (isShared) {
      await call("DELETE /boards/{name}/link", { path: { name } });
    }
    setToken(isShared ? null : (await call("POST /boards/{name}/link", { path: { name } })).token);
    onChange();
  });
  return (
    <>
      <div class="home-line">
        <p class="quiet">{words.linkAbout}</p>
        <Button small icon={Link} busy={toggle.busy} onClick={() => void toggle.run()}>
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
