import { type ManualIndex, ManualSearch, type Match } from "../search/manual-search";

const RESULTS_MAX = 8;

/**
 * Makes the search box of a page of the manual work. The index is loaded when the box first gets the focus.
 *
 * @param base the address of a file in the manual's top folder
 */
export function addSearchBox(box: HTMLElement, base: URL): void {
  const input = box.querySelector("input")!;
  const status = box.querySelector<HTMLElement>("[role=status]")!;
  const list = box.querySelector("ul")!;
  let loading: Promise<ManualSearch> | undefined;

  const showResults = async (): Promise<void> => {
    box.classList.toggle("is-open", input.value.trim() !== "");
    status.textContent = "Searching…";
    try {
      const manual = await (loading ??= load(base));
      const matches = manual.search(input.value, RESULTS_MAX);
      list.replaceChildren(...matches.map((match) => resultItem(match, base)));
      status.textContent = matches.length === 0 ? "Nothing found. Try other words." : "";
    } catch (error) {
      loading = undefined;
      status.textContent = `The search is unavailable. Is the node running? (${String(error)})`;
    }
  };
  const close = (): void => box.classList.remove("is-open");

  input.addEventListener("focus", showResults);
  input.addEventListener("input", showResults);
  list.addEventListener("click", close);
  box.addEventListener("keydown", async (event) => {
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      event.preventDefault();
      const stops: HTMLElement[] = [input, ...list.querySelectorAll("a")];
      const step = event.key === "ArrowDown" ? 1 : -1;
      stops.at((stops.indexOf(event.target as HTMLElement) + step) % stops.length)!.focus();
    } else if (event.key === "Enter" && event.target === input) {
      await showResults();
      list.querySelector("a")?.click();
    } else if (event.key === "Escape") {
      input.value = "";
      input.focus();
      close();
    } else if (event.key.length === 1 || event.key === "Backspace") {
      input.focus(); // typing continues after the arrow keys have moved the focus
    }
  });
  for (const type of ["pointerdown", "focusin"]) {
    addEventListener(type, ({ target }) => box.contains(target as Node) || close());
  }
  addEventListener("keydown", (event) => {
    const isShortcut = event.ctrlKey || event.metaKey ? event.key === "k" : event.key === "/" && event.target !== input;
    if (isShortcut) {
      event.preventDefault();
      input.focus();
      input.select();
    }
  });
}

async function load(base: URL): Promise<ManualSearch> {
  const response = await fetch(new URL("search.json", base));
  if (!response.ok) {
    throw new Error(`status ${response.status}`);
  }
  return new ManualSearch((await response.json()) as ManualIndex);
}

function resultItem({ target, title, page, excerpt }: Match, base: URL): HTMLLIElement {
  const part = (tag: string, text: string): HTMLElement =>
    Object.assign(document.createElement(tag), { textContent: text });
  const link = document.createElement("a");
  link.href = new URL(target.replace(/(#|$)/, ".html$1"), base).href;
  link.append(part("strong", title), " ", part("span", page === title ? "" : page), part("p", excerpt));
  const item = document.createElement("li");
  item.append(link);
  return item;
}
