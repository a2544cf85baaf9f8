// The script of the manual's static pages. The build bundles it into manual/page.js.
import { addSearchBox } from "./search-box";

/** Follows the link that the build has left for a page or section that has moved. */
function followMovedSection(): void {
  const links = [...document.querySelectorAll<HTMLAnchorElement>("a[data-moved]")];
  const link = links.find(({ id }) => `#${id}` === location.hash) ?? links.find(({ id }) => id === "");
  if (link) {
    location.replace(link.href);
  }
}

followMovedSection();
addEventListener("hashchange", followMovedSection);
addSearchBox(document.querySelector<HTMLElement>("[role=search]")!, new URL(import.meta.url));
