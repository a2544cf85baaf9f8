import type { JSX } from "preact";
import { LayoutGrid } from "lucide";
import { call } from "../../api/call";
import { useAsked } from "../../api/use";
import { at } from "../../route";
import { t } from "../../text";
import { A, Badge, Button, cut, Empty, Name, Page, Unanswered } from "../../ui";
import { DeclaredBadge } from "../declared";
import "./home.css";

export default function Boards(): JSX.Element {
  const words = t().boards;
  const boards = useAsked((signal) => call("GET /boards", { signal }), []);
  return (
    <Page title={t().frame.pages.boards}>
      <Unanswered of={boards} known={!!boards.data} />
      {boards.data?.items.length === 0 && (
        <Empty icon={LayoutGrid} title={words.noBoards}>
          <p>{words.howToAdd}</p>
          <Button href="/devices">{t().frame.pages.devices}</Button>
        </Empty>
      )}
      <ul class="home-cards">
        {boards.data?.items.map((one) => (
          <li class="card home-card" key={one.name}>
            <h2>
              <A href={at("/boards/:name", { name: one.name ?? "" })}>
                <Name of={one.name} />
              </A>
            </h2>
            <p class="quiet small">{cut([...new Set(one.tiles.map((tile) => tile.title || tile.room))].filter(Boolean).join(", "), 120)}</p>
            <div class="row">
              {one.start && <Badge tone="accent">{words.startPage}</Badge>}
              {one.shared && <Badge>{words.link}</Badge>}
              <DeclaredBadge kind="boards" name={one.name ?? ""} />
            </div>
          </li>
        ))}
      </ul>
    </Page>
  );
}
