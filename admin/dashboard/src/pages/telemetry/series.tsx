import { useState } from "preact/hooks";
import { call } from "../../api/call";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { CheckField, Dialog, FormActions, Name, SearchField, Unanswered } from "../../ui";
import type { Choice } from "./view";

const SERIES_MAX = 1_000;
const VALUES_MAX = 100;

/** Chooses series by their tags. The node does the search, because there can be thousands. */
export function SeriesDialog({
  chart,
  onChange,
  onClose,
}: {
  chart: Choice;
  onChange(tags: readonly string[]): void;
  onClose(): void;
}) {
  const words = t().telemetry;
  const [chosen, setChosen] = useState(chart.tags);
  const [filter, setFilter] = useState("");
  const query = { measurement: chart.measurement, filter, limit: SERIES_MAX };
  const asked = useAsked((signal) => call("GET /history/series", { query, signal }), [filter]);
  const tags = new Map<string, Set<string>>();
  for (const [name, value] of asked.data?.items.flatMap((one) => Object.entries(one.tags)) ?? []) {
    tags.set(name, (tags.get(name) ?? new Set<string>()).add(value));
  }
  const natural = new Intl.Collator(undefined, { numeric: true });
  return (
    <Dialog title={words.series} onClose={onClose}>
      <div class="stack">
        <p class="quiet">{words.seriesHint}</p>
        <div class="row">
          <SearchField label={words.searchSeries} value={filter} onSearch={setFilter} />
        </div>
        <Unanswered of={asked} known={!!asked.data} />
        <form
          class="form"
          onSubmit={(event) => {
            event.preventDefault();
            onChange(chosen);
            onClose();
          }}
        >
          {[...tags].map(([name, values]) => (
            <fieldset class="telemetry-group" key={name}>
              <legend class="field-label">
                <Name of={name} />
              </legend>
              <div class="series-values">
                {[...values]
                  .sort(natural.compare)
                  .slice(0, VALUES_MAX)
                  .map((value) => {
                    const tag = `${name}:${value}`;
                    return (
                      <CheckField
                        label={<Name of={value} />}
                        checked={chosen.includes(tag)}
                        onChange={(on) => setChosen(on ? [...chosen, tag] : chosen.filter((one) => one !== tag))}
                      />
                    );
                  })}
              </div>
            </fieldset>
          ))}
          {asked.data && tags.size === 0 && <p class="quiet">{words.noSeries}</p>}
          {(asked.data?.next || [...tags.values()].some((values) => values.size > VALUES_MAX)) && (
            <p class="quiet small">{words.moreSeries}</p>
          )}
          <FormActions onCancel={onClose} verb={words.show} />
        </form>
      </div>
    </Dialog>
  );
}
