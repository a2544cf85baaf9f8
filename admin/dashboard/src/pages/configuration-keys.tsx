import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { ChevronDown, ChevronRight, Pencil, SearchX } from "lucide";
import { may } from "../api/session";
import type { ConfigurationKey } from "../api/types";
import type { Asked } from "../api/use";
import { Description } from "../manual/Description";
import { manualUrl } from "../manual/links";
import { query, setQuery } from "../route";
import { t } from "../text";
import { num } from "../text/format";
import { Badge, Button, Card, cut, Empty, Icon, Loading, Problem, SearchField } from "../ui";
import { draft, written } from "./configuration-draft";
import { Edit, EditList, EditOther, listMaySet } from "./configuration-edit";
import {
  FILTERS,
  GENERAL,
  groupIntoSections,
  isChanged,
  isPending,
  passes,
  searchSettings,
  type Section,
} from "./configuration-sections";
import { DeclaredBadge } from "./declared";

/** A folded section shows this many of its changed settings. */
const PREVIEWED_MAX = 3;

/** All settings, in sections that are folded unless the user searches or filters. */
export function Keys({ asked }: { asked: Asked<ConfigurationKey[]> }): JSX.Element {
  const words = t().system;
  const [editing, setEditing] = useState<ConfigurationKey | null>(null);
  const [list, setList] = useState<string | null>(null);
  const [other, setOther] = useState(false);
  const search = query("q");
  const filter = FILTERS.find((name) => name === query("show")) ?? "all";
  const keys = asked.data;
  const found = useMemo(() => searchSettings(keys ?? [], search), [keys, search]);
  const sections = useMemo(() => groupIntoSections(found.filter((key) => passes(key, filter))), [found, filter]);
  if (!keys) {
    return asked.failure ? <Problem of={asked.failure} onRetry={asked.refresh} /> : <Loading />;
  }
  // The `group` parameter lists the sections that the user has opened, or has folded if they start open.
  const startsOpen = search !== "" || filter === "changed" || filter === "pending";
  const toggled = query("group").split(",").filter(Boolean);
  const toggle = (name: string): void =>
    setQuery({ group: (toggled.includes(name) ? toggled.filter((other) => other !== name) : [...toggled, name]).join(",") });
  const labels = { all: words.showAll, changed: words.showChanged, settable: words.showSettable, pending: words.showPending };
  return (
    <>
      <div class="row">
        <SearchField label={words.findKey} value={search} onSearch={(q) => setQuery({ q, group: "" })} />
        <div class="key-filters" role="group" aria-label={words.show}>
          {FILTERS.map((name) => {
            const count = found.filter((key) => passes(key, name)).length;
            return (
              (name !== "pending" || count > 0 || filter === name) && (
                <Button key={name} small pressed={name === filter} onClick={() => setQuery({ show: name === "all" ? "" : name, group: "" })}>
                  {labels[name]} <span class="quiet num">{num(count)}</span>
                </Button>
              )
            );
          })}
        </div>
        {may("administrator") && (
          <span class="row-end">
            <Button onClick={() => setOther(true)}>{words.setOther}</Button>
          </span>
        )}
      </div>
      {asked.failure && <Problem of={asked.failure} onRetry={asked.refresh} />}
      {sections.length === 0 ? (
        <Card>
          <Empty icon={SearchX} title={words.noKey}>
            <p>
              <a href={manualUrl("configuration")} target="_blank" rel="noopener">
                {words.settingsReference}
              </a>
            </p>
            <Button onClick={() => setQuery({ q: "", show: "", group: "" })}>{words.clearFilters}</Button>
          </Empty>
        </Card>
      ) : (
        <div class="card key-sections">
          {sections.map((section) => {
            const isOpen = startsOpen !== toggled.includes(section.name);
            return (
              <section class="key-section" key={section.name}>
                <SectionHeading of={section} isOpen={isOpen} onToggle={() => toggle(section.name)} />
                {isOpen && may("administrator") && <ListButtons of={section} keys={keys} onEdit={setList} />}
                {isOpen && (
                  <ul class="key-list">
                    {section.settings.map((key) => (
                      <Key key={key.key} of={key} onEdit={() => setEditing(key)} />
                    ))}
                  </ul>
                )}
              </section>
            );
          })}
        </div>
      )}
      {editing && <Edit of={editing} onClose={() => setEditing(null)} />}
      {list !== null && <EditList list={list} keys={keys} onClose={() => setList(null)} />}
      {other && <EditOther keys={keys} onClose={() => setOther(false)} />}
    </>
  );
}

