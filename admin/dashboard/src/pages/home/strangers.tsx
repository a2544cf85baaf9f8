import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { EyeOff, Trash2, X } from "lucide";
import { call, Failure } from "../../api/call";
import type { DiscoveredDevice } from "../../api/types";
import { all, useAction, useAsked } from "../../api/use";
import { conflict } from "../../api/versions";
import { t } from "../../text";
import { num } from "../../text/format";
import { Button, Card, confirm, cut, Name, Problem, said, SearchField, toast } from "../../ui";
import "./home.css";

const SHOWN_MAX = 20;

const namesOf = (devices: readonly DiscoveredDevice[]): string =>
  devices.slice(0, SHOWN_MAX).map((one) => cut(one.name, 40)).join(", ") + (devices.length > SHOWN_MAX ? ", …" : "");

/** Asks first, and removes nothing if other devices match by then. */
export async function removeMany(query: { strangers: string; ghosts?: boolean }): Promise<boolean> {
  const words = t().home;
  const matching = () => all((page, signal) => call("GET /discovery/devices", { query: { ...query, ...page }, signal }), Infinity, new AbortController().signal);
  const idsOf = ({ items }: { items: readonly DiscoveredDevice[] }): string[] => items.map((one) => one.id);
  const shown = await matching().catch((error: unknown) => {
    if (!(error instanceof Failure)) {
      throw error;
    }
    toast(said(error));
  });
  if (!shown) {
    return false;
  }
  const shownIds = new Set(idsOf(shown));
  const act = async (): Promise<void> => {
    if (idsOf(await matching()).some((id) => !shownIds.has(id))) {
      throw conflict(words.moreDevices);
    }
    toast(words.removed(num((await call("DELETE /discovery/devices", { query })).devices)));
  };
  const text = `${words.removeAllDevices(num(shown.items.length), namesOf(shown.items))} ${words.removeAllText}`;
  return confirm({ title: query.ghosts ? words.removeAll : `${words.removeAll}: ${cut(query.strangers)}`, text, verb: t().common.remove, act });
}

/** Ignores or removes the devices of neighbours and passing cars. */
export function Strangers(): JSX.Element {
  const words = t().home;
  const [typed, setPattern] = useState("");
  const pattern = typed.trim();
  const settings = useAsked((signal) => call("GET /discovery/settings", { signal }), [], 5_000);
  const found = useAsked(
    async (signal) => (pattern ? call("GET /discovery/devices", { query: { strangers: pattern, limit: SHOWN_MAX }, signal }) : null),
    [pattern],
  );
  const ignored = settings.data?.ignored ?? [];
  const ignoring = useAction(async (edit: (patterns: string[]) => string[]) => {
    const basedOn = await call("GET /discovery/settings");
    await call("PUT /discovery/ignored", { body: { patterns: edit(basedOn.ignored) }, basedOn });
    setPattern("");
    settings.refresh();
  });
  const names = found.data?.items.map((one) => cut(one.name, 40)) ?? [];
  const failure = ignoring.failure ?? settings.failure ?? found.failure;
  return (
    <Card title={words.strangers}>
      <div class="stack">
        <p class="quiet">{words.strangersAbout}</p>
        <div class="row">
          <SearchField label={words.pattern} value={typed} onSearch={setPattern} />
          <Button icon={EyeOff} disabled={!pattern || !settings.data} busy={ignoring.busy} onClick={() => void ignoring.run((patterns) => [...patterns, pattern])}>
            {words.ignore}
          </Button>
          <Button icon={Trash2} disabled={names.length === 0} onClick={() => void removeMany({ strangers: pattern }).then(() => found.refresh())}>
            {words.removeAll}
          </Button>
        </div>
        {found.data && <p class="home-line">{names.length > 0 ? names.join(", ") + (found.data.next ? ", …" : "") : t().devices.noneLike}</p>}
        {failure && <Problem of={failure} />}
        {ignored.map((one) => (
          <div class="home-line" key={one}>
            <Name of={one} mono />
            <Button small icon={X} onClick={() => void ignoring.run((patterns) => patterns.filter((other) => other !== one))}>
              {words.stopIgnoring}
            </Button>
          </div>
        ))}
      </div>
    </Card>
  );
}
