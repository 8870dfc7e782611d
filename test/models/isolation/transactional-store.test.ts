/** The store in a simulated world: client retries, crashes, timeouts and generic requests. */
import { describe, expect, test } from '@jest/globals';
import {
  increments,
  isDeadlocked,
  listTransactions,
  mysql,
  optimisticValidation,
  postgres,
  sqlServer,
  transact,
  transactionalStore,
  transactionClient,
  transfers,
  twoPhaseLocking,
  type IncrementBy,
  type IsolationRules,
  type NextTransaction,
  type TransactionalStoreProtocol,
  type TransactionalStoreState,
} from '../../../models/index.ts';
import {
  always,
  constant,
  crash,
  defineScenario,
  duplicate,
  holds,
  isolation,
  ms,
  run,
  s,
  type Check,
  type Context,
  type Fault,
  type Flow,
  type NodeRef,
} from '../../../sim/index.ts';
import { runner } from '../../support/bare-world.ts';

interface Setting {
  readonly level: IsolationRules;
  readonly work: NextTransaction;
  readonly rows?: Readonly<Record<string, unknown>>;
  readonly faults?: readonly Fault[];
  readonly checks?: readonly Check[];
  /** A transaction that runs once after all others have finished. */
  readonly last?: NextTransaction;
}

function database({ level, work, rows = {}, faults = [], checks = [], last }: Setting, seed = 'x', record = false) {
  let committed: Readonly<Record<string, unknown>> = {};
  const atTheEnd: Check = {
    name: 'rows',
    kind: 'always',
    promise: 'shows what is committed',
    begin: (view) => ({
      finish() {
        const versions = view.state<TransactionalStoreState>('db')?.table.rows ?? new Map();
        committed = Object.fromEntries(Array.from(versions, ([key, list]) => [key, list.at(-1)?.value]));
        return { check: 'rows', kind: 'always', status: 'held', message: '' };
      },
    }),
  };
  const scenario = defineScenario({
    name: 'database',
    question: 'What do clients of a database see?',
    duration: s(8),
    recovery: false,
    build({ world }) {
      const store = world.ref<TransactionalStoreProtocol>('db');
      world.node(store, { actor: transactionalStore({ level, rows }) });
      for (const client of ['ann', 'bob', 'cid'])
        world.node(client, { actor: transactionClient({ store, work, until: s(4) }) });
      if (last !== undefined)
        world.node('end', { actor: transactionClient({ store, work: last, think: constant(s(6)), until: s(7) }) });
      return {};
    },
    faults: () => faults,
    checks: () => [atTheEnd, ...checks],
    expect: holds(),
  });
  const result = run(scenario, { seed, record });
  return { result, committed };
}

const FAULTS = [crash({ node: 'db', at: s(1), for: ms(300) }), duplicate({ at: ms(100), for: s(3), probability: 0.2 })];

describe('a bank', () => {
  const accounts = ['a', 'b', 'c', 'd'];
  const rows = Object.fromEntries(accounts.map((account) => [account, 100]));
  const bank = (level: IsolationRules, faults: readonly Fault[]) => {
    const { result, committed } = database({ level, rows, work: transfers({ accounts }), faults });
    const totals = result.operations.flatMap(({ f, outcome, output }) =>
      f === 'total' && outcome === 'ok' ? [output] : [],
    );
    const sum = accounts.reduce((total, account) => total + Number(committed[account]), 0);
    return { sum, totals: new Set(totals), count: totals.length };
  };

  test.each([postgres('serializable'), mysql('serializable'), twoPhaseLocking(), optimisticValidation()])(
    'keeps its total under $name despite crashes and duplicated messages, and every report sees it',
    (level) => {
      const { sum, totals, count } = bank(level, FAULTS);
      expect({ sum, totals: [...totals] }).toEqual({ sum: 400, totals: [400] });
      expect(count).toBeGreaterThan(30);
    },
  );

  test('reports inconsistent totals under read committed', () => {
    expect(bank(postgres('read committed'), []).totals.size).toBeGreaterThan(1);
  });
});

describe('a counter', () => {
  const lost = (level: IsolationRules, by: IncrementBy): number => {
    const { result, committed } = database({ level, rows: { counter: 0 }, work: increments(by) });
    const done = result.operations.filter(({ outcome }) => outcome === 'ok').length;
    expect(done).toBeGreaterThan(10);
    return done - Number(committed['counter']);
  };

  test('loses updates with read then write, if the level allows it', () => {
    expect(lost(postgres(), 'read then write')).toBeGreaterThan(0);
    expect(lost(mysql(), 'read then write')).toBeGreaterThan(0);
    expect(lost(postgres('repeatable read'), 'read then write')).toBe(0);
    expect(lost(sqlServer('repeatable read'), 'read then write')).toBe(0);
  });

  test.each(['locking read', 'compare and set', 'atomic'] as const)('loses no updates with %s', (by) => {
    expect(lost(postgres(), by)).toBe(0);
    expect(lost(mysql(), by)).toBe(0);
  });
});

