/** Copies a text. A page that came by plain HTTP from another machine has no clipboard, but can copy a selection. */
export async function copy(text: string, button: HTMLElement): Promise<boolean> {
  if (isSecureContext && self === top) {
    await navigator.clipboard.writeText(text);
    return true;
  }
  const area = Object.assign(document.createElement("textarea"), { value: text, readOnly: true, className: "hidden-text" });
  button.after(area); // nothing outside of an open dialog can be selected
  area.select();
  const isCopied = document.execCommand("copy");
  area.remove();
  button.focus();
  return isCopied;
}
