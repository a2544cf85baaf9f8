import { manualUrl } from "./links";

export type DescriptionPart =
  { kind: "text" | "code"; text: string } | { kind: "link"; url: string; parts: DescriptionPart[] };

const CODE_OR_LINK = /`([^`]+)`|\[([^[\]]+)\]\(([^()\s]+)\)/g;
const MANUAL_PAGE = /^([a-z0-9][a-z0-9./-]*)\.md(#[\w-]+)?$/;

/** Parses the Markdown that descriptions of settings and endpoints use: code spans and links. */
export function descriptionParts(markdown: string): DescriptionPart[] {
  const parts: DescriptionPart[] = [];
  let end = 0;
  for (const found of markdown.matchAll(CODE_OR_LINK)) {
    const [whole, code, label = "", href = ""] = found;
    parts.push({ kind: "text", text: markdown.slice(end, found.index) });
    parts.push(...(code === undefined ? link(label, href) : [{ kind: "code" as const, text: code }]));
    end = found.index + whole.length;
  }
  parts.push({ kind: "text", text: markdown.slice(end) });
  return parts.filter((part) => part.kind === "link" || part.text !== "");
}

/** Plugins also write descriptions, so only the manual and web addresses become links. */
function link(label: string, href: string): DescriptionPart[] {
  const [, page, anchor = ""] = MANUAL_PAGE.exec(href) ?? [];
  if (page !== undefined && !page.includes("..")) {
    return [{ kind: "link", url: manualUrl(page + anchor), parts: descriptionParts(label.replace(/\.md$/, "")) }];
  }
  const parts = descriptionParts(label);
  return /^https?:\/\//.test(href) ? [{ kind: "link", url: href, parts }] : parts;
}
