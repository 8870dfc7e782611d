/** Keeps the keyboard's place when an action redraws or hides the control that has the focus. */

const CONTROLS = 'button, a[href], input, select, summary, [tabindex]';

/** The attributes by which a control is recognised after a redraw. */
const identityOf = (control: Element): string =>
  [control.tagName, control.getAttribute('name'), JSON.stringify((control as HTMLElement).dataset)].join();

/** The same control gets the focus back, or else the first one in the nearest element that is still there. */
export function keepFocus(): void {
  let focused: Element | undefined;
  let ancestors: Element[] = [];
  document.addEventListener('focusin', ({ target }) => {
    focused = target as Element;
    ancestors = [];
    for (let parent = focused.parentElement; parent !== null; parent = parent.parentElement) ancestors.push(parent);
  });
  document.addEventListener('pointerdown', () => (focused = undefined));
  new MutationObserver(() => {
    const lost = focused;
    if (
      lost === undefined ||
      lost.checkVisibility() ||
      ![document.body, lost].includes(document.activeElement as Element)
    )
      return;
    focused = undefined;
    for (const parent of ancestors) {
      const controls = [...parent.querySelectorAll<HTMLElement>(CONTROLS)].filter((one) => one.checkVisibility());
      const alike = controls.filter((one) => identityOf(one) === identityOf(lost));
      const next = alike.find(({ textContent }) => textContent === lost.textContent) ?? alike[0] ?? controls[0];
      if (next !== undefined) return next.focus({ preventScroll: true });
    }
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ['hidden'] });
}
