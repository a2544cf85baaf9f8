// This module imports no library, because maven.mjs needs it before the libraries are installed.
import { readdirSync } from "node:fs";
import { join, sep } from "node:path";
import { fileURLToPath } from "node:url";

export const REPOSITORY = fileURLToPath(new URL("../../..", import.meta.url));

/** The files that the manual is built from, relative to the repository. The `relais` launcher watches the same files. */
export function manualSources(repository) {
  const docs = readdirSync(join(repository, "docs"), { recursive: true })
    .map((name) => `docs/${name.split(sep).join("/")}`)
    .filter((path) => /\.(md|png|svg)$/.test(path) && !path.includes("/."));
  return [...docs.sort(), "CHANGELOG.md", "SECURITY.md"];
}
