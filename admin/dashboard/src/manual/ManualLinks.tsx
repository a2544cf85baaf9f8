import type { JSX } from "preact";
import { BookOpen, CircleHelp } from "lucide";
import { PAGES } from "../pages";
import { match, route } from "../route";
import { t } from "../text";
import { Icon } from "../ui/Icon";
import { manualUrl } from "./links";
import "./links.css";

/** Links the current page to its section of the manual. It opens a new tab, so that unsaved forms are kept. */
export function PageHelpLink(): JSX.Element | null {
  const words = t().search;
  const page = PAGES.find(({ path }) => match(path, route.value.path) !== null);
  return page ? (
    <a class="page-help" href={manualUrl(page.manual)} target="_blank" rel="noopener" title={words.helpTitle}>
      <Icon of={CircleHelp} />
      {words.help}
    </a>
  ) : null;
}

/** The entry of the manual at the bottom of the navigation. */
export function ManualNavLink(): JSX.Element {
  return (
    <div class="nav-manual">
      <a class="nav-item" href={manualUrl("index")} target="_blank" rel="noopener">
        <Icon of={BookOpen} />
        {t().search.manual}
      </a>
    </div>
  );
}
