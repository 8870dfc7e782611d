/** Global keyboard shortcuts. They are disabled while a form field has the focus. */
export interface KeyActions {
  readonly [key: string]: () => void;
}

/** Elsewhere, the arrow keys belong to the control or the scrolling area that has the focus. */
const MOVES_SELECTION = 'body, #diagram, #minimap, #steps *, #events *';

export function listenForKeys(actions: KeyActions): void {
  document.addEventListener('keydown', (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    const { target } = event;
    if (target instanceof HTMLInputElement || target instanceof HTMLSelectElement) {
      if (event.key === 'Escape') target.blur();
      return;
    }
    if (event.key.startsWith('Arrow') && target instanceof Element && !target.matches(MOVES_SELECTION)) return;
    const action = actions[event.key];
    if (action === undefined) return;
    event.preventDefault();
    action();
  });
}

/** The maximum time between the digits of one number, in milliseconds. */
const DIGIT_GAP = 700;

/** Returns the actions for the digits. A digit continues the previous one if it follows quickly and the number is at most `most`. */
export function numberKeys(most: () => number, choose: (number: number) => void): KeyActions {
  let number = 0;
  let typedAt = -Infinity;
  const type = (digit: number): void => {
    const longer = number * 10 + digit;
    number = performance.now() - typedAt < DIGIT_GAP && longer <= most() ? longer : digit;
    typedAt = performance.now();
    choose(number);
  };
  return Object.fromEntries(Array.from({ length: 10 }, (_, digit) => [digit, () => type(digit)]));
}
