/** What was promised, what was measured, and whether it held: for each variant. */
import type { Design } from '../../design/index.ts';
import type { MapData } from '../map/map-data.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import type { Kept, Outcome } from './messages.ts';
import { areasOf } from './timeline.ts';
import { clock, listed } from './format.ts';

const MARKS = { held: '✓', violated: '✗', undecided: '?' } as const;
const WORDS = { held: 'held', violated: 'broken', undecided: 'undecided' } as const;

/** As its author wrote it: `latency: 99% within 250ms`. */
function writtenOf(check: string, design: Design, text: string): string {
  const place = design.places[`promises.${check.replace(/ \(.*\)$/, '')}`];
  const line = place === undefined ? undefined : text.split('\n')[place.line - 1];
  const written = line === undefined ? undefined : /^\s*([^{}#]*?)\s*(#.*)?$/.exec(line)?.[1];
  const scope = / \(.*\)$/.exec(check)?.[0] ?? '';
  return written === undefined || written === '' || written.endsWith(':') ? check : `${written}${scope}`;
}

export function promisesMarkup(outcomes: readonly Outcome[], chosen: number, design: Design, text: string): Markup {
  const shown = outcomes[chosen];
  if (shown === undefined || shown.promises.length === 0)
    return html`<p class="quiet">
      Nothing is promised. Write <code>promises:</code> and, for example, <code>latency: 99% within 250ms</code>.
    </p>`;
  return html`<ul>
    ${shown.promises.map((kept) => promiseMarkup(kept, { map: shown.map, expects: chosen === 0 }, writtenOf(kept.check, design, text)))}
  </ul>`;
}

/** `expects`: what the document expects is said of its first values. */
function promiseMarkup(
  { status, measured, isExpected, from }: Kept,
  { map, expects }: { readonly map: MapData; readonly expects: boolean },
  written: string,
): Markup {
  const expected = !expects
    ? ''
    : isExpected
      ? status === 'violated'
        ? ', as expected'
        : ''
      : ', which is not as expected';
  const jump =
    from === undefined
      ? ''
      : html` <button type="button" class="link" data-at="${from}">from ${clock(from, map.end)}</button>`;
  return html`<li class="${status}">
    <span class="mark" aria-hidden="true">${MARKS[status]}</span>
    <div>
      <strong>${isolated(written)}</strong> <em>${WORDS[status]}${expected}</em>${jump}
      <p>${isolated(measured)}</p>
    </div>
  </li>`;
}

/** `1 of 3 promises broken, as expected`. */
export function verdictText({ promises, isExpected }: Outcome, expects: boolean): string {
  const of = (status: Kept['status']): number => promises.filter((one) => one.status === status).length;
  const undecided = of('undecided') > 0 ? `, ${of('undecided')} undecided` : '';
  const told =
    of('violated') === 0
      ? undecided === ''
        ? 'Every promise held'
        : 'No promise broken'
      : `${of('violated')} of ${promises.length} promises broken`;
  const expected = expects ? `, ${isExpected ? 'as expected' : 'not as expected'}` : '';
  return promises.length === 0 ? 'Nothing is promised' : `${told}${undecided}${expected}`;
}

const SMALL = { width: 220, height: 34 } as const;

/** Variants beside each other: how their users fared, and what broke. */
export function variantsMarkup(outcomes: readonly Outcome[], chosen: number, expected: number): Markup {
  if (expected < 2) return html``;
  const cards = outcomes.map((outcome, i) => {
    const broken = outcome.promises.filter(({ status }) => status === 'violated').map(({ check }) => check);
    const markup = areasOf(outcome, (at) => (SMALL.width * at) / outcome.map.end, {
      top: 2,
      bottom: SMALL.height,
    });
    const isUndecided = broken.length === 0 && outcome.promises.some(({ status }) => status === 'undecided');
    const verdict =
      broken.length > 0 ? `✗ broken: ${listed(broken)}` : isUndecided ? '? undecided' : '✓ every promise held';
    return html`<button type="button" class="variant" data-variant="${i}" aria-pressed="${String(i === chosen)}">
      <strong>${isolated(outcome.title)}</strong>
      <span class="${broken.length > 0 ? 'bad' : isUndecided ? 'quiet' : 'good'}">${verdict}</span>
      <svg viewBox="0 0 ${SMALL.width} ${SMALL.height}" preserveAspectRatio="none" aria-hidden="true">${markup}</svg>
    </button>`;
  });
  const waiting = Array.from(
    { length: expected - outcomes.length },
    () => html`<span class="variant waiting">runs …</span>`,
  );
  return html`${cards}${waiting}`;
}
