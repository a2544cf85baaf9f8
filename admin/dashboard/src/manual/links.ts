import { ROOT } from "../root";

/** The address of a page or section of the manual. A target is a path below docs/ without `.md`, like `tls#renewal`. */
export function manualUrl(target: string): string {
  return `${ROOT}/manual/${target.replace(/(#|$)/, ".html$1")}`;
}
