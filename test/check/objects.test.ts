import { describe, expect, test } from '@jest/globals';
import { NEVER } from '../../sim/base/time.ts';
import { searchRegister } from '../../sim/check/linearizability/guided-search.ts';
import { registerSteps, ValueNumbers } from '../../sim/check/linearizability/register-step.ts';
import { checkLinearizable } from '../../sim/check/linearizable.ts';
import {
  appendStore,
  counter,
  elementSet,
  fencedLock,
  fifoQueue,
  growOnlySet,
  mutex,
  ownedLock,
  register,
  specification,
  timestampOracle,
  uniqueIds,
  type Specification,
} from '../../sim/check/specification.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { LARGE, largeHistory } from './large-histories.ts';
import { randomHistory } from './register-histories.ts';
import { SUBJECTS } from './object-subjects.ts';
import { drawnHistory, faultOf, type Subject } from './objects-oracle.ts';

test('a violation in a queue with repeated values has a small witness, however long the history', () => {
  const operations: Operation[] = [];
  const add = (client: string, f: string, input: unknown, output: unknown): void => {
    const id = operations.length;
    const times = { invoked: 2 * id, completed: 2 * id + 1, invokedAt: 2_000 * id, completedAt: 2_000 * id + 1_000 };
    operations.push({ id, client, f, key: '', input, output, outcome: 'ok', ...times });
  };
  const values = ['a', 'b', 'c'];
  for (let i = 0; i < 900; i++) {
    add('p', 'enqueue', values[i % 3], null);
    if (i >= 4) add('c', 'dequeue', null, values[(i - 4 + (i === 800 ? 1 : 0)) % 3]);
  }
  const { status, witness } = checkLinearizable(fifoQueue(), operations);
  expect(status).toBe('violated');
  expect(witness?.operations.length).toBeLessThanOrEqual(4);
  expect(witness?.sentence).toMatch(/; left out: the first \d+ values, which were enqueued and dequeued before$/);
});

describe('every object against brute force', () => {
  test.each(Object.entries(SUBJECTS))('%s', (_name, subject) => {
    const verdicts = { held: 0, violated: 0, undecided: 0 };
    for (let seed = 1; seed <= 200; seed++) {
      const operations = drawnHistory(subject as Subject<unknown>, seed);
      const result = subject.specification.decide(operations);
      const fault = faultOf(subject as Subject<unknown>, operations, result);
      if (fault !== undefined) throw new Error(`seed ${seed}: ${fault}`);
      verdicts[result.status]++;
    }
    expect(verdicts.undecided).toBe(0);
    expect(verdicts.held).toBeGreaterThan(20);
    expect(verdicts.violated).toBeGreaterThan(20);
  });
});

/** Modifies the last successful operation with this name. */
const lastAnswer =
  (f: string, change: (operation: Operation) => Partial<Operation>) =>
  (operations: readonly Operation[]): Operation[] => {
    const at = operations.findLastIndex((op) => op.f === f && op.outcome === 'ok' && op.output !== null);
    return operations.map((op, i) => (i === at ? { ...op, ...change(op) } : op));
  };

const MUTATIONS: Readonly<Record<string, (operations: readonly Operation[]) => readonly Operation[]>> = {
  register: lastAnswer('read', () => ({ output: 'ghost' })),
  'append store': lastAnswer('read', (op) => ({ output: (op.output as string).slice(0, -3) })),
  counter: lastAnswer('read', (op) => ({ output: (op.output as number) + 100 })),
  'grow-only set': lastAnswer('read', (op) => ({ output: (op.output as unknown[]).slice(1) })),
  'element set': lastAnswer('contains', () => ({ input: 'ghost', output: true })),
  'fifo queue': lastAnswer('dequeue', (op) => ({ output: (op.output as number) - 1 })),
  'owned lock': lastAnswer('release', () => ({ client: 'stranger' })),
  'fenced lock': lastAnswer('acquire', () => ({ output: 3 })),
  'unique ids': lastAnswer('generate', () => ({ output: 3 })),
  'timestamp oracle': lastAnswer('timestamp', () => ({ output: 0 })),
};

test.each(Object.entries(LARGE))(
  'a long history of a correct %s holds, and one wrong result in it is found @slow',
  (name, large) => {
    const operations = largeHistory(
      { ...large, ...(name === 'append store' || name === 'grow-only set' ? { draw: seldom(name) } : {}) },
      2_000,
    );
    expect(large.specification.decide(operations)).toMatchObject({ status: 'held' });
    const { status, witness } = large.specification.decide((MUTATIONS[name] as (typeof MUTATIONS)[string])(operations));
    expect(status).toBe('violated');
    expect(witness?.mandatory?.length).toBeLessThanOrEqual(12);
  },
);

