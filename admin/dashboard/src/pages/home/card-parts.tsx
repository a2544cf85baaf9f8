import type { ComponentChildren, JSX } from "preact";
import { BatteryLow } from "lucide";
import { t } from "../../text";
import { Badge, cut, Icon } from "../../ui";
import { ClassIcon } from "./class-icon";
import "./home.css";

type HeadProps = {
  deviceClass: string | undefined;
  isOn: boolean;
  name: ComponentChildren;
  /** The device's main state, like On or Closed. */
  state: Figure | undefined;
  isBatteryLow: boolean;
  /** The control for that state. */
  children?: ComponentChildren;
};

/** The first line of a device's card, on a board and on the Devices page. */
export function CardHead({ deviceClass, isOn, name, state, isBatteryLow, children }: HeadProps): JSX.Element {
  return (
    <div class="home-head">
      <ClassIcon of={deviceClass} isOn={isOn} />
      <div class="home-name">
        <h3>{name}</h3>
        {state && (
          <p class={`home-state ${state.ageClass}`}>
            <span class="hidden-text">{cut(state.label)} </span>
            {state.text}
          </p>
        )}
        {isBatteryLow && <LowBattery />}
      </div>
      {children}
    </div>
  );
}

export function LowBattery(): JSX.Element {
  return (
    <p>
      <Badge tone="warn">
        <Icon of={BatteryLow} /> {t().values.lowBattery}
      </Badge>
    </p>
  );
}

export type Figure = { label: string; text: string; ageClass: string };

/** Values side by side, each above its name. */
export function Figures({ of }: { of: readonly Figure[] }): JSX.Element | null {
  return of.length === 0 ? null : (
    <dl class="home-figures">
      {of.map(({ label, text, ageClass }, index) => (
        <div key={index}>
          <dt class="quiet">{cut(label, 40)}</dt>
          <dd class={ageClass}>{text}</dd>
        </div>
      ))}
    </dl>
  );
}
