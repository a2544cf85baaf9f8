import type { JSX } from "preact";
import { t } from "../../text";
import { CheckField, SelectField, TextField } from "../../ui";
import type { RepublishDraft } from "./draft";
import { DurationField, More, type Part } from "./form-parts";

/** The section of the rule editor for new messages. */
export function Republishing({ draft: { republish: to }, change }: Part): JSX.Element {
  const words = t().payloads;
  const set = (part: Partial<RepublishDraft>): void => change({ republish: { ...to, ...part } });
  return (
    <More title={words.republish} state={to.topic || words.off} beginsOpen={to.topic !== ""}>
      <TextField
        label={words.newTopic}
        hint={words.newTopicHint}
        value={to.topic}
        onInput={(topic) => set({ topic })}
        mono
      />
      <div class="grid-2">
        {(["split", "onChange", "addTime", "addPublisher"] as const).map((key) => (
          <CheckField label={words[key]} checked={to[key]} onChange={(on) => set({ [key]: on })} />
        ))}
        {(["throttle", "expiry"] as const).map((key) => (
          <DurationField label={words[key]} value={to[key]} onInput={(text) => set({ [key]: text })} />
        ))}
        <SelectField
          label="QoS"
          value={to.qos}
          options={["", "0", "1", "2"].map((qos) => [qos, qos || words.asOriginal])}
          onChange={(qos) => set({ qos })}
        />
        <SelectField
          label={words.retain}
          value={to.retain}
          options={[
            ["", words.asOriginal],
            ["true", words.always],
            ["false", words.never],
          ]}
          onChange={(retain) => set({ retain })}
        />
      </div>
      <TextField
        label={words.newPayload}
        hint={words.newPayloadHint}
        value={to.payload}
        onInput={(payload) => set({ payload })}
        lines={2}
        mono
      />
    </More>
  );
}