const seldom =
  (name: string): Subject<never>['draw'] =>
  (below, _client, count) => {
    if (below(150) === 0) return { f: 'read', input: undefined };
    return name === 'append store' ? { f: 'append', input: `<${count}>` } : { f: 'add', input: count };
  };

/** [client, f, input, output, invoked, completed], in milliseconds. Without a completion, the outcome is info. */
type Row = readonly [string, string, unknown, unknown, number, number?, Partial<Operation>?];

const history = (...rows: readonly Row[]): Operation[] =>
  rows.map(([client, f, input, output, invoked, completed, more], id) => ({
    id,
    client,
    f,
    key: '',
    input,
    output,
    outcome: completed === undefined ? 'info' : 'ok',
    invoked,
    completed: completed ?? Number.MAX_SAFE_INTEGER,
    invokedAt: invoked * 1_000,
    completedAt: completed === undefined ? NEVER : completed * 1_000,
    ...more,
  }));

const no = undefined;

describe('a violation is described in terms of the object', () => {
  test.each<[string, Specification, Operation[], string, number[]]>([
    [
      'a value overtaken in a queue',
      fifoQueue(),
      history(['c1', 'enqueue', 'a', no, 1, 2], ['c1', 'enqueue', 'b', no, 3, 4], ['c2', 'dequeue', no, 'b', 5, 6]),
      `c2's dequeue returned "b" (0.0050–0.0060 s) although no client had dequeued "a"; c1's enqueue of "a" had ended at 0.0020 s, before c1's enqueue of "b" was invoked at 0.0030 s`,
      [0, 1, 2],
    ],
    [
      'an empty queue that was not',
      fifoQueue(),
      history(['c1', 'enqueue', 'a', no, 1, 2], ['c2', 'dequeue', no, null, 3, 4], ['c2', 'dequeue', no, 'a', 5, 6]),
      `c2's dequeue found the queue empty (0.0030–0.0040 s) although "a" was in it all that time`,
      [0, 1],
    ],
    [
      'a value dequeued twice',
      fifoQueue(),
      history(['c1', 'enqueue', 'a', no, 1, 2], ['c2', 'dequeue', no, 'a', 3, 6], ['c3', 'dequeue', no, 'a', 4, 5]),
      `c2's dequeue returned "a" (0.0030–0.0060 s) although c3's dequeue returned "a" (0.0040–0.0050 s) too, and it was enqueued only once`,
      [0, 1, 2],
    ],
    [
      'a counter that went back',
      counter(),
      history(['c1', 'add', no, no, 1, 20], ['c2', 'read', no, 1, 2, 3], ['c3', 'read', no, 0, 4, 5]),
      `c3's read returned 0 (0.0040–0.0050 s) although c2's read returned 1 (0.0020–0.0030 s) before, and no addition reverses the count`,
      [1, 2],
    ],
    [
      'a counter that counted too much',
      counter(),
      history(['c1', 'add', no, no, 1, 2], ['c2', 'read', no, 2, 3, 4]),
      `c2's read returned 2 (0.0030–0.0040 s), but only one addition had been invoked by then`,
      [0, 1],
    ],
    [
      'a lock held twice',
      ownedLock(),
      history(['c1', 'acquire', no, no, 1, 2], ['c2', 'acquire', no, no, 3, 4], ['c1', 'release', no, no, 5, 6]),
      'the lock had two holders at the same time: c1 from 0.0020 s at the latest, not released by then, and c2 from 0.0040 s at the latest, not released by then',
      [0, 1],
    ],
    [
      'a stale fencing token accepted',
      fencedLock(),
      history(
        ['c1', 'acquire', no, 1, 1, 2],
        ['c2', 'acquire', no, 2, 3, 4],
        ['c2', 'use', 2, no, 5, 6],
        ['c1', 'use', 1, no, 7, 8],
      ),
      "c1's use of 1 succeeded (0.0070–0.0080 s) although a greater token had been accepted: c2's use of 2 had ended at 0.0060 s, before c1's use of 1 was invoked at 0.0070 s",
      [2, 3],
    ],
    [
      'a timestamp that is not greater',
      timestampOracle(),
      history(['c1', 'timestamp', no, 7, 1, 2], ['c2', 'timestamp', no, 6, 3, 4]),
      "c2's timestamp returned 6 (0.0030–0.0040 s), which is not greater than 7; but c1's timestamp had ended at 0.0020 s, before c2's timestamp was invoked at 0.0030 s",
      [0, 1],
    ],
    [
      'an id issued twice',
      uniqueIds(),
      history(['c1', 'generate', no, 'x', 1, 2], ['c2', 'generate', no, 'x', 3, 4]),
      `c2's generate returned "x" (0.0030–0.0040 s) although c1's generate returned "x" (0.0010–0.0020 s) too`,
      [0, 1],
    ],
    [
      'an element that a read of a set lacks',
      growOnlySet(),
      history(['c1', 'add', 'a', no, 1, 2], ['c2', 'read', no, [], 3, 4]),
      `c2's read returned [] (0.0030–0.0040 s), without the element of c1's add of "a"; but c1's add of "a" had ended at 0.0020 s, before c2's read was invoked at 0.0030 s`,
      [0, 1],
    ],
    [
      'an element still there after it was removed',
      elementSet(),
      history(['c1', 'add', 'a', no, 1, 2], ['c1', 'remove', 'a', no, 3, 4], ['c2', 'contains', 'a', true, 5, 6]),
      `c2's contains of "a" returned true (0.0050–0.0060 s), but no order of the 3 operations shown explains it; it could have returned false`,
      [0, 1, 2],
    ],
    [
      'an append that a read lacks',
      appendStore(),
      history(['c1', 'append', 'a', no, 1, 2], ['c2', 'read', no, '', 3, 4]),
      `c2's read returned "" (0.0030–0.0040 s), without c1's append of "a"; but c1's append of "a" had ended at 0.0020 s, before c2's read was invoked at 0.0030 s`,
      [0, 1],
    ],
    [
      'an append that a read lacks, next to a put',
      appendStore(),
      history(
        ['c1', 'put', 'x', no, 1, 2],
        ['c1', 'put', 'a', no, 3, 4],
        ['c2', 'append', 'b', no, 5, 6],
        ['c3', 'get', no, 'a', 7, 8],
      ),
      `c3's get returned "a" (0.0070–0.0080 s), without c2's append of "b"; but c2's append of "b" had ended at 0.0060 s, before c3's get was invoked at 0.0070 s`,
      [1, 2, 3],
    ],
    [
      'a read that goes back, next to a put',
      appendStore({ initial: [] }),
      history(
        ['c1', 'put', [1], no, 1, 2],
        ['c2', 'append', 2, no, 3],
        ['c3', 'get', no, [1, 2], 4, 5],
        ['c4', 'get', no, [1], 6, 7],
      ),
      "c4's get returned [1] (0.0060–0.0070 s) although more had been read: c3's get returned [1,2] (0.0040–0.0050 s). Earlier, c3's get had ended at 0.0050 s, before c4's get was invoked at 0.0060 s",
      [0, 2, 3],
    ],
    [
      'a mutex acquired twice',
      mutex(),
      history(['c1', 'acquire', no, no, 1, 2], ['c2', 'acquire', no, no, 3, 4]),
      'the lock had two holders at the same time: c1 from 0.0020 s at the latest, not released by then, and c2 from 0.0040 s at the latest, not released by then',
      [0, 1],
    ],
    [
      'a mutex acquired twice by one',
      mutex(),
      history(['c1', 'acquire', no, no, 1, 2], ['c1', 'acquire', no, no, 3, 4]),
      "c1's acquire succeeded (0.0030–0.0040 s) although c1's acquire succeeded (0.0010–0.0020 s) too, and there was no release in between",
      [0, 1],
    ],
    [
      'a mutex acquired more often than others can have released it',
      mutex(),
      history(
        ['c1', 'acquire', no, no, 1, 2],
        ['c2', 'release', no, no, 3, 6],
        ['c1', 'acquire', no, no, 4, 5],
        ['c3', 'acquire', no, no, 7, 8],
      ),
      "c3's acquire succeeded (0.0070–0.0080 s): that makes 3 acquisitions since 0.0010 s, and only one release can have come in between",
      [0, 1, 2, 3],
    ],
    [
      'a mutex released before it was acquired',
      mutex(),
      history(['c1', 'release', no, no, 1, 2], ['c2', 'acquire', no, no, 3, 4]),
      "c1's release succeeded (0.0010–0.0020 s), but no client had acquired the lock",
      [0],
    ],
  ])('%s', (_name, object, operations, sentence, shown) => {
    const { witness } = object.decide(operations);
    expect(witness?.sentence).toBe(sentence);
    expect(witness?.operations).toEqual(shown);
  });
});

