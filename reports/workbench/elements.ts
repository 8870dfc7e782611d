/**
 * Returns an element of the workbench. Throws if it is missing, which means that the HTML and the script are from
 * different builds.
 */
export function byId<T extends HTMLElement = HTMLElement>(id: string): T {
  const found = document.getElementById(id);
  if (found === null) throw new Error(`the workbench has no element #${id}`);
  return found as T;
}

/** Sets an element's HTML only if it has changed, so that focus is kept and screen readers do not repeat it. */
export function setHtml(element: HTMLElement, markup: string): void {
  if (written.get(element) === markup) return;
  written.set(element, markup);
  element.innerHTML = markup;
}
const written = new WeakMap<HTMLElement, string>();

export function setText(element: HTMLElement, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}
