/** What a check says that found nothing to judge: never that its promise held. */
import { hint } from '../../base/nearest.ts';
import type { Operation } from '../../history/operation.ts';
import type { Verdict } from './verdict.ts';

/** Undecided, because nothing in the run was of the check's concern; `why` says what was missing. */
export const nothingJudged = ({ name, kind }: { name: string; kind: Verdict['kind'] }, why: string): Verdict => ({
  check: name,
  kind,
  status: 'undecided',
  unjudged: true,
  message: `nothing to judge: ${why}`,
});

/** Who holds in a run that ended before these faults (ids) began has not been judged under them. What happened, happened. */
export function withoutFaults(verdicts: readonly Verdict[], late: readonly string[]): readonly Verdict[] {
  if (late.length === 0) return verdicts;
  const why = `${listed(late, 'and')} would have begun after the end of the run`;
  return verdicts.map((verdict) =>
    verdict.kind === 'sometimes' ? verdict : undecidedIfHeld(verdict, `${why}; without, ${verdict.message}`),
  );
}

/** Changes `held` to `undecided`, with this message. Other verdicts are unchanged. */
export function undecidedIfHeld(verdict: Verdict, message: string): Verdict {
  if (verdict.status !== 'held') return verdict;
  const { scopes: _scopes, measured: _measured, ...rest } = verdict;
  return { ...rest, status: 'undecided', unjudged: true, message };
}

const listed = (names: readonly string[], last: string): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${last} ${names.at(-1)}`;

const MOST_NAMES = 6;

/** That none of these operations was answered, and what clients did instead: a name that differs shows at once. */
export function noneAnswered(wanted: readonly string[], operations: readonly Operation[]): string {
  const counts = new Map<string, number>();
  for (const { f } of operations) counts.set(f, (counts.get(f) ?? 0) + 1);
  const none = `no ${listed(wanted, 'or')} was answered`;
  if (counts.size === 0) return `${none}, clients began no operation`;
  const names = [...counts.keys()];
  const done = names.slice(0, MOST_NAMES).map((name) => `${counts.get(name)} ${name}`);
  if (names.length > MOST_NAMES) done.push(`${names.length - MOST_NAMES} other kinds`);
  const near = names.map((name) => (wanted.includes(name) ? '' : hint(name, wanted))).find((text) => text !== '');
  return `${none}, clients began ${listed(done, 'and')}${near ?? ''}`;
}
