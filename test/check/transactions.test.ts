import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { checkTransactions } from '../../sim/check/transactions/check-transactions.ts';
import type { Level } from '../../sim/check/transactions/levels.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { largeTransactions, registerTransactions } from './transaction-histories.ts';
import { evaluateTransactions } from './transaction-comparison.ts';
import { bruteShortestCycle, historyOf, type Micro } from './transaction-oracle.ts';

/**
 * Parses micro-operations. `r x 1,2` reads a list (`-` if empty) and `a x 3` appends. `w x 1` and `r x =1` (`=-` if
 * initial) use registers. `all x=1` is a predicate read.
 */
function micros(text: string): Micro[] {
  return text.split(';').map((part): Micro => {
    const [f, key, value] = part.trim().split(/\s+/) as [string, string, string];
    if (f === 'all')
      return [
        'all',
        '',
        key === '-' ? [] : key.split(',').map((row) => [row.split('=')[0], Number(row.split('=')[1])]),
      ];
    if (f !== 'r') return [f === 'a' ? 'append' : 'w', key, Number(value)];
    if (value.startsWith('=')) return ['r', key, value === '=-' ? null : Number(value.slice(1))];
    return ['r', key, value === '-' ? [] : value.split(',').map(Number)];
  });
}

/** Creates concurrent transactions, one per client. A leading `?` means an unknown outcome, and `!` a failure. */
const atOnce = (...texts: string[]): Operation[] =>
  historyOf(
    texts.map((text, i) => ({
      client: `c${i}`,
      micros: micros(text.replace(/^[?!]/, '')),
      from: i,
      to: 100 + i,
      outcome: text.startsWith('?') ? 'info' : text.startsWith('!') ? 'fail' : 'ok',
    })),
  );

/** Creates sequential transactions, each written as `client: …`. */
const inTurn = (...texts: string[]): Operation[] =>
  historyOf(
    texts.map((text, i) => ({
      client: text.split(':')[0] as string,
      micros: micros(text.split(':')[1] as string),
      from: 2 * i,
      to: 2 * i + 1,
    })),
  );

const names = (operations: readonly Operation[], level: Level = 'strict serializable'): string[] =>
  checkTransactions(operations, level).anomalies.map(({ name }) => name);
const weakest = (operations: readonly Operation[]): readonly Level[] =>
  checkTransactions(operations, 'strict serializable').weakest;

