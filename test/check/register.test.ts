import { describe, expect, test } from '@jest/globals';
import { NEVER } from '../../sim/base/time.ts';
import { searchRegister } from '../../sim/check/linearizability/guided-search.ts';
import { checkRegister } from '../../sim/check/linearizability/linearizable-register.ts';
import { registerSteps, ValueNumbers } from '../../sim/check/linearizability/register-step.ts';
import { checkUniqueRegister } from '../../sim/check/linearizability/unique-register.ts';
import { PRECONDITION_FAILED, type Operation } from '../../sim/history/operation.ts';
import { randomHistory } from './register-histories.ts';
import { judge, smallHistory } from './register-oracle.ts';

/** [client, f, value or [from, to], invoked, completed], in milliseconds. Without a completion, the outcome is info. */
type Row = readonly [string, 'read' | 'write' | 'cas', unknown, number, number?, Partial<Operation>?];

function history(...rows: readonly Row[]): Operation[] {
  return rows.map(([client, f, value, invoked, completed, more], id) => ({
    id,
    client,
    f,
    key: 'x',
    input: f === 'read' ? undefined : value,
    output: f === 'read' ? value : undefined,
    outcome: completed === undefined ? 'info' : 'ok',
    invoked,
    completed: completed ?? Number.MAX_SAFE_INTEGER,
    invokedAt: invoked * 1_000,
    completedAt: completed === undefined ? NEVER : completed * 1_000,
    ...more,
  }));
}

const failed = (output: unknown): Partial<Operation> => ({ outcome: 'fail', output });

/** Returns the operations of the violation, and the clients, values and times that its sentence cites, in order. */
function violation(operations: readonly Operation[], options: Parameters<typeof checkRegister>[1] = {}) {
  const { status, witness } = checkRegister(operations, options);
  expect(status).toBe('violated');
  const cited = witness.sentence.match(/c\d|x=\w+|\d+(?:\.\d+)?/g).join(' ');
  return { cited, operations: witness?.operations, kind: witness?.facts?.['kind'], witness };
}

