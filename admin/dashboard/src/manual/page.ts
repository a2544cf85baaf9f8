// The script of the manual's static pages. The build bundles it into manual/page.js.
import { addSearchBox } from "./search-box";

addSearchBox(document.querySelector<HTMLElement>("[role=search]")!, new URL(import.meta.url));