describe('[E13c] textbook anomalies', () => {
  const BOOK: readonly (readonly [
    name: string,
    history: Operation[],
    anomalies: readonly string[],
    weakest: readonly Level[],
  ])[] = [
    ['none', atOnce('a x 1; r y -', 'r x 1; a y 2'), [], []],
    ['dirty write', atOnce('a x 1; a y 1', 'a x 2; a y 2', 'r x 1,2; r y 2,1'), ['G0'], ['read uncommitted']],
    ['aborted read', atOnce('!a x 1', 'r x 1'), ['G1a'], ['read committed']],
    ['intermediate read', atOnce('a x 1; a x 2', 'r x 1', 'r x 1,2'), ['G1b', 'G-single'], ['read committed']],
    ['circular information flow', atOnce('a x 1; r y 2', 'a y 2; r x 1'), ['G1c'], ['read committed']],
    ['fractured read', atOnce('a x 1; a y 2', 'r x 1; r y -'), ['fractured read', 'G-single'], ['read atomic']],
    [
      'read skew through another transaction',
      atOnce('a x 1', 'r x 1; a y 2', 'r y 2; r x -'),
      ['G-single'],
      ['repeatable read', 'snapshot isolation'],
    ],
    [
      'lost update',
      atOnce('r x -; a x 1', 'r x -; a x 2', 'r x 1,2'),
      ['lost update', 'G-single'],
      ['repeatable read', 'snapshot isolation'],
    ],
    [
      'write skew',
      atOnce('r x -; r y -; a x 1', 'r x -; r y -; a y 2', 'r x 1; r y 2'),
      ['G2-item'],
      ['repeatable read'],
    ],
    [
      'long fork',
      atOnce('a x 1', 'a y 2', 'r x 1; r y -', 'r x -; r y 2'),
      ['G-nonadjacent'],
      ['repeatable read', 'snapshot isolation'],
    ],
    ['phantom', atOnce('all -; w x 1', 'all -; w y 2'), ['G2'], ['serializable']],
    ['a read that contradicts the transaction itself', atOnce('a x 1; r x -'), ['internal'], ['read atomic']],
    ['own appends in another order', atOnce('a x 1; a x 2; r x 2,1'), ['internal'], ['read uncommitted']],
    ['own append before a foreign one', atOnce('a x 7', 'a x 5; r x 5,7'), ['internal'], ['read uncommitted']],
    [
      'own appends around a foreign one',
      atOnce('a x 7', 'a x 1; a x 2; r x 1,7,2'),
      ['internal'],
      ['read uncommitted'],
    ],
    [
      'own append out of place after a milder internal anomaly',
      atOnce('a y 1; r y -', 'a x 7', 'a x 5; r x 5; r x 5,7'),
      ['internal'],
      ['read uncommitted'],
    ],
    [
      'a buffered append that commits after a concurrent one',
      atOnce('a x 1; r x 1', 'a x 2', 'r x 2,1'),
      ['G-single'],
      ['repeatable read', 'snapshot isolation'],
    ],
    [
      'a non-repeatable read that ends with the own append',
      atOnce('a x 7', 'r x -; a x 1; r x 7,1'),
      ['internal', 'G-single'],
      ['read atomic'],
    ],
    [
      'an aborted element before the own append',
      atOnce('!a x 7', 'r x -; a x 1; r x 7,1'),
      ['G1a', 'internal'],
      ['read committed'],
    ],
    ['a read from nowhere', atOnce('r x 7', 'a x 1'), ['garbage read'], ['read uncommitted']],
    ['a read of what it appends later', atOnce('r x 1; a x 1', 'r x -'), ['future read'], ['read uncommitted']],
    [
      'a read of what it writes later',
      atOnce('w x 1; r x =2; w x 2'),
      ['future read', 'internal'],
      ['read uncommitted'],
    ],
    ['an element twice', atOnce('r x 1,1', 'a x 1'), ['duplicate elements'], ['read uncommitted']],
    [
      'reads of no common order',
      atOnce('a x 1', 'a x 2', 'r x 1,2', 'r x 2'),
      ['incompatible order'],
      ['read uncommitted'],
    ],
    ['a list without what came first', atOnce('a x 1; a x 2', 'r x 2'), ['incompatible order'], ['read uncommitted']],
    [
      'a session that does not see what it did',
      inTurn('c0: a x 1', 'c0: r x -'),
      ['G-single-session'],
      ['strong session snapshot isolation'],
    ],
    [
      'a stale read of another session',
      inTurn('c0: a x 1', 'c1: r x -'),
      ['G-single-realtime'],
      ['strong snapshot isolation'],
    ],
    [
      'write skew in time',
      inTurn('c0: r y -; a x 1', 'c1: r x -; a y 2', 'c2: r x 1; r y 2'),
      ['G2-item', 'G-single-realtime'],
      ['repeatable read', 'strong snapshot isolation'],
    ],
    [
      'lost update of a register',
      atOnce('r x =-; w x 1', 'r x =-; w x 2'),
      ['lost update', 'G2-item'],
      ['repeatable read', 'snapshot isolation'],
    ],
    [
      'read skew of registers',
      atOnce('r x =-; w x 1; r y =-; w y 2', 'r x =1; r y =-'),
      ['fractured read', 'G-single'],
      ['read atomic'],
    ],
  ];

  test.each(BOOK)('%s', (_, history, anomalies, weakestLevels) => {
    expect([names(history), weakest(history)]).toEqual([anomalies, weakestLevels]);
  });

  test('a write with an unknown outcome happened if it was read, and otherwise may not have', () => {
    expect(checkTransactions(atOnce('?a x 1; a y 2', 'r x 1; r y -'), 'read atomic').status).toBe('violated');
    expect(names(atOnce('?a x 1; a y 2', 'r x -; r y -'))).toEqual([]);
  });

  test('the message lists both the violated and the remaining levels', () => {
    const { status, message } = checkTransactions(atOnce('r x -; a y 1', 'r y -; a x 2'), 'serializable');
    expect(status).toBe('violated');
    expect(message).toContain(
      'Weakest level refuted: repeatable read; not refuted: read uncommitted, read committed, read atomic, snapshot isolation',
    );
    expect(checkTransactions(atOnce('r x -; a y 1', 'r y -; a x 2', 'r x 2; r y 1'), 'snapshot isolation').status).toBe(
      'held',
    );
  });
});

