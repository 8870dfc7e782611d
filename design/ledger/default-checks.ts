/** The default checks of the ledger. They report the lost, repeated and stuck work that no listed check has reported. */
import { diagnostic, type Diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { onePerSubject, type Warning } from '../../sim/base/diagnostics/warning.ts';
import type { RunView, Verdict } from '../../sim/index.ts';
import type { Account } from './account.ts';
import type { Entry } from './entry.ts';
import type { Balance } from './run-ledger.ts';
import { requireFullHistory } from './settlement.ts';
import { duplicateWitness, lossWitness } from './witnesses.ts';

export interface AccountBalance {
  readonly account: Account;
  readonly balance: Balance;
}

/** Keeps the work of the requests that users saw succeed. */
export const promised = ({ account, balance }: AccountBalance): AccountBalance => ({
  account,
  balance: balance.where(({ isPromised }) => isPromised),
});

/** `covered` has what the listed checks have read. */
export function ledgerDiagnostics(
  all: readonly AccountBalance[],
  covered: readonly AccountBalance[],
  verdicts: readonly Verdict[],
  view: RunView,
): readonly Diagnostic[] {
  const owed = all.map(promised);
  const explained = [...covered, ...owed.filter(({ account }) => hasViolatedData(account, verdicts))];
  const reported = new Set(
    explained.flatMap(({ balance }) => balance.losses.flatMap(({ items }) => items.map(({ entry }) => entry))),
  );
  const violations = [
    ...owed.flatMap((one) => losses(one, reported, view)),
    ...all.flatMap((one) => duplicates(one, covered)),
  ];
  // Reports show the operations of a witness.
  if (violations.length > 0) requireFullHistory(view);
  const unchecked = owed.filter(({ account }) => !covered.some((one) => one.account === account));
  const gaps = [...unchecked.flatMap(unreadable), ...unreportedRisks(owed, verdicts)];
  return [...violations, ...(view.steadyState?.lasting(gaps, verdicts) ?? [])];
}

/** A lost write also shows as a stale read, a discarded concurrent write or a second primary. */
const hasViolatedData = ({ name, unit }: Account, verdicts: readonly Verdict[]): boolean =>
  unit === 'writes' &&
  verdicts.some(
    ({ status, kind, components }) => status === 'violated' && kind !== 'slo' && components?.includes(name),
  );

/** Reports each lost request once, and adds it to `reported`. Each cause has its own diagnostic. */
function losses({ account, balance }: AccountBalance, reported: Set<Entry>, view: RunView): readonly Diagnostic[] {
  const fresh = balance.losses.filter(({ items }) => items.some(({ entry }) => !reported.has(entry)));
  for (const { entry } of fresh.flatMap(({ items }) => items)) reported.add(entry);
  return [...Map.groupBy(fresh, ({ items }) => items[0]?.cause?.key)].flatMap(([cause, alike]) => {
    const witness = lossWitness(account, balance, view, alike);
    if (witness === undefined) return [];
    const { sentence, ...evidence } = view.withLossCause?.(witness) ?? witness;
    return diagnostic('lost-work', account.name, sentence, { evidence, ...(cause !== undefined && { cause }) });
  });
}

/** An effect must not happen twice even if its request has failed. */
function duplicates({ account, balance }: AccountBalance, covered: readonly AccountBalance[]): Diagnostic | [] {
  const checked = new Set(covered.flatMap((one) => (one.account === account ? one.balance.repeats : [])));
  const unchecked = balance.repeats.filter((item) => !checked.has(item));
  const witness = duplicateWitness(account, balance, unchecked);
  if (witness === undefined) return [];
  const { sentence, ...evidence } = witness;
  return diagnostic('repeated-work', account.name, sentence, { evidence });
}

function unreadable({ account: { name, unit }, balance }: AccountBalance): Diagnostic | [] {
  const count = balance.count('unknown');
  if (count === 0 || unit === 'effects') return [];
  const message = `${count} acknowledged ${unit} of ${name} cannot be read at the end of the run; let its faults heal`;
  return diagnostic('stuck-work', name, message, { cause: 'unreadable' });
}

function unreportedRisks(all: readonly AccountBalance[], verdicts: readonly Verdict[]): readonly Warning[] {
  const reported = verdicts
    .flatMap((one): readonly Verdict[] => (one.status === 'undecided' ? (one.scopes ?? [one]) : []))
    .flatMap(({ risks = [] }) => risks);
  const isNew = ({ code, subject }: Warning): boolean =>
    !reported.some((one) => one.code === code && one.subject === subject);
  return onePerSubject(all.flatMap(({ balance }) => [...balance.pendingRisks, ...balance.failingJobs])).filter(isNew);
}
