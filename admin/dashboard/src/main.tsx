import "@fontsource-variable/inter/wght.css";
import "./ui/tokens.css";
import "./ui/ui.css";
import "./frame/frame.css";
import { render } from "preact";
import { askTabs } from "./api/session";
import { followWhileSignedIn } from "./api/live";
import { askWho } from "./api/who";
import { App } from "./frame/App";
import { loadLanguage } from "./text";
import { drawTheme } from "./theme";

// These addresses are relative to the first page, and browsers read them again on later ones.
for (const link of document.querySelectorAll<HTMLLinkElement>("link[rel$=icon], link[rel=manifest]")) {
  link.setAttribute("href", link.href);
}
drawTheme();
followWhileSignedIn();
await Promise.all([loadLanguage(), askTabs()]);
void askWho();
render(<App />, document.getElementById("app")!);
