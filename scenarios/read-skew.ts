/** A report sums all accounts of a bank while transfers move money between them. */
import { choice, count, eventually, flag, holds, s, violates, type RunView } from '../sim/index.ts';
import {
  mysql,
  optimisticValidation,
  postgres,
  transfers,
  twoPhaseLocking,
  type IsolationRules,
} from '../models/index.ts';
import { openedAccounts, SUM_STAYS, sumNeverChanges } from './worlds/bank.ts';
import { database, databaseNemesis, somethingCommitted } from './worlds/database.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const MECHANISMS = {
  snapshots: postgres('repeatable read'),
  ssi: postgres('serializable'),
  validation: optimisticValidation(),
  'gap-locks': mysql('serializable'),
  locks: twoPhaseLocking(),
  timeout: twoPhaseLocking({ deadlocks: 'timeout' }),
  'wait-die': twoPhaseLocking({ deadlocks: 'wait-die' }),
  'wound-wait': twoPhaseLocking({ deadlocks: 'wound-wait' }),
} satisfies Record<string, IsolationRules>;

const mechanisms = Object.keys(MECHANISMS) as (keyof typeof MECHANISMS)[];

const isCommittedAgain = ({ operations, healedAt = Infinity }: RunView): boolean =>
  (operations.findLast(({ outcome }) => outcome === 'ok')?.invokedAt ?? -1) >= healedAt;

const design = defineVariants({
  tags: [
    'transactions',
    'isolation level',
    'read committed',
    'MVCC',
    'two-phase locking',
    'optimistic concurrency',
    'contention',
    'read skew',
    'concurrency control',
    'repeatable read',
  ],
  seed: 'wrong-total',
  params: {
    accounts: count(4, { min: 2, max: 1_000, doc: 'number of accounts; fewer accounts mean more contention' }),
    clients: count(6, { min: 1, max: 200, doc: 'number of clients; each runs one transaction at a time' }),
    reports: flag(
      true,
      'if true, half of the transactions sum all accounts; if false, all are transfers of equal length',
    ),
  },
  duration: s(7),
  // Recovery is not required: even without faults, a deadlock stops all transactions until it is detected a second
  // later, so there is no steady goodput to return to.
  recovery: false,
  build({ world, duration, params }, { level }: { level: IsolationRules }) {
    const rows = openedAccounts(params.accounts);
    const work = transfers({ accounts: Object.keys(rows), reports: params.reports ? 0.5 : 0 });
    const { clients } = params;
    return database(world, duration, rows, { level, work, clients });
  },
  checks: (built) => [
    sumNeverChanges(built, built.params.accounts),
    eventually('transactions are committed again', isCommittedAgain, { within: s(3), roles: ['client'] }),
    somethingCommitted('transfer'),
    ...(built.params.reports ? [somethingCommitted('total')] : []),
  ],
  nemesis: databaseNemesis,
});

export default linkFixes([
  design({
    name: 'read-skew',
    title: 'Read skew under read committed',
    question: 'Is the sum of all accounts correct under read committed while transfers are running?',
    explanation:
      'Under read committed, each read sees the latest commit. The report reads some accounts before a transfer and others after it, so its sum is wrong. A transfer that reads and then writes can also overwrite another transfer.',
    fixedBy: ['read-skew-isolated'],
    with: { level: postgres('read committed') },
    expect: violates(SUM_STAYS),
  }),
  design({
    name: 'read-skew-isolated',
    title: 'Concurrency control mechanisms compared',
    question:
      'Do MVCC snapshots, locks and optimistic validation keep the sum correct, and what do they cost under contention?',
    explanation:
      'With MVCC, the report reads all accounts from one snapshot, and one of two conflicting transfers is aborted. Locks and optimistic validation also keep the sum correct. They differ in how often transactions wait or abort under contention.',
    params: { mechanism: choice('snapshots', mechanisms, 'concurrency control mechanism') },
    with: ({ mechanism }) => ({ level: MECHANISMS[mechanism] }),
    expect: holds(),
  }),
]);
