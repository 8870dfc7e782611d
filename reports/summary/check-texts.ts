/** Formats the result of a check so that each fact appears once. All reports share these lines. */
import { typeAndScope } from '../../sim/base/check-type.ts';
import type { Measurement, Verdict } from '../../sim/check/core/verdict.ts';
import { grouped, length, withUnits } from '../../explain/base/quantity.ts';
import { outageText } from './outage-text.ts';
import { number, percent } from './tables.ts';

type CheckResult = Pick<
  Verdict,
  'check' | 'scope' | 'status' | 'message' | 'measured' | 'pending' | 'scopes' | 'components' | 'outage'
>;

/** Returns `recovery time: 25 s (required ≤ 2 s)`. It leaves out a metric that has the name of the check. */
function formatMeasurement(
  { metric, value, comparison, exclusive, threshold, unit, window }: Measurement,
  check: string,
): string {
  const rough = (amount: number): string =>
    unit === 'us'
      ? amount === 0
        ? '0 s'
        : length(Math.round(amount))
      : unit === 'ratio'
        ? percent(amount, 2)
        : number(amount);
  const exact = (amount: number): string =>
    unit === 'us' ? `${grouped(Math.round(amount))} µs` : unit === 'ratio' ? percent(amount, 6) : String(amount);
  // Rounding must not make a value that misses its threshold look equal to it.
  const format = value !== null && value !== threshold && rough(value) === rough(threshold) ? exact : rough;
  const sign = exclusive === true ? comparison[0] : comparison === '<=' ? '≤' : '≥';
  const worst = window === undefined ? '' : ` in the worst ${length(window)}`;
  const label = metric === check && worst === '' ? '' : `${withUnits(metric)}${worst}: `;
  return `${label}${value === null ? (unit === 'us' ? 'not reached' : 'no value') : format(value)} (required ${sign} ${format(threshold)})`;
}

const SCALES: Readonly<Record<string, number>> = { '%': 0.01, ms: 1e3, s: 1e6, min: 6e7, h: 3.6e9 };
/** A message may round a value to three digits. */
const ROUNDING = 0.005;

/** Returns whether a message gives the measured value and its threshold. The message of a custom check may not. */
function isStatedIn(message: string, { value, threshold }: Measurement): boolean {
  const amounts = [...message.matchAll(/(\d+(?:\.\d+)?) ?(%|(?:ms|s|min|h)\b)?/g)].map(
    ([, digits, unit = '']) => Number(digits) * (SCALES[unit] ?? 1),
  );
  return [value ?? threshold, threshold].every((one) =>
    amounts.some((amount) => Math.abs(amount - one) <= one * ROUNDING),
  );
}

/** A measurement is enough for a check that held. Otherwise the message comes first. */
function resultTexts({ check, status, measured }: CheckResult, message: string): readonly string[] {
  const sentence = withUnits(message);
  if (measured === undefined) return [sentence];
  const measurement = formatMeasurement(measured, check);
  if (status === 'held') return [measurement];
  return isStatedIn(sentence, measured) ? [sentence] : [sentence, measurement];
}

/**
 * The message of a check with scopes joins theirs. Whatever it adds to them comes last. A scope with another status than
 * the check is marked and listed after the others, unless its measurement shows that status.
 */
function scopeTexts(
  { check, status, message }: CheckResult,
  scopes: NonNullable<Verdict['scopes']>,
): readonly string[] {
  const relevant = scopes.filter(({ irrelevant }) => irrelevant !== true);
  const added = scopes.reduce((rest, one) => rest.replace(`${one.scope}: ${one.message}`, ''), message);
  const mark = (one: Verdict): string =>
    one.status === status || one.measured !== undefined ? '' : ` (${one.status})`;
  const listed = (relevant.length === 0 ? scopes : relevant).toSorted(
    (a, b) => Number(mark(a) !== '') - Number(mark(b) !== ''),
  );
  return [
    ...listed.flatMap((one) =>
      resultTexts({ ...one, check }, one.message).map((text) => `${one.scope}${mark(one)}: ${text}`),
    ),
    withUnits(added.replace(/^[;., ]+/, '')),
  ];
}

/**
 * Returns the result of a check, or of each of its scopes, followed by its pending work and its components. `sentence`
 * replaces the message of a check without scopes.
 */
export function checkTexts(verdict: CheckResult, sentence = verdict.message): readonly string[] {
  const { scopes, pending = 0, components = [] } = verdict;
  const results = scopes === undefined ? resultTexts(verdict, sentence) : scopeTexts(verdict, scopes);
  const isPendingStated = results.some((text) => text.split(' ').includes(String(pending)));
  const isNamed = components.length === 0 || typeAndScope(verdict).scope === components.join(', ');
  return [
    ...results.filter((text) => text !== ''),
    ...(verdict.outage === undefined ? [] : [outageText(verdict.outage)]),
    ...(pending > 0 && !isPendingStated ? [`${grouped(pending)} still pending at the end`] : []),
    ...(isNamed ? [] : [`evaluated: ${components.join(', ')}`]),
  ];
}
