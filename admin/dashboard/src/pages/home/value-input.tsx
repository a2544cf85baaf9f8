import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { DeviceControlInput } from "../../api/types";
import { t } from "../../text";
import { Button, Select } from "../../ui";
import { submitting } from "./submitting";

type Props = { of: DeviceControlInput; name: string; reported: unknown; onSend: (value: string) => void };

/** The control for a number or a choice. It shows the reported value until the user enters another. */
export function ValueInput({ of, name, reported, onSend }: Props): JSX.Element {
  const [entered, setEntered] = useState<string | null>(null);
  const current = typeof reported === "number" || typeof reported === "string" ? String(reported) : "";
  const isChoice = of.options.length > 0;
  const value = entered ?? (!isChoice || of.options.includes(current) ? current : (of.options[0] ?? ""));
  const send = (): void => {
    onSend(value);
    setEntered(current === "" ? value : null);
  };
  return (
    <form class="home-input" onSubmit={submitting(send)}>
      {isChoice ? (
        <Select
          label={name}
          value={value}
          options={of.options.map((option) => [option, option] as const)}
          onChange={setEntered}
        />
      ) : (
        <input
          class="input"
          type="number"
          aria-label={name}
          min={of.min ?? undefined}
          max={of.max ?? undefined}
          step="any"
          required
          value={value}
          onInput={(event) => setEntered(event.currentTarget.value)}
        />
      )}
      <Button small type="submit">
        {t().custom.set}
      </Button>
    </form>
  );
}
