/** Renders the checks of each variant with their measured values and verdicts. */
import type { Design } from '../../design/core/design.ts';
import type { MapData } from '../map/map-data.ts';
import { html, isolated, withCode, type Markup } from '../base/markup.ts';
import type { CheckResult, Outcome } from './messages.ts';
import { counted } from '../../explain/base/quantity.ts';
import { clock, listed } from './format.ts';

export const MARKS = { held: '✓', violated: '✗', undecided: '?' } as const;

/** Mentions the design's `expect` section only if it asks for a violation. An unwanted violation needs no remark. */
function expectationText(isViolated: boolean, isExpected: boolean): string {
  if (isViolated) return isExpected ? ', as the design expects' : '';
  return isExpected ? '' : ', but the design expects a violation';
}

/** Returns a check as it is written in the YAML, such as `latency: p99 <= 250ms`. */
function writtenOf({ check, type, scope }: CheckResult, design: Design, text: string): string {
  const place = design.places[`promises.${type}`];
  const line = place === undefined ? undefined : text.split('\n')[place.line - 1];
  const written = line === undefined ? undefined : /^\s*([^{}#]*?)\s*(#.*)?$/.exec(line)?.[1];
  const suffix = scope === undefined || written?.endsWith(` for ${scope}`) === true ? '' : ` (${scope})`;
  // A list can have several items for one check, and the place is that of the last.
  return written === undefined || /^$|^-|:$/.test(written) ? check : `${written}${suffix}`;
}

export function checksMarkup(outcomes: readonly Outcome[], chosen: number, design: Design, text: string): Markup {
  const shown = outcomes[chosen];
  if (shown === undefined || shown.promises.length === 0)
    return html`<p class="quiet">
      This design has no checks. Add a <code>checks:</code> section with, for example,
      <code>latency: p99 &lt;= 250ms</code>.
    </p>`;
  return html`<ul>
    ${shown.promises.map((kept) => checkMarkup(kept, { map: shown.map, expects: chosen === 0 }, writtenOf(kept, design, text)))}
  </ul>`;
}

/** `expects` is true for the first variant, because the design's `expect` section applies only to that one. */
function checkMarkup(
  { check, status, measured, isExpected, from }: CheckResult,
  { map, expects }: { readonly map: MapData; readonly expects: boolean },
  written: string,
): Markup {
  const expected = expects ? expectationText(status === 'violated', isExpected) : '';
  const jump =
    from === undefined
      ? ''
      : html` <button type="button" class="link" data-at="${from}" data-check="${check}">
          ${from < map.end ? `from ${clock(from, map.end)}` : 'found at the end'}
        </button>`;
  return html`<li class="${status}">
    <span class="mark" aria-hidden="true">${MARKS[status]}</span>
    <div>
      <strong>${isolated(written)}</strong> <em>${status}${expected}</em>${jump}
      <p>${withCode(measured)}</p>
    </div>
  </li>`;
}

export const warningsMarkup = ({ warnings }: Pick<Outcome, 'warnings'>): Markup =>
  html`${warnings.map((warning) => html`<p class="warning">${withCode(warning)}</p>`)}`;

/** A run is green only if every check held without a warning. */
export function verdictTone({ promises, warnings }: Outcome): 'good' | 'warn' | 'bad' {
  if (promises.some(({ status }) => status === 'violated')) return 'bad';
  return warnings.length > 0 || promises.some(({ status }) => status !== 'held') ? 'warn' : 'good';
}

/** Summarises the verdicts: `1 of 3 checks violated, as the design expects`. */
export function verdictText({ promises, isExpected, warnings }: Outcome, expects: boolean): string {
  const of = (status: CheckResult['status']): number => promises.filter((one) => one.status === status).length;
  const undecided = of('undecided') > 0 ? `, ${of('undecided')} undecided` : '';
  const summary =
    of('violated') === 0
      ? undecided === ''
        ? 'All checks held'
        : 'No checks violated'
      : `${of('violated')} of ${counted(promises.length, 'check')} violated`;
  // An undecided run misses every expectation, also that all checks hold.
  const isDecided = of('violated') > 0 || undecided === '';
  const expected = expects && isDecided ? expectationText(of('violated') > 0, isExpected) : '';
  const warned = warnings.length === 0 ? '' : `; ${counted(warnings.length, 'warning')}`;
  return (promises.length === 0 ? 'No checks' : `${summary}${undecided}${expected}`) + warned;
}

/** Renders a card for each variant, with its violated checks. The charts overlay their lines. */
export function variantsMarkup(
  outcomes: readonly Outcome[],
  chosen: number,
  expected: number,
  fixError?: string,
): Markup {
  if (expected < 2) return html``;
  const cards = outcomes.map((outcome, i) => {
    const broken = outcome.promises.filter(({ status }) => status === 'violated').map(({ check }) => check);
    const isUndecided = broken.length === 0 && outcome.promises.some(({ status }) => status === 'undecided');
    const passed = outcome.promises.length === 0 ? 'no checks' : '✓ all checks held';
    const verdict = broken.length > 0 ? `✗ violated: ${listed(broken)}` : isUndecided ? '? undecided' : passed;
    return html`<button type="button" class="variant" data-variant="${i}" aria-pressed="${String(i === chosen)}">
      <strong>${isolated(outcome.title)}</strong>
      <span class="${broken.length > 0 ? 'bad' : isUndecided ? 'quiet' : 'good'}">${verdict}</span>
    </button>`;
  });
  const waiting = Array.from(
    { length: expected - outcomes.length },
    () =>
      html`<span class="variant waiting"
        >${fixError === undefined ? 'No result yet' : withCode(`The fix in the comment does not apply. ${fixError}`)}</span
      >`,
  );
  return html`${cards}${waiting}`;
}
