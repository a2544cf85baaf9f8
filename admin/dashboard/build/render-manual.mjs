// Renders the manual to static HTML pages and a search index. See docs/decisions/0079-the-manual-in-the-dashboard.md.
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import Slugger from "github-slugger";
import { Marked, Renderer } from "marked";
import { manualSources } from "./manual-sources.mjs";

const CONTENTS = "docs/README.md";
const SETTINGS = "docs/configuration.md";
/** The search does not index these pages, because their matches would hide the pages that operators need. */
const UNINDEXED = /^(docs\/(decisions|internals)\/|docs\/(README|conformance)\.md|CHANGELOG\.md)/;
/** The search indexes only the headings of these generated pages. */
const HEADINGS_ONLY = new Set([SETTINGS, "docs/commands.md"]);
/** A link to the lessons at the default address leads to the lessons of the node that serves the manual. */
const LESSONS = /^http:\/\/127\.0\.0\.1:18083\/(?=learn\b)/;

/** Returns the contents of every file of the manual, by its path below `manual/`. */
export function renderManual(repository) {
  const sources = manualSources(repository);
  const paths = new Map(sources.map((source) => [source, outputPath(source)]));
  const files = new Map();
  const pages = [];
  for (const [source, path] of paths) {
    if (source.endsWith(".md")) {
      pages.push(renderPage(repository, source, paths));
    } else {
      files.set(path, readFileSync(join(repository, source)));
    }
  }
  const groups = navigationGroups(pages.find((page) => page.source === CONTENTS), paths);
  for (const page of pages) {
    files.set(page.path, layout(page, groups));
  }
  files.set("search.json", JSON.stringify(searchIndex(pages)));
  return files;
}

function outputPath(source) {
  const path = source.startsWith("docs/") ? source.slice("docs/".length) : `project/${source.toLowerCase()}`;
  return path.replace(/README\.md$/, "index.md").replace(/\.md$/, ".html");
}

function escapeHtml(text) {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}

function plainText(tokens) {
  return tokens.map((token) => (token.tokens ? plainText(token.tokens) : token.text ?? "")).join("");
}

function relativeUrl(fromPath, toPath) {
  return posix.relative(posix.dirname(`/${fromPath}`), `/${toPath}`);
}

/** Splits a relative link into a path in the repository and an anchor, which includes its `#`. */
function resolveLink(source, href) {
  const [file, anchor] = href.split("#");
  return { file: file ? posix.join(posix.dirname(source), file) : source, anchor: anchor ? `#${anchor}` : "" };
}

/** With these attributes, an image does not move the section that a link leads to while it loads. */
function pngSize(png) {
  return ` width="${png.readUInt32BE(16)}" height="${png.readUInt32BE(20)}"`;
}

function renderPage(repository, source, paths) {
  const path = paths.get(source);
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, id }) {
        const anchor = `<a class="anchor" href="#${id}" aria-hidden="true" tabindex="-1"></a>`;
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}${anchor}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const text = this.parser.parseInline(tokens);
        if (LESSONS.test(href)) {
          return `<a href="${escapeHtml(href.replace(LESSONS, "../".repeat(path.split("/").length)))}">${text}</a>`;
        }
        if (/^[a-z]+:/.test(href)) {
          return `<a href="${escapeHtml(href)}" rel="noreferrer">${text}</a>`;
        }
        const { file, anchor } = resolveLink(source, href);
        // The node does not have the source tree, so the reader gets the path instead of a dead link.
        return paths.has(file)
          ? `<a href="${escapeHtml(relativeUrl(path, paths.get(file)) + anchor)}">${text}</a>`
          : `${text} <span class="source-path">(<code>${escapeHtml(file)}</code> in the source tree)</span>`;
      },
      image({ href, text }) {
        const { file } = resolveLink(source, href);
        const size = paths.has(file) && file.endsWith(".png") ? pngSize(readFileSync(join(repository, file))) : "";
        return `<img src="${escapeHtml(href)}" alt="${escapeHtml(text)}"${size}>`;
      },
      // Raw HTML could violate the content security policy. The manual needs only line breaks in table cells.
      html: ({ text }) => (text === "<br>" ? text : text.startsWith("<!--") ? "" : escapeHtml(text)),
      // Code blocks and tables scroll sideways, so the keyboard must be able to focus them.
      code: ({ text }) => `<pre tabindex="0"><code>${escapeHtml(text)}</code></pre>\n`,
      table(token) {
        return `<div class="table" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>\n`;
      },
      tablecell(cell) {
        const tag = cell.header && cell.text ? "th" : "td";
        return `<${tag}${cell.align ? ` align="${cell.align}"` : ""}>${this.parser.parseInline(cell.tokens)}</${tag}>`;
      },
    },
  });
  const tokens = marked.lexer(readFileSync(join(repository, source), "utf8"));
  const sections = splitIntoSections(tokens);
  return { source, path, tokens, sections, title: sections[0]?.title ?? source, body: marked.parser(tokens) };
}

