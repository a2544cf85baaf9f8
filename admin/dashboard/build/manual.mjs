// Writes the manual to `manual/` in the built dashboard. Text files are stored only in compressed form, to keep the jar small.
// This step runs after compress.mjs, so files.txt does not list the manual, and a node does not look at it when it starts.
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { constants, gzipSync } from "node:zlib";
import { build } from "vite";
import { REPOSITORY } from "./manual-sources.mjs";
import { renderManual } from "./render-manual.mjs";

const out = process.env["RELAIS_DASHBOARD_OUT"] ?? "target/web";

const font = readdirSync(join(out, "assets")).find((name) => /^inter-latin-wght-normal-.*\.woff2$/.test(name));
if (!font) {
  throw new Error(`The manual uses the dashboard's Inter font, which is missing in ${join(out, "assets")}`);
}
const fontFace = `@font-face { font-family: "Inter Variable"; font-weight: 100 900; font-display: swap; src: url(../assets/${font}); }`;
const styles = ["src/ui/tokens.css", "src/manual/manual.css"].map((file) => readFileSync(file, "utf8"));

const [script] = await build({
  configFile: false,
  publicDir: false,
  logLevel: "warn",
  build: { write: false, target: "es2023", lib: { entry: "src/manual/page.ts", formats: ["es"] }, rolldownOptions: { output: { minify: true } } },
});

const files = renderManual(REPOSITORY)
  .set("manual.css", [fontFace, ...styles].join("\n"))
  .set("page.js", script.output[0].code)
  .set("theme.js", readFileSync("src/manual/theme.js"));
for (const [path, contents] of files) {
  const file = join(out, "manual", path);
  mkdirSync(dirname(file), { recursive: true });
  if (path.endsWith(".png")) {
    writeFileSync(file, contents);
  } else {
    writeFileSync(`${file}.gz`, gzipSync(contents, { level: constants.Z_BEST_COMPRESSION }));
  }
}
