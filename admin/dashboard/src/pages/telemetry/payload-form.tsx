import type { JSX } from "preact";
import { t } from "../../text";
import { SelectField, TextField } from "../../ui";
import type { TextKey } from "./draft";
import { Entries, ListField, More, type Part } from "./form-parts";

function bound({ draft, change }: Part, key: TextKey): { value: string; onInput: (text: string) => void } {
  return { value: draft[key], onInput: (text) => change({ [key]: text }) };
}

export function formatName(format: string): string {
  return new Map(Object.entries(t().payloads.formats)).get(format) ?? t().telemetry.automatic;
}

/** How a payload is written, and where its values are. */
export function PayloadLayout(part: Part): JSX.Element {
  const words = t().payloads;
  const { draft, change, fields } = part;
  const format = draft.proto ? "protobuf" : draft.format;
  const state = [formatName(format), draft.readings, draft.nameField, ...draft.tags].filter(Boolean).join(" · ");
  return (
    <More title={words.layout} state={state}>
      <div class="grid-2">
        <SelectField
          label={words.format}
          value={format}
          options={[["", t().telemetry.automatic], ...Object.entries(words.formats)]}
          onChange={(next) => change({ format: next, proto: "", protoMessage: "" })}
        />
        <ListField label={words.tags} hint={words.tagsHint} of={draft.tags} onChange={(tags) => change({ tags })} />
        <TextField label={words.readings} hint={words.readingsHint} {...bound(part, "readings")} />
        <ListField label={words.ignore} of={draft.ignore} onChange={(ignore) => change({ ignore })} />
        <TextField label={words.nameField} list={fields} {...bound(part, "nameField")} />
        <TextField label={words.valueField} list={fields} {...bound(part, "valueField")} />
      </div>
      {format === "protobuf" && (
        <>
          <TextField label={words.proto} lines={6} mono required {...bound(part, "proto")} />
          <TextField label={words.protoMessage} mono {...bound(part, "protoMessage")} />
        </>
      )}
    </More>
  );
}

/** Which messages a rule takes. */
export function Conditions(part: Part): JSX.Element {
  const words = t().payloads;
  const { condition, schema } = part.draft;
  const state = [condition, schema && words.schema].filter(Boolean).join(" · ");
  return (
    <More title={words.which} state={state || words.allMessages}>
      <TextField label={words.onlyIf} hint={words.onlyIfHint} mono {...bound(part, "condition")} />
      <TextField label={words.schema} hint={words.schemaHint} lines={3} mono {...bound(part, "schema")} />
    </More>
  );
}

export function ComputedFields({ draft, change }: Part): JSX.Element {
  const words = t().payloads;
  return (
    <Entries
      of={draft.computed}
      add={words.addComputed}
      blank={{ name: "", expression: "" }}
      onChange={(computed) => change({ computed })}
    >
      {(one, set) => (
        <>
          <TextField label={t().telemetry.storeAs} value={one.name} onInput={(name) => set({ name })} required />
          <TextField
            label={words.expression}
            value={one.expression}
            onInput={(expression) => set({ expression })}
            mono
            required
          />
        </>
      )}
    </Entries>
  );
}
