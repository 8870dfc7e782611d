/** Shows the original run and the edited run side by side, with the first event that differs. */
import { clipped, printable } from '../../explain/base/printable.ts';
import type { RunDifference } from '../../explain/facts/first-difference.ts';
import { grouped, instant } from '../../explain/base/quantity.ts';
import { truncate } from '../../sim/base/text.ts';
import { makeElement } from './elements.ts';
import type { Outcome } from './engine/messages.ts';

/** A short verdict and the CSS class for its colour. */
export interface VerdictLabel {
  readonly text: string;
  readonly look: 'held' | 'violated' | 'undecided';
}

const WORDS = { held: '✓ holds', violated: '✗ violated', undecided: '? undecided' } as const;

/** Formats a verdict: `✗ violated: linearizable`. */
const verdictOf = ({ status, check }: Outcome): VerdictLabel => ({
  text: check === undefined ? WORDS[status] : `${WORDS[status]}: ${printable(check)}`,
  look: status,
});

/** Describes the outcome, in the edited run, of the check that the original run violated. */
export function describeChange(recorded: Outcome, changed: Outcome): VerdictLabel {
  const property = recorded.status === 'violated' ? recorded.check : undefined;
  if (property === undefined) return verdictOf(changed);
  const { violated, undecided, neverHappened } = changed;
  const name = printable(property);
  if (violated.includes(property)) return { text: `✗ still violated: ${name}`, look: 'violated' };
  if (undecided.includes(property)) return { text: `? undecided: ${name}`, look: 'undecided' };
  if (violated.length > 0) {
    return { text: `✗ another failure: ${printable(violated.join(', '))}; holds: ${name}`, look: 'violated' };
  }
  // A `sometimes` check does not have to be met in every run.
  const remark = neverHappened.length === 0 ? '' : ` (not reached in this run: ${printable(neverHappened.join(', '))})`;
  return { text: `✓ holds: ${name}${remark}`, look: 'held' };
}

/** Replaces the verdict at the top with that of the edited run, or restores it if there is no label. */
export function showHeadline(label: VerdictLabel | undefined, outcome?: Outcome, edits: readonly string[] = []): void {
  document.getElementById('what-if-outcome')?.remove();
  if (label === undefined) return;
  const box = makeElement('div', `outcome is-${label.look}`);
  box.id = 'what-if-outcome';
  const head = makeElement('p', '');
  head.append(
    makeElement('span', `mark ${label.look}`, label.text),
    ' ',
    makeElement('span', 'quiet', `What if: ${printable(edits.join('; '))}`),
  );
  box.append(head, makeElement('p', 'sentence', clipped(printable(outcome?.sentence ?? ''), 600)));
  document.querySelector('.run-header')?.append(box);
}

export interface Compared {
  readonly recorded: Outcome;
  readonly changed: Outcome;
  readonly edits: readonly string[];
  readonly divergence: RunDifference | undefined;
  /** Selects a row of the edited run. */
  show(row: number): void;
}

export function comparison({ recorded, changed, edits, divergence, show }: Compared): HTMLElement {
  const frame = makeElement('div', 'compared');
  frame.append(
    side('Recorded', verdictOf(recorded), '', recorded),
    side('Changed', describeChange(recorded, changed), edits.map(printable).join('; '), changed),
    difference(recorded, changed, divergence, show),
  );
  return frame;
}

function side(title: string, statusLine: VerdictLabel, remark: string, outcome: Outcome): HTMLElement {
  const box = makeElement('div', `side is-${statusLine.look}`);
  const head = makeElement('p', '');
  head.append(makeElement('span', 'quiet', `${title} `), makeElement('span', 'edits', remark));
  const facts = `digest ${outcome.digest} · ${grouped(outcome.events)} events`;
  box.append(head, makeElement('p', `mark ${statusLine.look}`, statusLine.text));
  box.append(
    makeElement('p', 'said', clipped(printable(outcome.sentence), 600)),
    makeElement('p', 'quiet facts-line', facts),
  );
  return box;
}

function difference(
  recorded: Outcome,
  changed: Outcome,
  divergence: RunDifference | undefined,
  show: (row: number) => void,
): HTMLElement {
  const box = makeElement('div', 'parting');
  if (divergence === undefined) {
    const same = recorded.digest === changed.digest;
    box.append(makeElement('p', 'quiet', same ? 'The runs are identical.' : 'No recorded event differs.'));
    return box;
  }
  const { first, second, same } = divergence;
  const at = Math.min(first?.at ?? Infinity, second?.at ?? Infinity);
  const head = makeElement('p', '');
  head.append(
    `First difference at ${instant(at)} `,
    makeElement('span', 'quiet', `after ${grouped(same)} identical events`),
  );
  if (second !== undefined) {
    const jump = makeElement('button', 'plain', 'show');
    jump.type = 'button';
    jump.addEventListener('click', () => show(second.row));
    head.append(' ', jump);
  }
  box.append(head, describe('recorded', first), describe('changed', second));
  return box;
}

function describe(which: string, event: RunDifference['first']): HTMLElement {
  const line = makeElement('p', 'mono');
  const text = event === undefined ? 'no more events' : `${instant(event.at)}  ${truncate(event.text, 90)}`;
  line.append(makeElement('span', 'quiet', `${which}  `), text);
  return line;
}
