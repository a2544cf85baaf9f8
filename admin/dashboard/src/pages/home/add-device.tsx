import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Plus } from "lucide";
import { call } from "../../api/call";
import type { CustomDevice, CustomDeviceSample } from "../../api/types";
import { useAction, usePaged } from "../../api/use";
import { t } from "../../text";
import { Button, cut, Dialog, FormActions, Problem, TextField, Unanswered, visible } from "../../ui";
import { DeviceForm } from "./custom-form";
import { submitting } from "./submitting";
import "./device-dialogs.css";

/** Starts a custom device from `sample`, or else from a topic that the user chooses. */
export function AddDeviceButton({ sample }: { sample?: CustomDeviceSample }): JSX.Element {
  const words = t().custom;
  const [isChoosing, setChoosing] = useState(false);
  const [proposal, setProposal] = useState<CustomDevice | null>(null);
  const proposing = useAction(async (body: CustomDeviceSample) => {
    setProposal((await call("POST /discovery/proposal", { body })).definition);
  });
  const close = (): void => {
    setChoosing(false);
    setProposal(null);
  };
  const problem = proposing.failure && <Problem of={proposing.failure} />;
  return (
    <>
      <Button icon={Plus} onClick={() => (sample ? void proposing.run(sample) : setChoosing(true))}>
        {words.addDevice}
      </Button>
      {sample && problem}
      {proposal && (
        <Dialog title={words.addDevice} wide onClose={close}>
          <DeviceForm of={proposal} isRecorded onClose={close} />
        </Dialog>
      )}
      {isChoosing && !proposal && (
        <Dialog title={words.addDevice} onClose={close}>
          <TopicChoice
            isBusy={proposing.busy}
            problem={problem}
            onChoose={(topic) => void proposing.run({ topic })}
            onClose={close}
          />
        </Dialog>
      )}
    </>
  );
}

type ChoiceProps = {
  isBusy: boolean;
  problem: JSX.Element | null;
  onChoose: (topic: string) => void;
  onClose: () => void;
};

function TopicChoice({ isBusy, problem, onChoose, onClose }: ChoiceProps): JSX.Element {
  const words = t().custom;
  const [filter, setFilter] = useState("");
  const seen = usePaged(
    (page, signal) => call("GET /discovery/topics", { query: { ...page, filter: filter.trim() }, signal }),
    [filter],
    2_000,
  );
  return (
    <form class="form" onSubmit={submitting(() => onChoose(filter.trim()))}>
      <TextField label={words.topic} hint={words.topicHint} mono value={filter} onInput={setFilter} required />
      <Unanswered of={seen} known={seen.known} />
      {seen.known && seen.items.length === 0 && <p class="quiet">{words.noTopics}</p>}
      <ul class="device-topics">
        {seen.items.map(({ topic, payload }) => (
          <li key={topic}>
            <button type="button" class="menu-item" onClick={() => onChoose(topic)}>
              <bdi class="mono">{visible(topic)}</bdi>
              <bdi class="quiet small">{cut(payload ?? "", 40)}</bdi>
            </button>
          </li>
        ))}
      </ul>
      {seen.hasMore && <Button onClick={() => seen.more()}>{t().common.more}</Button>}
      {problem}
      <FormActions onCancel={onClose} verb={words.next} busy={isBusy} />
    </form>
  );
}