describe('a counterexample', () => {
  test('is explained edge by edge', () => {
    expect(checkTransactions(atOnce('a x 1; r y 2', 'a y 2; r x 1'), 'serializable').witness).toMatchObject({
      sentence:
        "T0 < T1 because T1 observed T0's append of 1 to x; however T1 < T0 because T0 observed T1's append of 2 to y: a contradiction. " +
        'T0 = c0 (0.0000 s–0.1000 s) [append x 1, r y [2]]; T1 = c1 (0.0010 s–0.1010 s) [append y 2, r x [1]]',
      operations: [0, 1],
      mandatory: [0, 1],
      edges: [
        { before: 0, after: 1, reason: "wr: T1 observed T0's append of 1 to x" },
        { before: 1, after: 0, reason: "wr: T0 observed T1's append of 2 to y" },
      ],
    });
  });

  test('explains real-time and session edges', () => {
    expect(checkTransactions(inTurn('c0: a x 1', 'c1: r x -'), 'strict serializable').witness?.sentence).toContain(
      'T0 < T1 because T0 had completed at 0.0010 s, before T1 was invoked at 0.0020 s',
    );
    expect(checkTransactions(inTurn('c0: a x 1', 'c0: r x -'), 'strict serializable').witness?.sentence).toContain(
      'because c0 ran T0 before T1',
    );
  });

  test('is a short cycle out of a long history @slow', () => {
    const operations = largeTransactions(5, 4_000, 8);
    expect(checkTransactions(operations, 'strict serializable').status).toBe('held');
    const late = operations.findLastIndex(({ output }) =>
      (output as [string, string, unknown][]).some(([f, , seen]) => f === 'r' && (seen as unknown[]).length > 50),
    );
    const mutated = operations.map((op, i) =>
      i === late
        ? {
            ...op,
            output: (op.output as unknown[][]).map(([f, key, seen]) => [
              f,
              key,
              f === 'r' ? (seen as unknown[]).slice(0, -4) : seen,
            ]),
          }
        : op,
    );
    const { status, witness } = checkTransactions(mutated, 'strict serializable');
    expect(status).toBe('violated');
    expect(witness?.operations.length).toBeLessThanOrEqual(4);
  });
});

test('the reported cycle is the shortest one @slow', async () => {
  /** Occasionally a transaction misses the end of a list. */
  const stale = fc.tuple(fc.nat(), fc.integer({ min: 2, max: 7 }), fc.nat(40), fc.integer({ min: 1, max: 3 }));
  const judged = { cycles: 0, others: 0 };
  await fc.assert(
    fc.property(stale, ([seed, clients, victim, missing]) => {
      const operations = largeTransactions(seed, 60, clients, 4).map((op, i) => {
        const steps = op.output as [string, string, unknown[]][];
        const isPlain = new Set(steps.map(([, key]) => key)).size === steps.length;
        if (i !== victim || !isPlain) return op;
        return { ...op, output: steps.map(([f, key, seen]) => [f, key, f === 'r' ? seen.slice(0, -missing) : seen]) };
      });
      const { status, witness } = checkTransactions(operations, 'strict serializable');
      const shortest = bruteShortestCycle(operations);
      const isCycle = witness?.edges !== undefined;
      if (isCycle) expect(witness.operations).toHaveLength(shortest as number);
      if (status === 'held') expect(shortest).toBeUndefined();
      judged[isCycle ? 'cycles' : 'others']++;
    }),
    { numRuns: 200 },
  );
  expect(judged.cycles).toBeGreaterThan(20);
});