describe('an order that the model proposes', () => {
  const operations = history(
    ['c1', 'write', 1, no, 1, 4],
    ['c2', 'write', 1, no, 2, 5],
    ['c3', 'write', 2, no, 3],
    ['c4', 'read', no, 2, 6, 7],
    ['c4', 'write', 3, no, 8, 9, { outcome: 'fail' }],
  );

  test('is accepted without a search if it is valid', () => {
    expect(checkLinearizable(register(), operations, [0, 1, 2, 3])).toEqual({
      status: 'held',
      message: "linearizable in the model's own order: 5 operations",
      steps: 0,
    });
  });

  test.each([
    [[0, 1, 3], "operation 3, c4's read, could not have had its outcome there"],
    [[0, 2, 3], "operation 1, c2's write, succeeded and is missing"],
    [[3, 0, 1, 2], "operation 3, c4's read, could not have had its outcome there"],
    [[0, 1, 2, 3, 4], "operation 4, c4's write, failed"],
    [[0, 0, 1, 2, 3], 'operation 0 appears twice, or is not one of the checked operations'],
    [[2, 3, 0, 1], "operation 0, c1's write, ended before operation 3, which is earlier in the order, was invoked"],
  ])('is rejected if it is %j, and the search decides', (order, reason) => {
    const { status, message } = checkLinearizable(register(), operations, order);
    expect(status).toBe('held');
    expect(message).toContain(`the model's own order is not valid: ${reason}`);
  });

  test('may omit read-only operations, which are inserted where they fit', () => {
    const message = (order: number[]): string => checkLinearizable(register(), operations, order).message;
    expect(message([0, 1, 2])).toBe("linearizable in the model's own order: 5 operations");
    expect(message([2, 0, 1])).toContain("operation 3, c4's read, succeeded and is missing");
    expect(message([0, 1, 9])).toContain('operation 9 appears twice, or is not one of the checked operations');
  });

  test('is valid with only the updates whenever the full order is', () => {
    for (let seed = 0; seed < 300; seed++) {
      const shape = {
        operations: 60,
        clients: 6,
        values: seed % 3,
        reads: 60,
        cas: 15,
        indefinite: 4,
        failed: 4,
        wrong: 0,
      };
      const rows = randomHistory(seed, shape);
      const values = new ValueNumbers(null);
      const { order = [] } = searchRegister(registerSteps(rows, values, false), values.size, 100_000);
      const updates = order.filter(({ kind }) => kind !== 'read').map(({ source }) => source.id);
      // The search treats a compare-and-set of a value to itself as a read.
      const all = rows.filter(({ f, input }) => f !== 'cas' || (input as unknown[])[0] !== (input as unknown[])[1]);
      const { message } = checkLinearizable(register(), all, updates);
      expect([seed, message]).toEqual([seed, `linearizable in the model's own order: ${all.length} operations`]);
    }
  });

  test.each(Object.entries(SUBJECTS))('is accepted if brute force accepts it: %s', (_name, subject) => {
    for (let seed = 1; seed <= 40; seed++) {
      // With a single client, the invocation order is the only possible order.
      const shape = { operations: 8, clients: 1, indefinite: 0, wrong: seed % 2 === 0 ? 10 : 0, failed: 10 };
      const drawn = drawnHistory(subject as Subject<unknown>, seed, shape);
      const order = drawn.filter(({ outcome }) => outcome === 'ok').map(({ id }) => id);
      const { status, message } = checkLinearizable(subject.specification, drawn, order);
      expect([status, message.includes("in the model's own order")]).toEqual(
        status === 'held' ? ['held', true] : ['violated', false],
      );
    }
  });
});