function SectionHeading({ of, isOpen, onToggle }: { of: Section; isOpen: boolean; onToggle(): void }): JSX.Element {
  const words = t().system;
  const about = new Map(Object.entries(words.sections));
  const changed = of.settings.filter(isChanged);
  const isInDraft = of.settings.some(({ key, list }) => Object.hasOwn(draft.value, key) || Object.hasOwn(draft.value, list ?? key));
  return (
    <h2>
      <button type="button" class="key-section-head" aria-expanded={isOpen} onClick={onToggle}>
        <Icon of={isOpen ? ChevronDown : ChevronRight} />
        <span class="key-section-name">{of.name === GENERAL ? words.generalSection : of.name}</span>
        <span class="key-section-about">
          <span class="quiet">{about.get(of.name) ?? about.get(of.name.split(".")[0] ?? "")}</span>
          {!isOpen &&
            changed.slice(0, PREVIEWED_MAX).map(({ key, value, pending }) => (
              <span class="key-preview mono" key={key}>
                {cut(key.replace(`${of.name}.`, ""), 40)}: {cut(value ?? words.noValue, 40)}
                {typeof pending === "string" && ` → ${cut(pending, 40)}`}
              </span>
            ))}
        </span>
        <span class="key-section-counts">
          {isInDraft && <Badge tone="accent">{words.inDraft}</Badge>}
          {changed.length > 0 && <Badge tone="accent">{words.changedCount(changed.length)}</Badge>}
          <span class="quiet num">{num(of.settings.length)}</span>
        </span>
      </button>
    </h2>
  );
}

/** Buttons for the lists of entries in a section. A list of plain values is edited like any other setting. */
function ListButtons({ of, keys, onEdit }: { of: Section; keys: ConfigurationKey[]; onEdit(list: string): void }): JSX.Element | null {
  const names = of.settings.flatMap(({ key, list }) => (list && list !== key ? [list] : []));
  const lists = [...new Set(names)].filter((list) => listMaySet(keys, list));
  return lists.length === 0 ? null : (
    <div class="row key-lists">
      {lists.map((list) => (
        <Button key={list} small icon={Pencil} onClick={() => onEdit(list)}>
          {t().common.edit} <span class="mono key-entry">{list}</span>
        </Button>
      ))}
    </div>
  );
}

function Key({ of, onEdit }: { of: ConfigurationKey; onEdit(): void }) {
  const words = t().system;
  const effects: Record<string, string> = words.effects;
  const inDraft = Object.hasOwn(draft.value, of.key);
  const next = draft.value[of.key];
  return (
    <li class={isChanged(of) ? "key is-changed" : "key"}>
      <div class="key-name">
        <strong class="mono">{of.key}</strong>
        <p class="quiet small">
          <Description of={of.meaning} />
        </p>
      </div>
      <div class="key-value">
        <span class={inDraft ? "mono key-old" : "mono"}>{shownValue(of)}</span>
        {isChanged(of) && of.standard && (
          <p class="quiet small">
            {words.standard(of.standard)}
          </p>
        )}
        {inDraft && (
          <div class="row">
            <span class="mono">{next === null ? words.takenBack : written(next)}</span>
            <Badge tone="accent">{words.inDraft}</Badge>
          </div>
        )}
        {isPending(of) && (
          <div class="row">
            <span class="mono">{of.pending}</span>
            <Badge tone="warn">{words.afterRestart}</Badge>
          </div>
        )}
      </div>
      <div class="key-from stack-s">
        {isChanged(of) && (
          <span class="row">
            <Origin of={of} />
            {of.origin === "api" && <DeclaredBadge kind="settings" name={of.key} />}
          </span>
        )}
        <span class="quiet small">{words.applies(effects[of.effect] ?? of.effect)}</span>
        {of.whyNot && may("administrator") && (
          <span class="quiet small">
            {of.where && of.origin !== "api" ? (
              words.changeThere(of.file ? `${of.file}:${of.line ?? ""}` : of.where)
            ) : of.list ? null : (
              <Description of={of.whyNot} />
            )}
          </span>
        )}
      </div>
      {of.settable && may("administrator") && (
        <div class="key-do">
          <Button kind="plain" icon={Pencil} label={words.editKey(of.key)} onClick={onEdit} />
        </div>
      )}
    </li>
  );
}

function shownValue(of: ConfigurationKey) {
  const words = t().system;
  if (of.value === null || of.value === undefined) {
    return <span class="quiet">{words.noValue}</span>;
  }
  return of.value === "" ? <span class="quiet">{t().common.emptyText}</span> : of.value;
}

function Origin({ of }: { of: ConfigurationKey }) {
  const words = t().system;
  const origins: Record<string, string> = words.origins;
  return (
    <Badge tone="accent">
      {origins[of.origin] ?? of.origin}
      {of.where && of.origin !== "api" && <span class="mono">{of.file ? `${of.file}:${of.line ?? ""}` : of.where}</span>}
    </Badge>
  );
}
