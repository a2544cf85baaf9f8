import type { JSX } from "preact";
import { useId } from "preact/hooks";
import "./file-field.css";

type Props = {
  label: string;
  hint: string;
  error?: string | undefined;
  accept?: string;
  disabled?: boolean;
  /** Gets null when the chooser opens. */
  onChange: (file: File | null) => void;
};

export function FileField({ label, hint, error, accept, disabled, onChange }: Props): JSX.Element {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        id={id}
        class="file"
        type="file"
        accept={accept}
        disabled={disabled}
        // A browser reports no change if a corrected file is chosen under the same name.
        onClick={(event) => {
          event.currentTarget.value = "";
          onChange(null);
        }}
        onChange={(event) => onChange(event.currentTarget.files?.[0] ?? null)}
      />
      <span class="field-hint">{hint}</span>
      {error && <span class="field-error">{error}</span>}
    </div>
  );
}
