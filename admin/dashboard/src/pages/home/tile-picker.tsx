import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call, type Failure } from "../../api/call";
import type { BoardTile } from "../../api/types";
import { usePaged } from "../../api/use";
import { t } from "../../text";
import { Button, cut, Dialog, Problem, SearchField, Unanswered } from "../../ui";
import { tileOf } from "./layout";
import { entityName } from "./readings";
import "./home.css";

type Choice = { label: string; tile: BoardTile };
type Group = { key: string; title: string; choices: Choice[] };
type Props = {
  title: string;
  onlyRecordable?: boolean;
  failure: Failure | null;
  onPick: (tile: BoardTile) => void;
  onClose: () => void;
};

/** Lists the values and controls of devices, and the series in the history. */
export function TilePicker({ title: heading, onlyRecordable, failure, onPick, onClose }: Props): JSX.Element {
  const words = t().boards;
  const [filter, setFilter] = useState("");
  const [chosen, setChosen] = useState<"devices" | "series" | null>(null);
  const devices = usePaged(
    (page, signal) => call("GET /discovery/devices", { query: { ...page, filter, visible: !filter }, signal }),
    [filter],
  );
  const series = usePaged(
    (page, signal) => call("GET /history/series", { query: { ...page, filter }, signal }),
    [filter],
  );
  const source =
    chosen ?? (devices.known && devices.items.length === 0 && series.items.length > 0 ? "series" : "devices");
  const listed = source === "devices" ? devices : series;
  const groups: Group[] =
    source === "devices"
      ? devices.items.map((device) => ({
          key: device.id,
          title: [device.name, device.room].filter(Boolean).join(" · "),
          choices: device.entities
            .filter((entity) => !onlyRecordable || entity.recordable)
            .map((entity) => ({ label: entityName(entity), tile: tileOf(device, entity) })),
        }))
      : series.items.map(({ measurement, tags, fields }) => {
          const title = [measurement, ...Object.values(tags)].join(" · ");
          const written = Object.entries(tags).map(([name, value]) => `${name}:${value}`);
          return {
            key: JSON.stringify([measurement, written]),
            title,
            choices: fields.map((field) => ({
              label: field,
              tile: { kind: "value", title: `${title} · ${field}`.slice(0, 200), measurement, field, tags: written },
            })),
          };
        });
  return (
    <Dialog title={heading} onClose={onClose}>
      <div class="stack">
        <div class="row">
          <SearchField label={words.search} value={filter} onSearch={setFilter} />
          {(["devices", "series"] as const).map((kind) => (
            <Button
              key={kind}
              kind={source === kind ? "primary" : undefined}
              pressed={source === kind}
              onClick={() => setChosen(kind)}
            >
              {words.sources[kind]}
            </Button>
          ))}
        </div>
        {failure && <Problem of={failure} />}
        <Unanswered of={listed} known={listed.known} />
        {listed.known && groups.length === 0 && <p class="quiet">{words.nothingFound}</p>}
        {groups.map(({ key, title, choices }) => (
          <div class="stack-s" role="group" aria-label={cut(title)} key={key}>
            <h3>{cut(title)}</h3>
            <div class="row">
              {choices.map(({ label, tile }, index) => (
                <Button small key={index} onClick={() => onPick(tile)}>
                  {cut(label, 36)}
                </Button>
              ))}
            </div>
          </div>
        ))}
        {listed.hasMore && <Button onClick={() => listed.more()}>{t().common.more}</Button>}
      </div>
    </Dialog>
  );
}