describe('a violation is described by its two contradictory facts', () => {
  test('a stale read', () => {
    const told = violation(
      history(
        ['c1', 'write', 887, 1, 2],
        ['c3', 'write', 1, 3, 4],
        ['c1', 'write', 895, 10, 20],
        ['c4', 'read', 895, 21, 22],
        ['c2', 'read', 887, 23, 24],
      ),
    );
    expect(told.cited).toBe('c2 x=887 0.0230 0.0240 x=895 c1 0.0200 x=887 c1 0.0020 0.0100');
    expect(told.operations).toEqual([0, 2, 4]);
    expect(told.witness?.facts).toMatchObject({ observed: 887, legal: [895], failingEvent: 24, lastGoodEvent: 23 });
    expect(told.witness?.at).toBe(24_000);
  });

  test('reads of a new value and then the old one, while the write is open', () => {
    const told = violation(
      history(['c1', 'write', 1, 1, 2], ['c1', 'write', 2, 5], ['c2', 'read', 2, 6, 7], ['c3', 'read', 1, 8, 9]),
    );
    expect(told.kind).toBe('new-old-inversion');
    expect(told.cited).toBe('c3 x=1 0.0080 0.0090 c2 x=2 0.0070 x=1 c1 0.0020 0.0060');
    expect(told.operations).toEqual([0, 1, 2, 3]);
  });

  test('an inversion that takes four operations', () => {
    const told = violation(
      history(
        ['c1', 'write', 1, 1, 30],
        ['c2', 'write', 2, 2, 31],
        ['c3', 'read', 1, 3, 4],
        ['c4', 'read', 2, 5, 6],
        ['c3', 'read', 1, 7, 8],
      ),
    );
    expect(told.cited).toContain('c3 x=1 0.0070 0.0080 c4 x=2 0.0060');
    expect(told.cited).toContain('c3 x=1 0.0040 0.0050');
    expect(told.witness?.mandatory).toEqual([2, 3, 4]);
  });

  test('a value never written', () => {
    const told = violation(history(['c1', 'write', 1, 1, 2], ['c2', 'read', 7, 3, 4]));
    expect(told.cited).toBe('c2 x=7 0.0030 0.0040 x=7 1');
    expect(told.operations).toEqual([1]);
  });

  test('a value whose write failed', () => {
    const told = violation(history(['c1', 'write', 1, 1, 2, failed('unavailable')], ['c2', 'read', 1, 3, 4]));
    expect(told.kind).toBe('aborted-read');
    expect(told.cited).toContain('c1 x=1');
    expect(told.operations).toEqual([0, 1]);
  });

  test('a value read before its write was invoked', () => {
    const told = violation(history(['c2', 'read', 1, 1, 2], ['c1', 'write', 1, 3, 4]));
    expect(told.kind).toBe('read-before-write');
    expect(told.cited).toContain('c1 x=1 0.0030');
  });

  test('two compare-and-sets that both succeeded on one value', () => {
    const told = violation(history(['c1', 'write', 5, 1, 2], ['c1', 'cas', [5, 6], 3, 8], ['c2', 'cas', [5, 7], 4, 9]));
    expect(told.kind).toBe('lost-cas');
    expect(told.cited).toBe('c2 5 7 0.0040 0.0090 c1 5 6 0.0030 0.0080 5');
  });

  test('the initial value after a write', () => {
    const told = violation(history(['c1', 'write', 1, 1, 2], ['c2', 'read', 0, 3, 4]), { initial: 0 });
    expect(told.cited).toBe('c2 x=0 0.0030 0.0040 x=1 c1 0.0020');
  });

  test('a rejected compare-and-set although the value matched throughout', () => {
    const rows = history(['c1', 'write', 1, 1, 2], ['c2', 'cas', [1, 2], 3, 4, failed(PRECONDITION_FAILED)]);
    expect(checkRegister(rows, { failedCasObserves: false }).status).toBe('held');
    const told = violation(rows);
    expect(told.cited).toBe('c2 1 2 0.0030 0.0040 x=1');
    expect(
      checkRegister(history(['c1', 'write', 1, 1, 2], ['c2', 'cas', [1, 2], 3, 4, failed('busy')]), {
        failedCasObserves: true,
      }).status,
    ).toBe('held');
  });

  test('a stale read of a value that was written several times', () => {
    const rows: Row[] = [
      ['c1', 'write', 0, 1, 2],
      ['c1', 'write', 0, 3, 4],
      ['c2', 'write', 0, 5, 7],
      ['c1', 'write', 2, 8, 9],
      ['c3', 'read', 0, 10, 11],
    ];
    const told = violation(history(...rows));
    expect(told.cited).toContain('x=0 0.0070 0.0080');
    expect(told.operations).toEqual([2, 3, 4]);
    expect(told.witness?.mandatory).toEqual([3, 4]);
  });
});

describe('the witness', () => {
  test('has edges that form a cycle, each with a reason', () => {
    const told = violation(history(['c1', 'write', 1, 1, 2], ['c1', 'write', 2, 3, 4], ['c2', 'read', 1, 5, 6]));
    expect(told.witness?.edges).toEqual([
      { before: 0, after: 1, reason: 'real time: c1 ended at 0.0020 s, c1 began at 0.0030 s' },
      { before: 1, after: 2, reason: 'real time: c1 ended at 0.0040 s, c2 began at 0.0050 s' },
      { before: 0, after: 2, reason: 'reads from: c2 observed x=1, written by c1' },
      {
        before: 2,
        after: 1,
        reason:
          "overwritten: c1's write of x=2 came after x=1 was replaced, so c2, which observed x=1, comes before it",
      },
    ]);
  });

  test('explains why an indefinite write cannot resolve the violation', () => {
    const rows = history(
      ['c1', 'write', 1, 1, 2],
      ['c4', 'write', 9, 2.5],
      ['c1', 'write', 2, 3, 4],
      ['c2', 'read', 1, 5, 6],
    );
    expect(violation(rows).witness?.facts?.['indefinite']).toEqual([
      { operations: 1, why: 'they write values other than x=1, so they cannot explain it' },
    ]);
  });

  test('shows more decimals if times would otherwise look equal', () => {
    const rows = history(['c1', 'write', 1, 1, 2], ['c1', 'write', 2, 3, 3.001], ['c2', 'read', 1, 3.002, 3.003]);
    expect(violation(rows).cited).toContain('0.003002 0.003003');
  });

  test('reports the earliest violation among several registers', () => {
    const late = history(['c1', 'write', 1, 1, 2], ['c2', 'read', null, 8, 9]);
    const early = history(['c3', 'write', 1, 3, 4], ['c4', 'read', null, 5, 6]).map((op) => ({
      ...op,
      id: op.id + 2,
      key: 'y',
    }));
    expect(checkRegister([...late, ...early])).toMatchObject({ status: 'violated', key: 'y' });
  });

  test('the violation of several generated registers is the earliest of their separate violations', () => {
    const eventOf = (operations) => Number(checkRegister(operations).witness?.facts?.['failingEvent'] ?? Infinity);
    for (let seed = 0; seed < 60; seed++) {
      const parts = Array.from({ length: 8 }, (_, k) =>
        smallHistory(8 * seed + k).map((op) => ({ ...op, id: op.id + 100 * k, key: `k${k}` })),
      );
      expect(eventOf(parts.flat())).toBe(Math.min(...parts.map(eventOf)));
    }
  });
});

