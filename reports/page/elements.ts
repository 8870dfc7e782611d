/** Returns the element with this id if it has the expected type. */
export function element<T extends HTMLElement>(id: string, type: new () => T): T | undefined {
  const found = document.getElementById(id);
  return found instanceof type ? found : undefined;
}

/** Creates an element with a class and text. The text is never parsed as HTML, so it may be untrusted. */
export function makeElement<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  className: string,
  text = '',
): HTMLElementTagNameMap[K] {
  const child = document.createElement(tag);
  if (className !== '') child.className = className;
  if (text !== '') child.textContent = text;
  return child;
}