describe('a violation late in a long history has a small witness', () => {
  const late = 2_700;
  const queue = Array.from({ length: 3_000 }, (_, i): Row[] => {
    const swapped = new Map([
      [late, late + 5],
      [late + 5, late],
    ]);
    const taken = i - 10;
    const enqueue: Row = ['producer', 'enqueue', i, no, 4 * i, 4 * i + 1];
    return taken < 0
      ? [enqueue]
      : [enqueue, ['consumer', 'dequeue', no, swapped.get(taken) ?? taken, 4 * i + 2, 4 * i + 3]];
  }).flat();
  // Each client requests the lock while another holds it. At the end, two hold it.
  const lock = Array.from({ length: 3_000 }, (_, i): Row[] => [
    [`c${i % 3}`, 'acquire', no, no, 10 * i - 5, 10 * i + 2],
    [`c${i % 3}`, 'release', no, no, i === late ? 10 * i + 14 : 10 * i + 4, i === late ? 10 * i + 15 : 10 * i + 6],
  ]).flat();

  test.each<[string, Specification, readonly Row[], number]>([
    ['a queue', fifoQueue(), queue, 3],
    ['a mutex', mutex(), lock, 2],
    ['an owned lock', ownedLock(), lock, 2],
  ])('%s', (_name, object, rows, most) => {
    const { status, witness } = object.decide(history(...rows));
    expect(status).toBe('violated');
    expect(witness?.operations.length).toBeLessThanOrEqual(most);
  });
});

