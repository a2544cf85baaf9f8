/** The path prefix of a proxy, like `/relais`; empty: there is none. The built scripts are in `assets/` below it. */
export const ROOT: string = /^(.*)\/assets\/[^/]+$/.exec(new URL(import.meta.url).pathname)?.[1] ?? "";

/** A name as a part of a path. Browsers take `.` and `..` out of a path, however they are encoded. */
export function segment(name: string): string {
  if (name === "login-time") {
    return "login%2Dtime"; // unencoded, `users/login-time` is another endpoint
  }
  return name === "." || name === ".." ? `=${name}` : encodeURIComponent(name);
}