describe('histories', () => {
  const rows = { x: [], y: [], z: [] };
  // The order of appends is unknown unless a transaction reads them.
  const last: NextTransaction = () => ({
    f: 'txn',
    input: Object.keys(rows).map((key) => ['r', key, null]),
    *run(transaction): Flow<unknown> {
      const output: unknown[] = [];
      for (const key of Object.keys(rows)) output.push(['r', key, yield* transaction.read(key)]);
      return output;
    },
  });

  test.each([
    { level: postgres('repeatable read'), keeps: 'snapshot isolation' },
    { level: postgres('serializable'), keeps: 'serializable' },
    { level: twoPhaseLocking({ deadlocks: 'wound-wait' }), keeps: 'strict serializable' },
    { level: optimisticValidation(), keeps: 'strict serializable' },
  ] as const)('$level.name: $keeps, despite a crash and duplicated messages', ({ level, keeps }) => {
    const checks = [isolation(keeps)];
    const { result } = database({ level, rows, work: listTransactions(), faults: FAULTS, checks, last });
    expect(result.verdicts.find(({ check }) => check === keeps)).toMatchObject({ status: 'held' });
  });

  test('recording a run does not change its digest @slow', () => {
    const setting = { level: postgres('serializable'), rows, work: listTransactions(), faults: FAULTS };
    expect(database(setting, 'x', true).result.digest).toBe(database(setting).result.digest);
  });
});

describe('sequential clients', () => {
  const logOf = (
    level: IsolationRules,
    body: (ctx: Context<string[]>, store: NodeRef<TransactionalStoreProtocol>, log: (line: string) => void) => Flow,
  ): readonly string[] => {
    const lines: string[] = [];
    const scenario = defineScenario({
      name: 'one-client',
      question: 'What does it hear?',
      duration: s(60),
      recovery: false,
      build({ world }) {
        const store = world.ref<TransactionalStoreProtocol>('db');
        world.node(store, { actor: transactionalStore({ level, rows: { x: 1 } }) });
        world.node('client', { actor: runner((ctx) => body(ctx, store, (line) => void lines.push(line))) });
        return {};
      },
      checks: () => [],
      expect: holds(),
    });
    run(scenario, { seed: 'x' });
    return lines;
  };

  test('an idle transaction loses its locks after the timeout', () => {
    const lines = logOf(postgres(), function* body(ctx, store, log) {
      const { transaction } = yield* ctx.call(store, 'begin', {});
      yield* ctx.call(store, 'write', { transaction, seq: 1, key: 'x', value: 2 });
      const end = yield* transact(ctx, store, (next) => next.read('x', 'exclusive'), { timeout: s(20) });
      log(end.outcome === 'ok' ? `x is ${String(end.result)}` : end.why);
      log(ctx.clock.monotonic > s(5) ? 'late' : 'at once');
    });
    expect(lines).toEqual(['x is 1', 'late']);
  });

  test('a generic request takes effect once per idempotency key', () => {
    const lines = logOf(twoPhaseLocking(), function* body(ctx, store, log) {
      yield* ctx.call(store, 'ask', { op: 'write', key: 'x', value: 5, operation: 'a' });
      yield* ctx.call(store, 'ask', { op: 'write', key: 'x', value: 6, operation: 'b' });
      yield* ctx.call(store, 'ask', { op: 'write', key: 'x', value: 5, operation: 'a' });
      log(JSON.stringify(yield* ctx.call(store, 'ask', { op: 'read', key: 'x' })));
      log(JSON.stringify(yield* ctx.call(store, 'ask', { op: 'read', key: 'y' })));
    });
    expect(lines).toEqual(['{"by":"db","value":6}', '{"by":"db","value":null}']);
  });
});

test.each([twoPhaseLocking(), { ...sqlServer('serializable'), looksAfter: ms(20) }])(
  'under $name, deadlocks that waiting scans run into are resolved',
  (level) => {
    const work = (random) => {
      const own = 'abc'[random.between(0, 2)];
      const other = 'abc'[random.between(0, 2)];
      const scans = random.next() < 0.5;
      return {
        f: 'scan',
        *run(transaction) {
          yield* transaction.write(own, 2);
          yield* scans ? transaction.find({ equals: 9 }) : transaction.read(other);
          return 1;
        },
      };
    };
    let since = 0;
    const isBroken = (view) => {
      if (!isDeadlocked(view.state('db').table)) since = view.now;
      return view.now - since < ms(100);
    };
    const checks = [always('deadlocks are broken', isBroken, { roles: ['store'] })];
    const { result } = database({ level, work, rows: { a: 1, b: 1, c: 1 }, checks });
    expect(result.verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
  },
);