describe('unknown version orders', () => {
  test('blind writes leave the order of a register unknown, unless the model supplies it', () => {
    const history = atOnce('w x 1; w y 1', 'w x 2; w y 2', 'r x =1; r y =2');
    const order = (key: string): number[] => (key === 'x' ? [1, 2] : [2, 1]);
    expect(names(history)).toEqual([]);
    expect(checkTransactions(history, 'read uncommitted', { versions: order })).toMatchObject({
      status: 'violated',
      weakest: ['read uncommitted'],
    });
    expect(
      checkTransactions(atOnce('w x 1; w y 1', 'w x 2; w y 2'), 'serializable', { versions: () => [1, 2] }).status,
    ).toBe('held');
  });

  test('a level holds if one possible order has no anomaly, and is violated if all have one', () => {
    const held = checkTransactions(atOnce('w x 1; w y 1', 'w x 2; w y 2', 'r x =1; r y =1'), 'strict serializable');
    expect(held).toMatchObject({
      status: 'held',
      message: expect.stringContaining('in a possible order of the writes to x, y, which is not known'),
    });
    const refuted = checkTransactions(atOnce('w x 1; w y 1', 'w x 2; w y 2', 'r x =1; r y =2'), 'serializable');
    expect(refuted).toMatchObject({
      status: 'violated',
      weakest: ['serializable'],
      anomalies: [],
      message: expect.stringContaining('each of the 4 possible orders shows an anomaly'),
    });
    expect(refuted.witness?.operations).toEqual([0, 1, 2]);
  });

  test('too many transactions leave the result undecided @slow', () => {
    const writers = Array.from({ length: 1_000 }, (_, i) => `w x ${i + 1}; w y ${i + 1}`);
    expect(checkTransactions(atOnce(...writers, 'r x =1; r y =2'), 'serializable')).toMatchObject({
      status: 'undecided',
      message: expect.stringContaining('the order of the writes to x, y is not known'),
    });
  });

  test.each(['read committed', 'read atomic', 'snapshot isolation', 'serializable', 'strict serializable'] as const)(
    'hundreds of transactions with blind writes are decided for %s @slow',
    async (level) => {
      await fc.assert(
        fc.property(fc.nat(), fc.integer({ min: 2, max: 150 }), (seed, count) => {
          expect(checkTransactions(registerTransactions(seed, count), level).status).toBe('held');
        }),
        { numRuns: 50 },
      );
    },
  );

  test.each(['snapshot isolation', 'serializable', 'strict serializable'] as const)(
    'thousands of transactions with blind writes are decided if real time orders most: %s @slow',
    (level) => {
      const history = registerTransactions(3, 1_500);
      expect(checkTransactions(history, level).status).toBe('held');
    },
  );

  test('the witness for many blind writes shows only the conflicting transactions and their dependencies', () => {
    const stale = inTurn('c0: w x 1; w z 1', 'c0: w x 2; r z =1', 'c1: r x =1; w y 1');
    const others = registerTransactions(7, 100).map((op) => ({
      ...op,
      id: op.id + 3,
      invoked: op.invoked + 6,
      completed: op.completed + 6,
    }));
    const { status, witness } = checkTransactions([...stale, ...others], 'strict serializable');
    expect([status, witness?.operations]).toEqual(['violated', [0, 1, 2]]);
    expect(witness?.sentence).toContain('[w x 2]; T2 = c1 (0.0040 s–0.0050 s) [r x 1]');
  });

  test('a value written twice and a malformed transaction are reported', () => {
    expect(checkTransactions(atOnce('a x 1', 'a x 1'), 'serializable')).toMatchObject({
      status: 'undecided',
      message: expect.stringContaining('write unique values'),
    });
    const [op] = atOnce('a x 1') as [Operation];
    expect(() => checkTransactions([{ ...op, output: [['put', 'x', 1]] }], 'serializable')).toThrow(
      'operation 0: micro-operation',
    );
  });

  test('write skew together with unread appends leaves snapshot isolation undecided', () => {
    expect(checkTransactions(atOnce('r y -; a y 1; a x 2', 'a y 3; r x -'), 'snapshot isolation').status).toBe(
      'undecided',
    );
  });
});

test('brute force agrees on 2,000 histories: every level, lists, registers, blind writes and predicates @slow', () => {
  let undecided = 0;
  const refuted = new Map<Level, number>();
  for (let seed = 0; seed < 2_000; seed++) {
    const judged = evaluateTransactions(seed);
    expect([seed, judged.fault]).toEqual([seed, undefined]);
    if (judged.undecided) undecided++;
    for (const level of judged.refuted) refuted.set(level, (refuted.get(level) ?? 0) + 1);
  }
  expect(undecided).toBeLessThan(20);
  for (const level of [
    'read uncommitted',
    'read committed',
    'snapshot isolation',
    'serializable',
    'strict serializable',
  ] as const)
    expect(refuted.get(level)).toBeGreaterThan(30);
});

test('the explanation of an aborted read does not call the outcome of the failed transaction unknown', () => {
  const report = JSON.stringify(checkTransactions(atOnce('!a x 1', 'r x 1'), 'read committed'));
  expect(report).toMatch(/c0 \([^)]*failed\)/);
  expect(report).not.toContain('unknown)');
});
