import { GROUPS, type PageOf } from "../pages";
import type { Text } from "../text";
import { frame as englishFrame } from "../text/en/frame";
import { search as english } from "../text/en/search";
import type { ManualSearch, Section } from "./manual-search";
import { type Role, SUBJECTS } from "./subjects";
import { asksForDefinition, splitWords } from "./words";

type Destination = { path: string } | { manual: string };

export type SearchResult = Destination & {
  kind: "page" | "setting" | "manual";
  title: string;
  /** The keyword that matched, or the page of the manual that contains the section. */
  detail?: string | undefined;
  page?: PageOf | undefined;
  score: number;
};

export type SearchSources = {
  text: Text;
  may(role: Role): boolean;
  /** Undefined until it is loaded. */
  manual?: ManualSearch | undefined;
  /** The settings that the Configuration page lists for this user. */
  settings?: readonly string[] | undefined;
};

const SCORE = {
  definition: 105,
  exactTitle: 100,
  exactKeyword: 90,
  title: 80,
  keyword: 70,
  titleAndKeywords: 65,
  exactHeading: 55,
  manualOfPage: 50,
  exactSetting: 48,
  setting: 45,
  heading: 40,
  headingAndPage: 30,
  sectionText: 10,
} as const;

/** Results with at least this score come before devices and clients. */
export const STRONG_SCORE: number = 60;
/** Results below this score only mention the words somewhere in their text. */
export const WEAK_SCORE: number = SCORE.headingAndPage;

const RESULTS_PER_KIND_MAX = 6;
/** The number of matches in the manual that are ranked. */
const SECTIONS_MAX = 30;

/** Finds pages, settings and sections of the manual, best first. An empty query lists all pages that the user may open. */
export function rank(query: string, sources: SearchSources): SearchResult[] {
  if (query.trim() === "") {
    return namedPages(sources.text)
      .filter(({ role }) => !role || sources.may(role))
      .map(({ title, page }) => ({ kind: "page", title, page, path: page.path, score: SCORE.title }));
  }
  const terms = splitWords(query);
  // A query with a slash is a topic.
  if (terms.length === 0 || query.includes("/")) {
    return [];
  }
  const results = [
    ...findEntries(terms, sources),
    ...findSettings(query, terms, sources),
    ...findSections(query, terms, sources),
  ];
  const seen = new Set<string>();
  const counts = { page: 0, setting: 0, manual: 0 };
  return results
    .sort((first, second) => second.score - first.score)
    .filter((result) => {
      const key = result.kind === "setting" ? result.title : "path" in result ? result.path : result.manual;
      const isNew = !seen.has(key);
      seen.add(key);
      return isNew && ++counts[result.kind] <= RESULTS_PER_KIND_MAX;
    });
}

function isExact(terms: readonly string[], text: string): boolean {
  return splitWords(text).join("") === terms.join("");
}

/** Whether each term is the beginning of a word. */
function containsAll(terms: readonly string[], text: string): boolean {
  const words = splitWords(text);
  return terms.every((term) => words.some((word) => word.startsWith(term)));
}

type Entry = { title: string; keywords: string[]; manual: string; path?: string; role?: Role; page?: PageOf };

/** English titles and keywords apply in every language, because most product names and technical terms are English. */
function keywordList(translated: string, inEnglish: string): string[] {
  return [...new Set(`${translated}, ${inEnglish}`.split(", "))];
}

function namedPages(text: Text): (Entry & { page: PageOf })[] {
  return GROUPS.flatMap((group) => group.pages).flatMap((page) => {
    const { name, manual, path, role } = page;
    const keywords =
      name && keywordList(text.search.keywords[name], `${english.keywords[name]}, ${englishFrame.pages[name]}`);
    return name && keywords ? [{ title: text.frame.pages[name], keywords, manual, path, role, page }] : [];
  });
}

function subjects(text: Text): Entry[] {
  return (Object.keys(SUBJECTS) as (keyof typeof SUBJECTS)[]).map((name) => {
    const { title, keywords } = text.search.subjects[name];
    const inEnglish = english.subjects[name];
    return { ...SUBJECTS[name], title, keywords: keywordList(keywords, `${inEnglish.keywords}, ${inEnglish.title}`) };
  });
}

