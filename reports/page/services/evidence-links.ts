/** Makes a time in the evidence move the cursor, and a source location expand its code. */
import type { Panes } from '../panes.ts';

export function linkEvidence(panes: Panes | undefined): void {
  const code = document.getElementById('code');
  const follow = ({ target }: Event): void => {
    const { at, frame } = (target as Element).closest('button')?.dataset ?? {};
    if (at !== undefined) panes?.list.goToTime(Number(at));
    if (frame === undefined || code === null) return;
    for (const excerpt of code.querySelectorAll('details')) excerpt.open = excerpt.dataset['location'] === frame;
    code.querySelector('[open]')?.scrollIntoView({ block: 'nearest' });
  };
  for (const section of [document.getElementById('evidence'), code]) section?.addEventListener('click', follow);
}