test('the budget limits the search, and an undecided result is reproducible', () => {
  const operations = drawnHistory(SUBJECTS['queue, repeated'], 3, {
    operations: 60,
    clients: 12,
    indefinite: 20,
    wrong: 0,
    failed: 0,
  });
  const judged = [1, 2].map(() => fifoQueue({ budget: 20 }).decide(operations));
  expect(judged[0]).toEqual(judged[1]);
  expect(judged[0]).toMatchObject({
    status: 'undecided',
    steps: 20,
    message: '20 search steps were not enough to decide linearizability (60 operations)',
  });
});

test('each of several objects is checked separately', () => {
  const on = (key: string, ...rows: Row[]): Operation[] => history(...rows).map((op) => ({ ...op, key }));
  const operations = [...on('p', ['c1', 'enqueue', 1, no, 1, 2]), ...on('q', ['c2', 'dequeue', no, 1, 3, 4])].map(
    (op, id) => ({ ...op, id }),
  );
  const { status, key, message } = fifoQueue().decide(operations);
  expect({ status, key, message }).toEqual({
    status: 'violated',
    key: 'q',
    message: "c2's dequeue on q returned 1 (0.0030–0.0040 s), but no client had enqueued 1",
  });
});

test('a counter may read as null before the first addition, but not after it', () => {
  const first = ['c', 'read', no, null, 1, 2] as const;
  const add = ['c', 'add', no, no, 3, 4] as const;
  expect(counter().decide(history(first, add)).status).toBe('held');
  expect(counter().decide(history(first, add, ['c', 'read', no, null, 5, 6])).status).toBe('violated');
});

test.each<[string, () => unknown, string]>([
  [
    'an unknown operation',
    () => counter().decide(history(['c', 'push', 1, no, 1, 2])),
    'operation 0: f: got "push", expected one of add, read on a counter',
  ],
  [
    'a counter of text',
    () => counter().decide(history(['c', 'add', 'x', no, 1, 2])),
    'input of add: got "x", expected an integer',
  ],
  [
    'a set that is none',
    () => growOnlySet().decide(history(['c', 'read', no, 5, 1, 2])),
    'output of read: got 5, expected a list of elements',
  ],
  [
    'a string in a store of lists',
    () => appendStore({ initial: [] }).decide(history(['c', 'read', no, 'a', 1, 2])),
    'expected a list, like the initial value',
  ],
  [
    'a token that is no number',
    () => fencedLock().decide(history(['c', 'acquire', no, 'a', 1, 2])),
    'expected an integer fencing token',
  ],
  ['a budget of nothing', () => mutex({ budget: 0 }).decide([]), 'budget: got 0'],
  ['an initial value that is no number', () => counter({ initial: 0.5 }), 'initial: got 0.5, expected an integer'],
  [
    'an observer that changes something',
    () => badObserver().decide(history(['c', 'touch', no, 1, 1, 2])),
    'observers: got "touch"',
  ],
  [
    'an observer that is no operation',
    () => specification({ name: 'x', operations: ['a'], observers: ['b'], init: () => 0, step: (n) => n }),
    'specification.observers: got "b"',
  ],
])('%s is rejected with an error that names it', (_name, attempt, message) => {
  expect(attempt).toThrow(message);
});

const badObserver = (): Specification =>
  specification({
    name: 'touched',
    operations: ['touch'],
    observers: ['touch'],
    init: () => 0,
    step: (n: number) => n + 1,
  });
