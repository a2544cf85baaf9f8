import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Pencil, Plus, Trash2 } from "lucide";
import { may } from "../../api/session";
import { useAsked } from "../../api/use";
import { t } from "../../text";
import { Button, confirm, Dialog, Unanswered } from "../../ui";
import { DeclaredWarning } from "../declared";
import { EntryForm } from "./form";
import { change, readSection, type Saved, type Section } from "./sections";

export type Editor = {
  add: ComponentChildren;
  /** Edit and Remove, if the API can change the entry. */
  buttons(name: string): ComponentChildren;
  dialog: ComponentChildren;
};

/** What administrators get on the page of a section. */
export function useEditor(section: Section, onChanged: () => void): Editor {
  const words = t().entries[section];
  const asked = useAsked(async (signal) => (may("administrator") ? readSection(section, signal) : null), [section], 5_000);
  const [open, setOpen] = useState<{ saved: Saved | null } | null>(null);
  const close = (): void => setOpen(null);
  const refresh = (): void => {
    asked.refresh();
    onChanged();
  };
  const remove = (saved: Saved): Promise<boolean> =>
    confirm({
      title: t().telemetry.removeOne(saved.name),
      text: words.removeText,
      warning: <DeclaredWarning kind={section} name={saved.name} />,
      verb: t().common.remove,
      act: () => change(section, saved, null).then(refresh),
    });
  return {
    add: may("administrator") && (
      <Button kind="primary" icon={Plus} onClick={() => setOpen({ saved: null })}>
        {words.add}
      </Button>
    ),
    buttons(name) {
      const [saved, namesake] = asked.data?.entries.filter((one) => one.name === name) ?? [];
      return saved && !namesake ? (
        <>
          <Button small icon={Pencil} onClick={() => setOpen({ saved })}>
            {t().common.edit}
          </Button>
          <Button small kind="plain" icon={Trash2} label={t().telemetry.removeOne(name)} onClick={() => remove(saved)} />
        </>
      ) : null;
    },
    dialog: open && (
      <Dialog title={open.saved ? t().entries.edit(open.saved.name) : words.add} onClose={close}>
        <DeclaredWarning kind={section} name={open.saved?.name ?? ""} />
        <Unanswered of={asked} known={!!asked.data} />
        {asked.data && <EntryForm section={section} of={asked.data} saved={open.saved} onSaved={refresh} onClose={close} />}
      </Dialog>
    ),
  };
}