describe('observations', () => {
  test('a completed read with an unknown result is ignored', () => {
    expect(checkRegister(history(['c1', 'write', 1, 1, 2], ['c2', 'read', undefined, 3, 4])).status).toBe('held');
  });

  test('an indefinite write may take effect much later', () => {
    const rows: Row[] = [
      ['c1', 'write', 1, 1],
      ['c2', 'write', 2, 2, 3],
      ['c2', 'read', 2, 4, 5],
      ['c2', 'read', 1, 6, 7],
    ];
    expect(checkRegister(history(...rows)).status).toBe('held');
    expect(checkRegister(history(...rows, ['c2', 'read', 2, 8, 9])).status).toBe('violated');
  });

  test('objects are equal by their canonical JSON, and null is a value', () => {
    expect(
      checkRegister(history(['c1', 'write', { a: 1, b: 2 }, 1, 2], ['c2', 'read', { b: 2, a: 1 }, 3, 4])).status,
    ).toBe('held');
    expect(checkRegister(history(['c1', 'write', '1', 1, 2], ['c2', 'read', 1, 3, 4])).status).toBe('violated');
    expect(checkRegister(history(['c1', 'read', null, 1, 2])).status).toBe('held');
    expect(checkRegister(history(['c1', 'read', null, 1, 2]), { initial: 0 }).status).toBe('violated');
  });

  test('only the order of events counts, not virtual time', () => {
    const rows = history(['c1', 'write', 1, 1, 2], ['c2', 'read', null, 3, 4]).map((op) => ({
      ...op,
      invokedAt: 5,
      completedAt: 5,
    }));
    expect(checkRegister(rows).status).toBe('violated');
  });

  test('an unsupported operation is rejected with an error that names it', () => {
    expect(() => checkRegister([{ ...(history(['c1', 'write', 1, 1, 2])[0] as Operation), f: 'push' }])).toThrow(
      "operation 0: f: got \"push\", expected 'read', 'write' or 'cas'",
    );
    expect(() => checkRegister(history(['c1', 'cas', 5, 1, 2]))).toThrow('a pair [from, to]');
    expect(() => checkRegister([], { budget: 0 })).toThrow('budget');
  });
});

