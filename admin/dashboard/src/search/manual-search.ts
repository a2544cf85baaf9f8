import MiniSearch, { type SearchOptions, type SearchResult } from "minisearch";
import { search as english } from "../text/en/search";
import { MANUAL_KEYWORDS } from "./manual-keywords";
import { SUBJECTS } from "./subjects";
import { asksForDefinition, splitWords } from "./words";

/** A `target` is an argument for `manualUrl`. */
export type Section = { target: string; page: string; title: string; text: string };

/** The index that build/render-manual.mjs writes. */
export type ManualIndex = { sections: Section[]; settings: { name: string; target: string }[] };

export type Match = Section & { isSetting: boolean; excerpt: string };

type Document = Section & { id: number; keywords: string; isSetting: boolean };

/** Maps words that people search for to the words that the manual uses. */
const SYNONYMS = new Map(
  Object.entries({
    kb: "kib",
    mb: "mib",
    gb: "gib",
    acl: "access rule",
    ram: "memory",
    ssl: "tls",
    max: "maximum",
    min: "minimum",
    config: "configuration",
    keepalive: "keep alive",
    username: "user name",
    login: "sign",
    alert: "alarm",
    email: "e mail",
    postgre: "postgresql",
    forgot: "forgotten",
    cant: "cannot",
    big: "large",
  }),
);

const NAMES_SETTING = /\w[._-]\w/;
const GENERATED_PAGE = /^(configuration|commands|metrics)(#|$)/;
const SPECIALIZED_PAGE = /^(cloud|embedding|external-log|kubernetes|manager|performance|store|tenants)#/;

const QUERY_CHARACTERS_MAX = 200;
const EXCERPT_CHARACTERS = 150;

/** The full-text search of the manual, for the manual's search box and the dashboard's search dialog. */
export class ManualSearch {
  readonly index: ManualIndex;
  private readonly documents: Document[];
  private readonly engine = new MiniSearch<Document>({
    fields: ["title", "keywords", "page", "text"],
    tokenize: termsOf,
    processTerm: (term): string => term,
  });

  constructor(index: ManualIndex) {
    this.index = index;
    this.documents = [
      ...index.sections.map((section) => ({ ...section, keywords: keywordsOf(section), isSetting: false })),
      ...index.settings.map(({ name, target }) => {
        return { target, title: name, page: "Setting", text: "", keywords: "", isSetting: true };
      }),
    ].map((document, id) => ({ ...document, id }));
    this.engine.addAll(this.documents);
  }

  /** Returns up to `limit` sections and settings, best first. */
  search(fullQuery: string, limit: number): Match[] {
    const query = fullQuery.slice(0, QUERY_CHARACTERS_MAX);
    return this.find(query)
      .map(({ id, score, terms }) => {
        const document = this.documents[id as number]!;
        return { document, terms, score: score * weight(document, query) };
      })
      .sort((first, second) => second.score - first.score)
      .slice(0, limit)
      .map(({ document, terms }) => ({ ...document, excerpt: excerpt(document.text, terms) }));
  }

  /** A section may lack one of three or more words. Typing errors are tolerated only if nothing else is found. */
  private find(query: string): SearchResult[] {
    const count = new Set(termsOf(query)).size;
    const required = count < 3 ? count : Math.ceil(count * 0.6);
    const options: SearchOptions = {
      boost: { title: 4, keywords: 3, page: 1.5 },
      prefix: (term, index, terms) => index === terms.length - 1 && !/^\d+$/.test(term),
      filter: ({ queryTerms }) => queryTerms.length >= required,
    };
    const found = this.engine.search(query, options);
    return found.length > 0
      ? found
      : this.engine.search(query, { ...options, fuzzy: (term) => (term.length > 4 ? 0.25 : false) });
  }
}

/** Splits a text into words, and reduces forms like "retain", "retained" and "retaining" to one term. */
function termsOf(text: string): string[] {
  return splitWords(text.replace(/can['’]t/gi, "cannot").replace(/['’]s\b/g, ""))
    .flatMap((word) => SYNONYMS.get(word)?.split(" ") ?? word)
    .map((word) => word.replace(/(?<=.{4})(ation|ing|ed|ie|e|y)$/, "").replace(/(?<=.{3})(.)\1$/, "$1"));
}

function keywordsOf({ target }: Section): string {
  return (Object.keys(SUBJECTS) as (keyof typeof SUBJECTS)[])
    .filter((name) => SUBJECTS[name].manual === target)
    .map((name) => english.subjects[name].keywords)
    .concat(MANUAL_KEYWORDS[target] ?? [])
    .join(", ");
}

/** Prefers an exact heading or keyword, and the explanation of a concept. Reference and specialized pages rank lower. */
function weight({ target, title, keywords, isSetting }: Document, query: string): number {
  const terms = termsOf(query).join();
  const isExact = (text: string): boolean => termsOf(text).join() === terms;
  if (isSetting) {
    const isNamed = isExact(title) || isExact(title.slice(title.lastIndexOf(".") + 1));
    return NAMES_SETTING.test(query) && isNamed ? 4 : NAMES_SETTING.test(query) ? 0.6 : 0.2;
  }
  if (MANUAL_KEYWORDS[target]?.split(", ").some(isExact)) {
    return 3;
  }
  if (GENERATED_PAGE.test(target)) {
    return /^\s*(relais|ctl) /.test(query) && [title, title.replace("relais ", "")].some(isExact) ? 3 : 0.25;
  }
  const forConcept = target.startsWith("concepts") ? (asksForDefinition(query) ? 3 : 1.3) : 1;
  const forPage = SPECIALIZED_PAGE.test(target) ? 0.5 : target.includes("#") ? 1 : 1.3;
  return forConcept * forPage * ([title, ...keywords.split(", ")].some(isExact) ? 1.5 : 1);
}

/** Returns the sentence with the most terms, or its beginning. */
function excerpt(text: string, terms: readonly string[]): string {
  let best = { sentence: "", count: -1 };
  for (const sentence of text.split(/(?<=[.?!]) |\n/)) {
    const words = termsOf(sentence);
    const count = terms.filter((term) => words.includes(term)).length;
    best = count > best.count ? { sentence, count } : best;
  }
  const { sentence } = best;
  return sentence.length > EXCERPT_CHARACTERS ? `${sentence.slice(0, EXCERPT_CHARACTERS).trimEnd()}…` : sentence;
}
