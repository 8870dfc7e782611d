/** Turns the panels of a report into tabs. Without the script, and in print, the panels follow each other. */
import { button } from './forms.ts';

const panels = (): HTMLElement[] => [...document.querySelectorAll<HTMLElement>('[data-tab]')];

export function mountTabs(): void {
  const tabs = panels().map((panel, i): HTMLElement => {
    const tab = button(panel.dataset['tab'] ?? '', () => {
      openTabOf(panel);
      // On the first screen, the tabs are at the bottom edge.
      scrollBy(0, Math.max(0, tab.getBoundingClientRect().top - innerHeight / 3));
    });
    tab.id = `tab-${i}`;
    tab.role = 'tab';
    panel.id = `panel-${i}`;
    panel.role = 'tabpanel';
    tab.setAttribute('aria-controls', panel.id);
    panel.setAttribute('aria-labelledby', tab.id);
    tab.addEventListener('keydown', (event) => {
      const next = { ArrowLeft: i - 1, ArrowRight: (i + 1) % tabs.length, Home: 0, End: -1 }[event.key];
      if (next === undefined) return;
      event.preventDefault();
      tabs.at(next)?.focus();
      tabs.at(next)?.click();
    });
    return tab;
  });
  document.getElementById('tabs')?.append(...tabs);
  openTabOf(panels()[0]);
  addEventListener('hashchange', ({ newURL }) => showAnchor(new URL(newURL).hash));
}

/** Opens the tab that contains the element, if there is one. */
export function openTabOf(target: Element | null | undefined): void {
  const open = target?.closest('[data-tab]');
  if (!open) return;
  for (const [i, panel] of panels().entries()) {
    panel.classList.toggle('is-closed', panel !== open);
    const tab = document.getElementById(`tab-${i}`) as HTMLElement;
    tab.ariaSelected = String(panel === open);
    tab.tabIndex = panel === open ? 0 : -1;
  }
}

/** Follows a fragment such as `#checks`. */
export function showAnchor(hash: string): void {
  const target = document.getElementById(hash.slice(1));
  openTabOf(target);
  target?.scrollIntoView();
}
