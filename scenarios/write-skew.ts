/** Write skew: two transactions each read a row that the other writes, and write different rows. */
import { holds, s, serializable, violates } from '../sim/index.ts';
import { listTransactions, mysql, postgres, type IsolationRules } from '../models/index.ts';
import { database, databaseNemesis, somethingCommitted } from './worlds/database.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'transactions',
    'isolation level',
    'snapshot isolation',
    'MVCC',
    'serializability',
    'SSI',
    'two-phase locking',
  ],
  seed: 'write-skew',
  duration: s(7),
  recovery: s(1),
  build: ({ world, duration }, own: { level: IsolationRules }) =>
    database(world, duration, { x: [], y: [], z: [] }, { ...own, work: listTransactions() }),
  checks: () => [serializable(), somethingCommitted('txn')],
  nemesis: databaseNemesis,
});

export default linkFixes([
  design({
    name: 'write-skew',
    title: 'Write skew under snapshot isolation',
    question: "Are transactions serializable under PostgreSQL's repeatable read?",
    explanation:
      'Two transactions each read a row that the other writes. Each reads from its own snapshot and they write different rows, so both commit, although no serial order gives that result.',
    fixedBy: ['write-skew-serializable', 'write-skew-locks'],
    with: { level: postgres('repeatable read') },
    expect: violates('serializable'),
  }),
  design({
    name: 'write-skew-serializable',
    title: 'Serializable snapshot isolation',
    question: "Does PostgreSQL's serializable level prevent write skew?",
    explanation:
      'Transactions use the same snapshots, but one that could complete a dependency cycle is aborted and retried (Ports and Grittner, 2012).',
    with: { level: postgres('serializable') },
    expect: holds(),
  }),
  design({
    name: 'write-skew-locks',
    title: 'Write skew prevented by two-phase locking',
    question: "Do read and write locks, as in MySQL's serializable level, prevent write skew?",
    explanation:
      'Reads also take locks, so neither transaction can write the row that the other has read. One of the two is aborted as a deadlock victim.',
    with: { level: mysql('serializable') },
    expect: holds(),
  }),
]);
