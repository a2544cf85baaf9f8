// Prints the addresses of the manual in a checkout: one line per file, with the anchors of its headings.
//
// node test/record-manual.mjs CHECKOUT > test/released-manuals/VERSION.txt
import { renderManual } from "../build/render-manual.mjs";

for (const [path, contents] of renderManual(process.argv[2])) {
  const headings = path.endsWith(".html") ? [...contents.matchAll(/<h\d id="([^"]*)"/g)] : [];
  console.log([path, ...headings.map(([, id]) => id)].join(" "));
}
