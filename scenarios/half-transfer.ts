/** A transfer between two accounts stops halfway: the database crashes while it commits, or two transfers wait for each other. */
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
import { sharing } from './worlds/sharing.ts';

const ACCOUNTS = 2;
const NO_DEADLOCK = 'no transactions are left waiting for each other';

const design = sharing({
  seed: 'half-transfer',
  duration: s(12),
  recovery: s(2),
  build({ world, duration }, own: Pick<TransactionalStoreOptions, 'level' | 'logs'>) {
    const rows = openedAccounts(ACCOUNTS);
    const store = world.node('db', {
      actor: transactionalStore({ level: twoPhaseLocking(), rows, idleTimeout: ms(250), ...own }),
      // Slow, so that crashes fall into commits.
      disk: { fsync: constant(ms(100)), crashKeeps: 'torn' },
    });
    const work = transfers({ accounts: Object.keys(rows), reports: 0.2 });
    const actor = transactionClient({
      store,
      work,
      deadline: ms(250),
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
        return table === undefined || !isDeadlocked(table);
      },
      { roles: ['store'] },
    ),
    somethingCommitted('transfer'),
  ],
  nemesis: databaseNemesis,
});

export default [
  // The money has left one account on disk, and has not reached the other.
  design({
    name: 'half-transfer',
    question: 'Does a bank keep its sum through crashes when each row of a commit has its own record in the log?',
    with: { logs: 'row' },
    expect: violates(SUM_STAYS),
  }),
  // Both have read an account, and want to write it. They wait, and all others behind them, until a client gives up.
  design({
    name: 'half-transfer-deadlock',
    question: 'Do transfers get on when nobody looks for deadlocks, and a lock is waited for for 50 seconds?',
    with: { level: twoPhaseLocking({ deadlocks: 'timeout', lockTimeout: s(50) }) },
    // Without faults it gets next to nothing done either: there is no goodput to return to.
    recovery: false,
    expect: violates(NO_DEADLOCK),
  }),
  design({
    name: 'half-transfer-whole',
    question:
      'Do one record for each commit and a graph of who waits for whom let each transfer end, whole or not at all?',
    with: {},
    expect: holds(),
  }),
];