function findEntries(terms: readonly string[], sources: SearchSources): SearchResult[] {
  const matches = [...namedPages(sources.text), ...subjects(sources.text)].flatMap((entry) => {
    const found = matchEntry(terms, entry);
    return found ? [{ entry, found }] : [];
  });
  const bestScore = Math.max(...matches.map(({ found }) => found.score));
  return matches.flatMap(({ entry, found }): SearchResult[] => {
    const { title, manual, path, role, page } = entry;
    if (path === undefined) {
      // A page with the same keyword comes first, because there the user can act.
      const limit = found.score > SCORE.title ? SCORE.exactKeyword : SCORE.keyword;
      return [{ kind: "manual", title, manual, ...found, score: Math.min(found.score, limit) - 2 }];
    }
    const section = sources.manual?.index.sections.find(({ target }) => target === manual);
    const help: SearchResult = {
      kind: "manual",
      title,
      manual,
      ...(section && sectionTitle(section)),
      score: SCORE.manualOfPage,
    };
    if (role && !sources.may(role)) {
      return [{ ...help, score: found.score - 4 }];
    }
    const result: SearchResult = { kind: "page", title, path, page, ...found };
    return section && found.score === bestScore ? [result, help] : [result];
  });
}

/** If several entries have the same keyword, the entry that lists it earliest wins. */
function matchEntry(terms: readonly string[], { title, keywords }: Entry): { score: number; detail?: string } | null {
  const byKeyword = (matches: typeof isExact, score: number): { score: number; detail?: string } | null => {
    const index = keywords.findIndex((keyword) => matches(terms, keyword));
    const detail = containsAll(terms, title) ? undefined : keywords[index];
    return index < 0 ? null : { score: score - index / keywords.length, detail };
  };
  return (
    (isExact(terms, title) ? { score: SCORE.exactTitle } : null) ??
    byKeyword(isExact, SCORE.exactKeyword) ??
    (containsAll(terms, title) ? { score: SCORE.title } : null) ??
    byKeyword(containsAll, SCORE.keyword) ??
    (containsAll(terms, `${title} ${keywords.join(" ")}`) ? { score: SCORE.titleAndKeywords } : null)
  );
}

/** A setting that the Configuration page does not list leads to the reference in the manual. */
function findSettings(query: string, terms: readonly string[], sources: SearchSources): SearchResult[] {
  const listed = sources.settings ?? [];
  const listedNames = new Set(listed.map((name) => name.replace(/\.\d+(?=\.|$)/g, "[]")));
  const settings = [
    ...listed.map((name) => ({ title: name, path: `/configuration?q=${encodeURIComponent(name)}` })),
    ...(sources.manual?.index.settings ?? [])
      .filter(({ name }) => !listedNames.has(name))
      .map(({ name, target }) => ({ title: name, manual: target })),
  ];
  // A query like `log.level` or `allow_anonymous` means a setting, and not a subject.
  const exactScore = /\w[._-]\w/.test(query) ? SCORE.exactTitle + 1 : SCORE.exactSetting;
  return settings.flatMap((setting): SearchResult[] => {
    const { title } = setting;
    const isNamed = isExact(terms, title) || isExact(terms, title.slice(title.lastIndexOf(".") + 1));
    // Among equal matches, editable settings and short names come first.
    const penalty = ("path" in setting ? 0 : 0.5) + title.length / 1_000;
    return isNamed || containsAll(terms, title)
      ? [{ kind: "setting", ...setting, score: (isNamed ? exactScore : SCORE.setting) - penalty }]
      : [];
  });
}

function findSections(query: string, terms: readonly string[], sources: SearchSources): SearchResult[] {
  const isDefinition = ({ target }: Section): boolean => target.startsWith("concepts") && asksForDefinition(query);
  return (sources.manual?.search(query, SECTIONS_MAX) ?? [])
    .filter(({ isSetting }) => !isSetting)
    .map((section, index) => ({
      kind: "manual",
      ...sectionTitle(section),
      manual: section.target,
      score: (index === 0 && isDefinition(section) ? SCORE.definition : sectionScore(terms, section)) + 1 / (index + 1),
    }));
}

function sectionScore(terms: readonly string[], { target, page, title }: Section): number {
  // A setting of the same name comes before these headings, because there the user can act.
  if (isExact(terms, title) && !/^(configuration|concepts)#/.test(target)) {
    return SCORE.exactHeading;
  }
  if (containsAll(terms, title)) {
    return SCORE.heading;
  }
  return terms.length > 1 && containsAll(terms, `${page} ${title}`) ? SCORE.headingAndPage : SCORE.sectionText;
}

function sectionTitle({ page, title }: Section): { title: string; detail: string | undefined } {
  return { title, detail: page === title ? undefined : page };
}