describe('the two decision procedures', () => {
  test('unique values need no search, values written twice do', () => {
    const once = checkRegister(
      randomHistory(1, {
        operations: 300,
        clients: 8,
        values: 0,
        reads: 50,
        cas: 10,
        indefinite: 5,
        failed: 5,
        wrong: 0,
      }),
      { failedCasObserves: false },
    );
    expect(once).toMatchObject({ status: 'held', steps: 0 });
    const again = checkRegister(
      randomHistory(1, {
        operations: 300,
        clients: 8,
        values: 4,
        reads: 50,
        cas: 10,
        indefinite: 5,
        failed: 5,
        wrong: 0,
      }),
    );
    expect(again.status).toBe('held');
    expect(again.steps).toBeGreaterThan(0);
  });

  test('a cycle of compare-and-sets that depend on each other is a conflict', () => {
    const values = new ValueNumbers(null);
    const steps = registerSteps(history(['c1', 'cas', [1, 2], 1, 5], ['c2', 'cas', [2, 1], 2, 6]), values, false);
    expect(checkUniqueRegister(steps, values.size)).toMatchObject({ status: 'violated', conflict: { kind: 'cycle' } });
  });

  test('an exhausted budget gives a reproducible undecided result', () => {
    const rows = randomHistory(7, {
      operations: 400,
      clients: 10,
      values: 3,
      reads: 50,
      cas: 20,
      indefinite: 3,
      failed: 0,
      wrong: 0,
    });
    const first = checkRegister(rows, { budget: 40 });
    expect(first).toMatchObject({ status: 'undecided', steps: 40 });
    expect(checkRegister(rows, { budget: 40 })).toEqual(first);
    expect(checkRegister(rows).status).toBe('held');
  });

  test('more than 32 concurrent operations', () => {
    const writes = Array.from({ length: 40 }, (_, i): Row => [`c${i}`, 'write', i % 5, i + 1, 100 + i]);
    expect(
      checkRegister(history(...writes, ['r', 'read', 3, 50, 51], ['r', 'read', 4, 52, 53], ['r', 'read', 3, 54, 55]))
        .status,
    ).toBe('held');
    expect(checkRegister(history(...writes, ['r', 'read', 3, 50, 51], ['r', 'read', 7, 52, 53])).status).toBe(
      'violated',
    );
  });

  test('the search finds an order that explains the history', () => {
    const values = new ValueNumbers(null);
    const rows = randomHistory(3, {
      operations: 500,
      clients: 10,
      values: 5,
      reads: 50,
      cas: 20,
      indefinite: 3,
      failed: 5,
      wrong: 0,
    });
    const steps = registerSteps(rows, values, true);
    const { order = [] } = searchRegister(steps, values.size, 100_000);
    let value = 0;
    let latest = -1;
    for (const step of order) {
      if (step.kind === 'mismatch') expect(value).not.toBe(step.from);
      else if (step.from !== -1) expect(value).toBe(step.from);
      expect(step.ret).toBeGreaterThan(latest);
      latest = Math.max(latest, step.call);
      if (step.to !== -1) value = step.to;
    }
    expect(new Set(order).size).toBe(order.length);
    expect(steps.filter((step) => step.required && !order.includes(step))).toEqual([]);
  });

  test('the witness gives a valid order for the operations before the culprit', () => {
    let told = 0;
    for (let seed = 0; seed < 2_000; seed++) {
      const operations = smallHistory(seed);
      const { witness } = checkRegister(operations, { failedCasObserves: false });
      if (witness === undefined) continue;
      const failing = witness.facts?.['failingEvent'] as number;
      const { order, operations: certain } = witness.explained!;
      const ended = operations.filter(
        ({ outcome, completed, f, output }) =>
          outcome === 'ok' && completed < failing && (f !== 'read' || output !== undefined),
      );
      expect(certain).toBe(ended.length);
      expect(ended.filter(({ id }) => !order.includes(id))).toEqual([]);
      let value: unknown = null;
      let latest: number = -1;
      for (const id of order) {
        const { f, input, output, outcome, invoked, completed } = operations[id]!;
        expect(invoked).toBeLessThan(failing);
        expect(outcome === 'ok' ? completed : Infinity).toBeGreaterThan(latest);
        latest = Math.max(latest, invoked);
        if (f === 'read') expect(value).toBe(output ?? null);
        if (f === 'cas') expect(value).toBe((input as unknown[])[0]);
        if (f !== 'read') value = f === 'cas' ? (input as unknown[])[1] : input;
      }
      told++;
    }
    expect(told).toBeGreaterThan(300);
  });

  test('verdicts, witnesses and legal values agree with brute force @slow', () => {
    const tally = new Map<string, number>();
    for (let seed = 0; seed < 6_000; seed++) {
      const { result, fault } = judge(smallHistory(seed), seed % 2 === 0);
      if (fault !== undefined) throw new Error(`seed ${seed}: ${fault}: ${result.message}`);
      const kind = String(result.witness?.facts?.['kind'] ?? result.status);
      tally.set(kind, (tally.get(kind) ?? 0) + 1);
    }
    const kinds = [
      'held',
      'stale-read',
      'new-old-inversion',
      'never-written',
      'aborted-read',
      'read-before-write',
      'lost-cas',
      'unexplained',
    ];
    expect([...tally.keys()].sort()).toEqual(kinds.sort());
  });
});
