/** Two transactions read the same counter, and each writes back the value plus one. */
import { undecided } from '../sim/base/diagnostics/undecided.ts';
import { holds, s, violates, type Check } from '../sim/index.ts';
import { increments, postgres, type IncrementBy, type TransactionalStoreState } from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { database, databaseNemesis, somethingCommitted, type Database } from './worlds/database.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const NAME = 'every acknowledged increment counts';

/** Checks at the end of the run that the counter is at least the number of acknowledged increments. */
const everyIncrementCounts = ({ store }: Database): Check =>
  endCheck({
    name: NAME,
    kind: 'history',
    promise: 'the counter is at least as high as the number of acknowledged increments',
    evaluate(view) {
      const done = view.operations.filter(({ f, outcome }) => f === 'increment' && outcome === 'ok');
      const rows = view.state<TransactionalStoreState>(store)?.table.rows;
      if (rows === undefined) return undecided('state-unreadable', `${store.id} is down at the end`);
      const counter = Number(rows.get('counter')?.at(-1)?.value);
      const message = `${done.length} increments were acknowledged, and the counter is ${counter}`;
      if (counter >= done.length) return held(message);
      const firsts = new Map(done.toReversed().map((op) => [op.output, op]));
      const other = done.find((op) => firsts.get(op.output) !== op);
      const one = firsts.get(other?.output);
      if (one === undefined || other === undefined) return violated(message, { at: view.now, operations: [] });
      const sentence = `${one.client} and ${other.client} both raised the counter to ${String(one.output)}; ${message}`;
      return violated(sentence, { at: Math.max(one.completedAt, other.completedAt), operations: [one.id, other.id] });
    },
  });

const design = defineVariants({
  tags: [
    'transactions',
    'isolation level',
    'read committed',
    'SELECT FOR UPDATE',
    'compare-and-set',
    'MVCC',
    'race condition',
  ],
  seed: 'lost-update',
  duration: s(7),
  recovery: s(1),
  build: ({ world, duration }, { by }: { by: IncrementBy }) =>
    database(world, duration, { counter: 0 }, { level: postgres('read committed'), work: increments(by) }),
  checks: (built) => [everyIncrementCounts(built), somethingCommitted('increment')],
  nemesis: databaseNemesis,
});

export default linkFixes([
  design({
    name: 'lost-update',
    title: 'Lost update under read committed',
    question: 'Is an update lost under read committed when two transactions read, modify and write the same row?',
    explanation:
      'Two transactions read the same value of a counter, and each writes back that value plus one. Read committed allows this, so the second overwrites the first and one increment is lost.',
    fixedBy: ['lost-update-locked', 'lost-update-compare-and-set'],
    with: { by: 'read then write' },
    expect: violates(NAME),
  }),
  design({
    name: 'lost-update-locked',
    title: 'Lost update prevented by a locking read',
    question: 'Does SELECT FOR UPDATE prevent lost updates under read committed?',
    explanation:
      'SELECT … FOR UPDATE locks the row when it is read. The second transaction reads only after the first has committed, so it adds to the new value.',
    with: { by: 'locking read' },
    expect: holds(),
  }),
  design({
    name: 'lost-update-compare-and-set',
    title: 'Lost update prevented by compare-and-set',
    question: 'Does compare-and-set prevent lost updates under read committed?',
    explanation:
      "The write succeeds only if the counter still has the value that was read. A transaction that has lost the race changes nothing and tries again, so it cannot overwrite the other's increment.",
    with: { by: 'compare and set' },
    expect: holds(),
  }),
]);
