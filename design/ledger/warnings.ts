/** Warns about the work that users did not get, where no check of the design says so. */
import { sum } from '../../sim/base/collections.ts';
import type { RunView, Verdict } from '../../sim/index.ts';
import type { Account } from './account.ts';
import type { Balance } from './books.ts';
import { NO_CONSUMER } from './doubts.ts';
import type { Entry } from './entry.ts';

export interface AccountBalance {
  readonly account: Account;
  readonly balance: Balance;
}

/** A few dead letters are the purpose of a dead-letter queue. More than this share of the messages is an outage. */
const USUAL_DEAD_LETTERS = 0.1;
/** Optional calls keep failing if this share of the latest ones has failed. */
const LASTING_FAILURES = 0.1;
const LATEST_CALLS = 40;

/** `covered` has what the checks of the design have read. */
export function ledgerWarnings(
  all: readonly AccountBalance[],
  covered: readonly AccountBalance[],
  verdicts: readonly Verdict[],
  view: RunView,
): readonly string[] {
  const reported = new Set(
    covered.flatMap(({ balance }) => balance.losses.flatMap(({ items }) => items.map(({ entry }) => entry))),
  );
  const checked = new Set(covered.map(({ account }) => account));
  const doubts = new Set(all.flatMap(({ balance }) => balance.doubtsAboutPending));
  return [
    ...all.flatMap((one) => losses(one, reported)),
    ...all.flatMap((one) => (checked.has(one.account) ? [] : duplicates(one))),
    ...all.flatMap(deadLetters),
    ...all.flatMap((one) => optionalLosses(one, checked, view)),
    ...[...doubts]
      .filter((doubt) => doubt.startsWith(NO_CONSUMER) || !verdicts.some(({ message }) => message.includes(doubt)))
      .map((doubt) => `acknowledged work may never be done: ${doubt}`),
  ];
}

const adviceFor = ({ check }: Account): string =>
  check === undefined ? '' : `; no check covers them, so add \`${check}\``;

/** Warns once about each lost request, and adds it to `reported`. */
function losses({ account, balance }: AccountBalance, reported: Set<Entry>): string | [] {
  const fresh = balance.losses.filter(({ items }) => items.some(({ entry }) => !reported.has(entry)));
  if (fresh.length === 0) return [];
  for (const { entry } of fresh.flatMap(({ items }) => items)) reported.add(entry);
  const causes = fresh.map(({ cause, count }) => (fresh.length === 1 ? cause : `${count} ${cause}`)).join(', ');
  const lost = `${sum(fresh.map(({ count }) => count))} of ${balance.acknowledged}`;
  return `${lost} acknowledged ${account.unit} of ${account.name} are lost: ${causes}${adviceFor(account)}`;
}

/** A repeated message is part of at-least-once delivery, and so is a repeated output that stays in the system's own store or log. */
function duplicates({ account, balance }: AccountBalance): string | [] {
  const count = balance.count('repeated');
  if (count === 0 || account.unit !== 'effects' || account.keepers !== undefined) return [];
  return `${count} of ${balance.acknowledged} effects of ${account.name} happened more than once${adviceFor(account)}`;
}

function deadLetters({ account, balance }: AccountBalance): string | [] {
  const queue = 'queue' in account ? account.queue.deadLetters : undefined;
  const count = balance.count('deadLettered');
  if (typeof queue !== 'object' || queue.consumers?.length !== 0) return [];
  if (count <= USUAL_DEAD_LETTERS * balance.acknowledged) return [];
  return `${count} of ${balance.acknowledged} messages of ${account.name} were not processed, and wait in ${queue.node.id}, which nothing consumes`;
}

/**
 * A failed optional call owes nothing. It deserves a warning if the design has a check that can only be about this component, or if the
 * calls never stop failing.
 */
function optionalLosses(
  { account, balance }: AccountBalance,
  checked: ReadonlySet<Account>,
  view: RunView,
): string | [] {
  const { name, unit, check } = account;
  const count = balance.count('optionalLost');
  if (count === 0 || !checked.has(account)) return [];
  const start = `${count} ${unit} for ${name} were dropped when an optional call failed, and \`${check}\` does not cover them`;
  if (![...checked].some((other) => other !== account && other.check === check)) return start;
  if (view.healedAt !== undefined && view.healedAt > 0) return [];
  const latest = balance.items.toSorted((a, b) => a.entry.openedAt - b.entry.openedAt).slice(-LATEST_CALLS);
  const failed = latest.filter(({ state }) => state === 'optionalLost');
  return failed.length > LASTING_FAILURES * latest.length ? `${start}; they still fail at the end of the run` : [];
}
