/** A client pages through a list while other clients insert and delete rows. */
import { holds, ms, s, violates, type NodeRef } from '../sim/index.ts';
import {
  pageReader,
  postgres,
  rowsShownOnce,
  transactionalStore,
  transactionClient,
  type NextTransaction,
  type Paging,
  type TransactionalStoreProtocol,
} from '../models/index.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someSuccess } from './worlds/stateful-checks.ts';

const LIST = 'mail/';
/** The permanent rows. Each has a neighbour that is repeatedly inserted and deleted. */
const ROWS = Array.from({ length: 60 }, (_, i) => `${LIST}${String(i).padStart(2, '0')}`);

/** Inserts the neighbour of a random row, or deletes it if it exists. */
const changes: NextTransaction = (random) => {
  const key = `${random.pick(ROWS)}-new`;
  return {
    f: 'change',
    key,
    *run(transaction) {
      const added = yield* transaction.execute({ op: 'insert', key, value: 'new' });
      if (added.length === 0) yield* transaction.execute({ op: 'delete', key });
    },
  };
};

const NAME = 'every permanent row is shown exactly once';

const design = defineVariants({
  tags: ['APIs and payments', 'pagination', 'cursor', 'keyset', 'snapshot', 'MVCC'],
  seed: 'missed-row',
  duration: s(8),
  recovery: s(1),
  build({ world, duration }, { by }: { by: Paging }): { store: NodeRef<TransactionalStoreProtocol> } {
    const rows = Object.fromEntries(ROWS.map((key) => [key, 'old']));
    const actor = transactionalStore({ level: postgres('repeatable read'), rows, idleTimeout: s(1) });
    const store = world.node('db', { actor });
    const until = duration - s(3);
    world.node('reader', { actor: pageReader({ store, list: LIST, by, until }) });
    for (const name of ['ann', 'bob'])
      world.node(name, { actor: transactionClient({ store, work: changes, timeout: ms(500), until }) });
    return { store };
  },
  checks: () => [
    rowsShownOnce({ name: NAME, stableRows: ROWS }),
    someSuccess('the list changes', 'change', { roles: ['client'] }),
  ],
  nemesis: healingNemesis({ roles: { store: RECOVERABLE_FAULTS, client: CLIENT_FAULTS, reader: CLIENT_FAULTS } }),
});

export default linkFixes([
  design({
    name: 'pagination-offset',
    title: 'Offset pagination',
    question: 'Does a client that pages with LIMIT and OFFSET see every row once while the list changes?',
    explanation:
      'An offset counts rows from the start of the list. When an earlier row is inserted or deleted between two pages, all later rows shift, so the client sees one twice or skips one.',
    fixedBy: ['pagination-cursor', 'pagination-snapshot'],
    with: { by: 'offset' },
    expect: violates(NAME),
  }),
  design({
    name: 'pagination-cursor',
    title: 'Cursor pagination',
    question: 'Does a client that pages from the last key seen get every permanent row once while the list changes?',
    explanation:
      'Each page starts after the last key of the previous page. Inserting or deleting earlier rows does not change which rows follow that key, so none is skipped or repeated.',
    with: { by: 'cursor' },
    expect: holds(),
  }),
  design({
    name: 'pagination-snapshot',
    title: 'Snapshot pagination',
    question:
      'Does a client that reads all pages in one transaction get every permanent row once while the list changes?',
    explanation:
      'All pages come from one snapshot, so concurrent changes cannot shift the rows. The database must retain that snapshot for as long as the client reads.',
    with: { by: 'snapshot' },
    expect: holds(),
  }),
]);
