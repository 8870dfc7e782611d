/**
 * A transfer between two accounts stops halfway, because the database crashes during the commit or two transfers
 * deadlock.
 */
import { always, constant, crashLoop, holds, ms, s, violates } from '../sim/index.ts';
import {
  isDeadlocked,
  transactionalStore,
  transactionClient,
  transfers,
  twoPhaseLocking,
  type TransactionalStoreOptions,
  type TransactionalStoreState,
} from '../models/index.ts';
import { openedAccounts, SUM_STAYS, sumNeverChanges } from './worlds/bank.ts';
import { databaseNemesis, somethingCommitted } from './worlds/database.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const ACCOUNTS = 2;
const NO_DEADLOCK = 'no deadlock is left unresolved';

const design = defineVariants({
  tags: ['transactions', 'atomicity', 'WAL', 'deadlock', 'two-phase locking', 'ACID', 'deadlock detection'],
  seed: 'half-transfer',
  duration: s(12),
  recovery: s(2),
  build({ world, duration }, own: Pick<TransactionalStoreOptions, 'level' | 'logs'>) {
    const rows = openedAccounts(ACCOUNTS);
    const store = world.node('db', {
      actor: transactionalStore({ level: twoPhaseLocking(), rows, idleTimeout: ms(250), ...own }),
      // The disk is slow so that crashes interrupt commits.
      disk: { fsync: constant(ms(100)), crashKeeps: 'torn' },
    });
    const work = transfers({ accounts: Object.keys(rows), reports: 0.2 });
    const actor = transactionClient({
      store,
      work,
      timeout: ms(250),
      think: constant(ms(20)),
      until: duration - s(1),
    });
    for (const name of ['ann', 'bob', 'cid']) world.node(name, { actor });
    return { store };
  },
  faults: ({ store }) => [crashLoop({ node: store, at: s(1), for: s(7), every: ms(310), down: ms(10) })],
  checks: ({ store }) => [
    sumNeverChanges({ store }, ACCOUNTS),
    always(
      NO_DEADLOCK,
      (view) => {
        const table = view.state<TransactionalStoreState>(store)?.table;
        if (table === undefined || !isDeadlocked(table)) return true;
        return `transactions ${table.waiting.join(', ')} wait for locks in a cycle, and none of them is aborted`;
      },
      { roles: ['store'] },
    ),
    somethingCommitted('transfer'),
  ],
  nemesis: databaseNemesis,
});

export default linkFixes([
  design({
    name: 'bank-transfer-non-atomic',
    title: 'Non-atomic commit',
    question: 'Is the total balance preserved across crashes when each row of a transaction has its own WAL record?',
    explanation:
      'Each row of a transaction has its own record in the write-ahead log. A crash between the two records keeps the debit and loses the credit, so money disappears.',
    fixedBy: ['bank-transfer-atomic'],
    with: { logs: 'row' },
    expect: violates(SUM_STAYS),
  }),
  design({
    name: 'bank-transfer-deadlock',
    title: 'Deadlock without detection',
    question: 'Do transfers make progress with no deadlock detection and a lock timeout of 50 s?',
    explanation:
      'Two transactions hold read locks on an account, and each waits for the other in order to write it. Nothing detects the deadlock, so they block every later transaction until a client times out.',
    fixedBy: ['bank-transfer-atomic'],
    with: { level: twoPhaseLocking({ deadlocks: 'timeout', lockTimeout: s(50) }) },
    // Recovery is not required: goodput is close to zero even without faults.
    recovery: false,
    expect: violates(NO_DEADLOCK),
  }),
  design({
    name: 'bank-transfer-atomic',
    title: 'Atomic commit with deadlock detection',
    question:
      'Does every transfer commit or abort completely with one WAL record per transaction and a wait-for graph?',
    explanation:
      'One log record holds the whole transaction, so a crash keeps all of it or none. Two-phase locking isolates transfers, and a cycle in the wait-for graph aborts one of them at once. Together this gives the ACID guarantees, and the total balance never changes.',
    expect: holds(),
  }),
]);
