/** Makes a time in the evidence move the cursor, and a source location expand its code. */
import type { Panes } from '../panes.ts';

export function linkEvidence(panes: Panes | undefined): void {
  const section = document.getElementById('evidence');
  section?.addEventListener('click', ({ target }) => {
    const { at, frame } = (target as Element).closest('button')?.dataset ?? {};
    if (at !== undefined && panes !== undefined) {
      panes.list.goToTime(Number(at));
      document.getElementById('event-list')?.scrollIntoView({ block: 'center' });
    }
    if (frame === undefined) return;
    for (const excerpt of section.querySelectorAll('details')) excerpt.open = excerpt.dataset['location'] === frame;
    section.querySelector('[open]')?.scrollIntoView({ block: 'nearest' });
  });
}
