import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

export default defineConfig(
  js.configs.recommended,
  typescript.configs.recommended,
  { files: ["**/*.{js,jsx,mjs,cjs}"], ignores: ["admin/dashboard/{src,public}/**"], languageOptions: { globals: globals.node } },
  { files: ["admin/dashboard/{src,public}/**/*.{js,jsx,mjs}"], languageOptions: { globals: globals.browser } },
);
