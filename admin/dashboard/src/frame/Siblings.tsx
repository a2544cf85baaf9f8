import type { JSX } from "preact";
import { may } from "../api/session";
import { PAGES } from "../pages";
import { route } from "../route";
import { t } from "../text";
import { A } from "../ui";

/** The path whose entry in the navigation leads to this one. */
export function entryOf(path: string): string {
  return PAGES.find((page) => page.path === path)?.beside ?? path;
}

/** Tabs for the pages that share an entry in the navigation. */
export function Siblings(): JSX.Element | null {
  const { path } = route.value;
  const pages = PAGES.filter((page) => entryOf(page.path) === entryOf(path) && (!page.role || may(page.role)));
  return pages.length < 2 ? null : (
    <div class="page">
      <nav class="tabs" aria-label={t().home.related}>
        {pages.map((page) => (
          <A href={page.path} class="tab" current={page.path === path}>
            {page.name && t().frame.pages[page.name]}
          </A>
        ))}
      </nav>
    </div>
  );
}
