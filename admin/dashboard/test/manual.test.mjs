// The manual as the build renders it, and the links that lead into it.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { REPOSITORY } from "../build/manual-sources.mjs";
import { renderManual } from "../build/render-manual.mjs";
import { close, load } from "./load.mjs";

after(close);
const { PAGES } = await load("/src/pages.ts");
const { SUBJECTS } = await load("/src/search/subjects.ts");
const { MANUAL_KEYWORDS } = await load("/src/search/manual-keywords.ts");
const { manualUrl } = await load("/src/manual/links.ts");
const { descriptionParts } = await load("/src/manual/description-parts.ts");
const { en } = await load("/src/text/en/index.ts");

const files = renderManual(REPOSITORY);
const pages = [...files].filter(([path]) => path.endsWith(".html"));
/** The dashboard and other steps of the build provide these addresses. */
const OTHER_PATHS = new Set(["/", "/learn", "/icon.svg", "/manual/manual.css", "/manual/page.js", "/manual/theme.js"]);

function exists(address) {
  const { pathname, hash } = new URL(address, "http://node");
  const file = files.get(pathname.replace(/^\/manual\//, ""));
  return OTHER_PATHS.has(pathname) || (file !== undefined && (!hash || file.includes(` id="${decodeURI(hash.slice(1))}"`)));
}

function renderSample(context, markdown) {
  const repository = mkdtempSync(join(tmpdir(), "manual-"));
  context.after(() => rmSync(repository, { recursive: true }));
  mkdirSync(join(repository, "docs"));
  // `./relais config reference > docs/configuration.md` builds while that page is empty.
  const sources = {
    "docs/README.md": "# Manual\n\n| page |\n|---|\n| **Start** |\n| [Tour](tour.md) |",
    "docs/tour.md": markdown,
    "docs/configuration.md": "",
    "CHANGELOG.md": "# Changelog",
    "SECURITY.md": "# Security",
  };
  Object.entries(sources).forEach(([path, text]) => writeFileSync(join(repository, path), text));
  return renderManual(repository).get("tour.html");
}

test("every link and image is relative and has a target, unless it leads to the web", () => {
  const links = pages.flatMap(([path, html]) =>
    [...html.matchAll(/<(?:a|img|link|script) [^>]*?(?:href|src)="([^"]*)"/g)].map(([, href]) => ({ path, href })),
  );

  const dead = links.filter(
    ({ path, href }) => !/^https?:/.test(href) && (href.startsWith("/") || !exists(new URL(href, `http://node/manual/${path}`))),
  );

  assert.ok(links.length > 1_000);
  assert.deepEqual(dead, []);
});

test("no page needs inline scripts, inline styles or files from the web", () => {
  const forbidden = /<style|<script(?! src=)|<[^>]* (style|on\w+)=|<[^>]* src="https?:/;

  assert.deepEqual(pages.filter(([, html]) => forbidden.test(html)).map(([path]) => path), []);
});

test("every page of the dashboard and every search result leads to an existing section", () => {
  const { sections, settings } = JSON.parse(files.get("search.json"));
  const targets = [...PAGES, ...Object.values(SUBJECTS)].map(({ manual }) => manual).concat(Object.keys(MANUAL_KEYWORDS));

  const dead = [...targets, ...[...sections, ...settings].map(({ target }) => target)].filter((target) => !exists(manualUrl(target)));

  assert.deepEqual(dead, []);
});

test("decisions and internals are served, but neither the contents nor the search lead to them", () => {
  assert.ok(files.has("decisions/index.html") && files.has("internals/cluster.html"));
  assert.doesNotMatch(files.get("index.html"), /href="(decisions|internals)\//);
  assert.doesNotMatch(files.get("search.json"), /"target":"(decisions|internals)\//);
});

test("the page of concepts links to every lesson on the same node", () => {
  const links = [...files.get("concepts.html").matchAll(/href="\.\.\/learn(?:\?tab=(\w+))?"/g)];

  assert.deepEqual(new Set(links.map(([, tab = "publish"]) => tab)), new Set(Object.keys(en.learn.lessons)));
});

test("anchors are the same as on GitHub", (context) => {
  const html = renderSample(context, "# Sample\n## `listeners[].tls`\n## Without port 80: DNS-01\n## Limits\n## Limits\n## `$queue/` & Größe");

  const anchors = [...html.matchAll(/<h2 id="([^"]*)"/g)].map(([, id]) => id);

  assert.deepEqual(anchors, ["listenerstls", "without-port-80-dns-01", "limits", "limits-1", "queue--größe"]);
});

test("a link to a source file becomes its path, and raw HTML stays text", (context) => {
  const html = renderSample(context, "# Sample\n[An example](../examples/plain), [changes](../CHANGELOG.md#a) <img src=x onerror=y>");

  assert.match(html, /An example <span class="source-path">\(<code>examples\/plain<\/code> in the source tree\)/);
  assert.match(html, /<a href="project\/changelog.html#a">changes<\/a>/);
  assert.doesNotMatch(html, /<img src=x/);
});

test("a description has code spans, and links only to the manual and the web", () => {
  const text = (value) => ({ kind: "text", text: value });

  assert.deepEqual(descriptionParts("Use `a[0](b)`. See [tls.md](tls.md#renewal)."), [
    text("Use "),
    { kind: "code", text: "a[0](b)" },
    text(". See "),
    { kind: "link", url: "/manual/tls.html#renewal", parts: [text("tls")] },
    text("."),
  ]);
  assert.equal(descriptionParts("[site](https://example.org/a)")[0].url, "https://example.org/a");
  assert.deepEqual(descriptionParts("[a](javascript:alert)[b](../x.md)[c](//example.org)"), ["a", "b", "c"].map(text));
});

test("no description of a setting or an endpoint shows Markdown or has a dead link", () => {
  const read = (path) => readFileSync(join(REPOSITORY, path), "utf8");
  const descriptions = [
    ...[...read("docs/configuration.md").matchAll(/^\| `.* \| (.*) \|$/gm)].map(([, meaning]) => meaning),
    ...[...read("admin/dashboard/openapi.json").matchAll(/"(?:summary|description)": "(.*)"/g)].map(([, text]) => text),
  ];

  const wrong = descriptions
    .flatMap(descriptionParts)
    .filter((part) => (part.kind === "link" ? !/^https?:/.test(part.url) && !exists(part.url) : part.kind === "text" && /`|\]\(|\*\*/.test(part.text)));

  assert.ok(descriptions.length > 500);
  assert.deepEqual(wrong, []);
});
