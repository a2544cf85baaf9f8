import type { IconNode } from "lucide";
import type { JSX } from "preact";
import {
  Battery,
  Blinds,
  CircleDot,
  DoorOpen,
  Droplets,
  Flame,
  Footprints,
  Gauge,
  Lightbulb,
  Lock,
  LockOpen,
  Plug,
  Sun,
  Thermometer,
  Wifi,
  Wind,
  Zap,
} from "lucide";
import { Icon } from "../../ui";
import "./home.css";

const BY_CLASS: readonly [RegExp, IconNode][] = [
  [/temperature|dewpoint|target/, Thermometer],
  [/humidity|moisture|water|precipitation/, Droplets],
  [/^light$|brightness/, Lightbulb],
  [/illuminance/, Sun],
  [/switch|outlet|plug/, Plug],
  [/power|energy|voltage|current/, Zap],
  [/door|window|opening/, DoorOpen],
  [/cover|position/, Blinds],
  [/lock/, Lock],
  [/motion|occupancy|presence/, Footprints],
  [/smoke|gas|monoxide/, Flame],
  [/wind|fan|dioxide|pm\d/, Wind],
  [/battery/, Battery],
  [/signal|connectivity/, Wifi],
  [/button/, CircleDot],
];

/** The icon for a device class of Home Assistant. */
export function ClassIcon({ of = "", isOn }: { of: string | undefined; isOn: boolean }): JSX.Element {
  const icon = BY_CLASS.find(([names]) => names.test(of))?.[1] ?? Gauge;
  return (
    <span class={isOn ? "home-icon is-on" : "home-icon"}>
      <Icon of={icon === Lock && isOn ? LockOpen : icon} />
    </span>
  );
}
