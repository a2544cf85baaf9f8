import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { Measurement } from "../../api/types";
import { t } from "../../text";
import { CheckField, cut, Dialog, FormActions, SearchField } from "../../ui";
import { candidatesOf, matching } from "./candidates";
import type { DeviceIndex } from "./subjects";
import { type Choice, keyOf, LINES_MAX } from "./view";

const SHOWN_MAX = 60;

type Props = {
  /** At least one. */
  chosen: readonly Choice[];
  measurements: readonly Measurement[];
  devices: DeviceIndex;
  onChange: (chosen: readonly Choice[]) => void;
  onClose: () => void;
};

/** Chooses the values that one chart compares. */
export function CompareDialog({ chosen: before, measurements, devices, onChange, onClose }: Props): JSX.Element {
  const words = t().telemetry;
  const [chosen, setChosen] = useState(before);
  const [search, setSearch] = useState("");
  const candidates = useMemo(() => candidatesOf(before, measurements, devices), [measurements, devices]);
  const found = matching(candidates, search);
  const chosenKeys = new Set(chosen.map(keyOf));
  return (
    <Dialog title={words.compareValues} onClose={onClose}>
      <div class="stack">
        <p class="quiet">{words.compareHint(LINES_MAX)}</p>
        <div class="row">
          <SearchField label={words.searchValues} value={search} onSearch={setSearch} pauseMillis={50} />
          <span class="quiet small row-end" role="status">
            {words.selected(chosen.length)}
          </span>
        </div>
        <form
          class="form"
          onSubmit={(event) => {
            event.preventDefault();
            onChange(chosen);
            onClose();
          }}
        >
          <div class="compare-values">
            {found.slice(0, SHOWN_MAX).map(({ choice, name, room }) => {
              const key = keyOf(choice);
              return (
                <CheckField
                  key={key}
                  label={
                    <>
                      <bdi>{cut(name)}</bdi> <bdi class="quiet small">{cut(room, 30)}</bdi>
                    </>
                  }
                  checked={chosenKeys.has(key)}
                  disabled={!chosenKeys.has(key) && chosen.length >= LINES_MAX}
                  onChange={(isOn) =>
                    setChosen(isOn ? [...chosen, choice] : chosen.filter((other) => keyOf(other) !== key))
                  }
                />
              );
            })}
            {found.length === 0 && <p class="quiet">{words.noSeries}</p>}
          </div>
          {found.length > SHOWN_MAX && <p class="quiet small">{words.moreSeries}</p>}
          <FormActions onCancel={onClose} verb={words.show} disabled={chosen.length === 0} />
        </form>
      </div>
    </Dialog>
  );
}
