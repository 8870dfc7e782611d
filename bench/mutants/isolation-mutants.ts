/** Mutants of the isolation of transactions: locks, dependencies, the log. */
import type { Mutant } from './mutant.ts';

const TABLE = 'models/isolation/transaction-table.ts';
const LOCKS = 'models/isolation/row-locks.ts';
const DEPENDENCIES = 'models/isolation/dependencies.ts';
const STORE = 'models/isolation/transactional-store.ts';
const SERIALIZABLE = { profile: 'mixed', property: 'serializable' } as const;
const COUNTER = {
  scenario: 'lost-update-locked',
  profile: 'mixed',
  property: 'every acknowledged increment counts',
} as const;

export const ISOLATION_MUTANTS: readonly Mutant[] = [
  {
    ...SERIALIZABLE,
    name: 'pivot-not-aborted-at-commit',
    bug: 'A commit does not detect other transactions that it makes the pivot of a cycle.',
    scenario: 'write-skew-serializable',
    file: DEPENDENCIES,
    find: 'isActive(middle) && knownOf',
    replace: 'middle.id < 0 && knownOf',
  },
  {
    ...SERIALIZABLE,
    name: 'readers-pass-writers',
    bug: 'A shared lock is granted on a row that another transaction has written.',
    scenario: 'write-skew-locks',
    file: LOCKS,
    find: "a === 'exclusive' || b === 'exclusive'",
    replace: "a === 'exclusive' && b === 'exclusive'",
  },
  {
    ...COUNTER,
    name: 'locking-read-does-not-keep-its-lock',
    bug: 'SELECT … FOR UPDATE releases its lock immediately.',
    file: TABLE,
    find: "const keeps = lock !== undefined || readLocks === 'transaction';",
    replace: "const keeps = readLocks === 'transaction';",
  },
  {
    ...COUNTER,
    name: 'commit-not-forced',
    bug: 'A commit is answered before it is on disk.',
    file: STORE,
    find: "    yield* logSynced(ctx, 'broken');\n",
    replace: '    void logSynced;\n',
  },
  {
    name: 'second-updater-goes-on',
    bug: 'Under snapshots a transfer writes over an account that has changed since it read it.',
    file: 'models/isolation/levels.ts',
    find: "  onChanged: 'abort',",
    replace: "  onChanged: 'proceed',",
    scenario: 'read-skew-isolated',
    profile: 'mixed',
    property: 'the sum of all accounts never changes',
  },
  {
    name: 'replay-stops-after-a-row',
    bug: 'Recovery takes only the first row of each commit.',
    file: 'models/isolation/transactional-store.ts',
    find: 'of record.rows)',
    replace: 'of record.rows.slice(0, 1))',
    scenario: 'bank-transfer-atomic',
    profile: 'crashes',
    property: 'the sum of all accounts never changes',
  },
  {
    name: 'no-delay-means-no-search',
    bug: 'Immediate deadlock detection never runs.',
    file: 'models/isolation/transaction-executor.ts',
    find: "if (deadlocks === 'graph' && !looksAgain && isOpen()) look();",
    replace: '',
    scenario: 'bank-transfer-atomic',
    profile: 'mixed',
    property: 'no deadlock is left unresolved',
  },
];
