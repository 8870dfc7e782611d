/** Warns about the work that users did not get, where no check of the design says so. */
import { groupBy, sum } from '../../sim/base/collections.ts';
import { onePerSubject, warning, type Warning } from '../../sim/base/warning.ts';
import { durationText, type RunView, type Verdict } from '../../sim/index.ts';
import type { Account } from './account.ts';
import type { Balance } from './run-ledger.ts';
import { jobsFrom, overlapsFault, type Entry } from './entry.ts';

export interface AccountBalance {
  readonly account: Account;
  readonly balance: Balance;
}

/** `covered` has what the checks of the design have read. */
export function ledgerWarnings(
  all: readonly AccountBalance[],
  covered: readonly AccountBalance[],
  verdicts: readonly Verdict[],
  view: RunView,
): readonly Warning[] {
  const reported = new Set(
    covered.flatMap(({ balance }) => balance.losses.flatMap(({ items }) => items.map(({ entry }) => entry))),
  );
  const checked = new Set(covered.map(({ account }) => account));
  return [
    ...all.flatMap((one) => losses(one, reported)),
    ...all.flatMap((one) => (checked.has(one.account) ? [] : duplicates(one))),
    ...all.flatMap((one) => (checked.has(one.account) ? [] : unreadable(one))),
    ...all.flatMap((one) => repeatedWrites(one, verdicts)),
    ...all.flatMap(deadLetters),
    ...all.flatMap((one) => repeatedJobs(one, view)),
    ...all.flatMap(optionalLosses),
    ...unreportedRisks(all, verdicts),
  ];
}

function unreportedRisks(all: readonly AccountBalance[], verdicts: readonly Verdict[]): readonly Warning[] {
  const reported = verdicts
    .flatMap((one): readonly Verdict[] => (one.status === 'undecided' ? (one.scopes ?? [one]) : []))
    .flatMap(({ risks = [] }) => risks);
  const isNew = ({ code, subject }: Warning): boolean =>
    !reported.some((one) => one.code === code && one.subject === subject);
  return onePerSubject(all.flatMap(({ balance }) => [...balance.pendingRisks, ...balance.failingJobs]))
    .filter(isNew)
    .map((risk) => ({ ...risk, message: `acknowledged work may never be done: ${risk.message}` }));
}

const adviceFor = ({ check }: Account): string =>
  check === undefined ? '' : `; add the check \`${check}\` to see why`;

/** Warns once about each lost request, and adds it to `reported`. Each cause has its own warning. */
function losses({ account, balance }: AccountBalance, reported: Set<Entry>): Warning[] {
  const fresh = balance.losses.filter(({ items }) => items.some(({ entry }) => !reported.has(entry)));
  for (const { entry } of fresh.flatMap(({ items }) => items)) reported.add(entry);
  return [...groupBy(fresh, ({ items }) => items[0]?.cause?.key)].map(([key, alike]) => {
    const causes = `${alike[0]?.cause}${alike.length === 1 ? '' : ', or likewise'}`;
    const lost = `${sum(alike.map(({ count }) => count))} of ${balance.acknowledged}`;
    const message = `${lost} acknowledged ${account.unit} of ${account.name} are lost: ${causes}${adviceFor(account)}`;
    return warning('lost-work', account.name, message, key);
  });
}

/** A repeated message is part of at-least-once delivery, but its effect must happen once. */
function duplicates({ account, balance }: AccountBalance): Warning | [] {
  const count = balance.count('repeated');
  if (count === 0 || account.unit !== 'effects') return [];
  return warning(
    'repeated-work',
    account.name,
    `${count} of ${balance.acknowledged} effects of ${account.name} happened more than once${adviceFor(account)}`,
  );
}

/** `writes: never lost` allows a repeat, and `reads` sees one only if a read returns the value that it has restored. */
function repeatedWrites(
  { account: { name, unit }, balance }: AccountBalance,
  verdicts: readonly Verdict[],
): Warning | [] {
  const count = balance.count('repeated');
  const isReported = verdicts.some(
    ({ type, status, components }) => status === 'violated' && type === 'reads' && components?.includes(name) !== false,
  );
  if (count === 0 || unit !== 'writes' || isReported) return [];
  return warning(
    'repeated-work',
    name,
    `${count} of ${balance.acknowledged} writes of ${name} were applied more than once, which can undo later writes; ${name} does not deduplicate, so do not repeat calls to it`,
  );
}

function unreadable({ account, balance }: AccountBalance): Warning | [] {
  const count = balance.count('unknown');
  if (count === 0 || account.unit === 'effects') return [];
  return warning(
    'stuck-work',
    account.name,
    `${count} acknowledged ${account.unit} of ${account.name} cannot be read at the end of the run${adviceFor(account)}`,
    'unreadable',
  );
}

/** A failed optional call violates no check, but its request was acknowledged as successful. */
function optionalLosses({ account: { name, unit }, balance }: AccountBalance): Warning | [] {
  const count = balance.count('optionalLost');
  return count === 0
    ? []
    : warning(
        'lost-work',
        name,
        `${count} ${unit} for ${name} were dropped when a call with \`optional\` or \`fallback: empty\` failed; send them through a queue`,
        'optional-call',
      );
}

/** A dead-letter queue is meant for poison messages. Any other message in it is work that could have been done. */
function deadLetters({ account, balance }: AccountBalance): Warning | [] {
  const queue = 'queue' in account ? account.queue.deadLetters : undefined;
  if (typeof queue !== 'object' || queue.consumers?.length !== 0) return [];
  const { length } = balance.items.filter(
    ({ state, status }) => state === 'deadLettered' && status?.failedJob?.error !== 'poison-message',
  );
  const fact = `${length} of ${balance.acknowledged} messages of ${account.name} wait in ${queue.node.id}, which nothing consumes`;
  return length === 0
    ? []
    : warning(
        'stuck-work',
        account.name,
        `${fact}; fix what fails their jobs or, if that is temporary, raise \`max attempts\``,
        'dead-letters',
      );
}

/** At-least-once delivery repeats the jobs that a fault interrupts. A job that outlasts the visibility timeout is repeated without one. */
function repeatedJobs({ account, balance }: AccountBalance, view: RunView): Warning | [] {
  if (!('queue' in account)) return [];
  const { node, visibilityTimeout = Infinity } = account.queue;
  const lengths = balance.items.flatMap(({ state, entry }) => {
    const jobs =
      state === 'repeated'
        ? jobsFrom(entry, node).filter((job) => job.outcome === 'ok' && !overlapsFault(job, view))
        : [];
    const longest = Math.max(0, ...jobs.map(({ invokedAt, completedAt }) => completedAt - invokedAt));
    return longest > visibilityTimeout ? longest : [];
  });
  if (lengths.length === 0) return [];
  const longest = durationText(Number(lengths.reduce((a, b) => Math.max(a, b)).toPrecision(3)));
  const fact = `${lengths.length} of ${balance.acknowledged} messages of ${account.name} were processed more than once`;
  return warning(
    'repeated-work',
    account.name,
    `${fact}, because jobs took up to ${longest}; raise its \`visibility timeout\` above that`,
  );
}