/** Also gives each heading token the `id` that GitHub gives it. */
function splitIntoSections(tokens) {
  const slugger = new Slugger();
  const sections = [];
  for (const token of tokens) {
    if (token.type === "heading") {
      const title = plainText(token.tokens);
      token.id = slugger.slug(title);
      sections.push({ id: token.id, depth: token.depth, title, tokens: [] });
    } else {
      sections.at(-1)?.tokens.push(token);
    }
  }
  return sections;
}

/** Reads the table of contents: a bold cell starts a group, and the links in the first column are its pages. */
function navigationGroups(contents, paths) {
  const groups = [];
  for (const [cell] of contents.tokens.find((token) => token.type === "table").rows) {
    for (const token of cell.tokens) {
      if (token.type === "strong") {
        groups.push({ title: token.text, links: [] });
      } else if (token.type === "link") {
        const path = paths.get(resolveLink(CONTENTS, token.href).file);
        if (path) {
          groups.at(-1).links.push({ path, title: token.text[0].toUpperCase() + token.text.slice(1) });
        }
      }
    }
  }
  return groups;
}

function navigation(page, groups) {
  const item = ({ path, title }) =>
    `<li><a href="${relativeUrl(page.path, path)}"${path === page.path ? ' aria-current="page"' : ""}>${escapeHtml(title)}</a></li>`;
  const current = groups.find(({ links }) => links.some(({ path }) => path === page.path)) ?? groups[0];
  return groups
    .map((group) => {
      const summary = `<summary>${escapeHtml(group.title)}</summary>`;
      return `<details${group === current ? " open" : ""}>${summary}<ul>${group.links.map(item).join("")}</ul></details>`;
    })
    .join("\n");
}

function outline(page) {
  const items = page.sections
    .filter(({ depth }) => depth === 2)
    .map(({ id, title }) => `<li><a href="#${id}">${escapeHtml(title)}</a></li>`);
  return items.length < 2
    ? ""
    : `<nav class="outline" aria-label="On this page"><strong>On this page</strong><ul>${items.join("")}</ul></nav>`;
}

/** All addresses are relative, so that the manual works below a path prefix. */
function layout(page, groups) {
  const root = "../".repeat(page.path.split("/").length - 1);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(page.title)} · Relais manual</title>
<link rel="icon" href="${root}../icon.svg" type="image/svg+xml">
<link rel="stylesheet" href="${root}manual.css">
<script src="${root}theme.js"></script>
<script src="${root}page.js" type="module"></script>
</head>
<body>
<header>
<a class="brand" href="${root}index.html" aria-label="Relais manual"><img src="${root}../icon.svg" alt="" width="26" height="26"><span>Relais manual</span></a>
<div role="search">
<input type="search" placeholder="Search" aria-label="Search the manual" autocomplete="off" spellcheck="false">
<div class="results"><p role="status"></p><ul></ul></div>
</div>
<a class="to-contents" href="#manual-contents">Contents</a>
<a href="${root}../">Dashboard</a>
</header>
<main>
${page.body}</main>
${outline(page)}
<nav id="manual-contents" aria-label="Contents">
${navigation(page, groups)}
</nav>
</body>
</html>
`;
}

/** The type `ManualIndex` in src/search/manual-search.ts describes the result. */
function searchIndex(pages) {
  const sections = pages
    .filter((page) => !UNINDEXED.test(page.source))
    .flatMap((page) =>
      page.sections.map((section) => ({
        target: page.path.replace(/\.html$/, "") + (section.depth === 1 ? "" : `#${section.id}`),
        page: page.title,
        title: section.title,
        text: HEADINGS_ONLY.has(page.source) ? "" : searchText(section.tokens),
      })),
    );
  const settings = pages
    .find((page) => page.source === SETTINGS)
    .sections.flatMap((section) =>
      section.tokens
        .filter((token) => token.type === "table" && token.header[0].text === "key")
        .flatMap((table) => table.rows)
        .map(([cell]) => ({ name: plainText(cell.tokens), target: `configuration#${section.id}` })),
    );
  return { sections, settings };
}

/** Returns the text without markup, with one line for each paragraph, list item and table row. */
function searchText(blocks) {
  const lines = blocks.flatMap((block) => {
    switch (block.type) {
      case "table":
        return block.rows.map((row) => row.map((cell) => plainText(cell.tokens)).filter(Boolean).join(" · "));
      case "list":
        return block.items.map((item) => searchText(item.tokens));
      default:
        return plainText([block]);
    }
  });
  return lines.filter(Boolean).join("\n");
}
