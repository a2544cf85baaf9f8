import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ChevronRight } from "lucide";
import { t, type Text } from "../text";
import { Icon } from "../ui";

/** A group of the menu. It opens while it has the current page; otherwise it is as the user left it. */
export function NavGroup({
  name,
  current,
  children,
}: {
  name: keyof Text["frame"]["groups"];
  current: boolean;
  children: ComponentChildren;
}) {
  const key = `relais.menu.${name}`;
  const wanted = () =>
    current || (localStorage.getItem(key) ?? String(name === "start" || name === "monitoring")) === "true";
  const [open, setOpen] = useState(wanted);
  useEffect(() => setOpen(wanted()), [current]);
  return (
    <div class="nav-group">
      <h2>
        <button
          type="button"
          class="nav-title"
          aria-expanded={open}
          onClick={() => {
            localStorage.setItem(key, String(!open));
            setOpen(!open);
          }}
        >
          {t().frame.groups[name]}
          <Icon of={ChevronRight} />
        </button>
      </h2>
      <ul hidden={!open}>{children}</ul>
    </div>
  );
}
