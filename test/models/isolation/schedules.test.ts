/** Short schedules that show which transactions wait, which abort and why, and what each read returns. */
import { describe, expect, test } from '@jest/globals';
import {
  mysql,
  optimisticValidation,
  playSchedule,
  postgres,
  sqlServer,
  twoPhaseLocking,
  type IsolationRules,
} from '../../../models/index.ts';
import { ROWS } from './anomalies.ts';

/** Formats each step as one line, such as `T1 r1: 10`. */
const told = (rules: IsolationRules, schedule: readonly string[], rows: Readonly<Record<string, unknown>> = ROWS) =>
  playSchedule(rules, rows, schedule).steps.map(({ transaction, statement, outcome, rows: seen, behind, why }) => {
    const what = seen?.map(([key, value]) => `${key}=${String(value)}`).join(' ') ?? behind?.join(' ') ?? why ?? '';
    return `${transaction} ${statement}: ${outcome} ${what}`.trim();
  });

const LOST_UPDATE = ['T1 r1', 'T2 r1', 'T1 w1=11', 'T2 w1=12', 'T1 c', 'T2 c'];

describe('[E13b] lost update', () => {
  test('PostgreSQL, repeatable read: the second writer waits, and is aborted when the first commits', () => {
    expect(told(postgres('repeatable read'), LOST_UPDATE)).toEqual([
      'T1 r1: done 1=10',
      'T2 r1: done 1=10',
      'T1 w1=11: done 1=11',
      'T2 w1=12: waits T1',
      'T1 c: done 1=11',
      'T2 w1=12: aborted changed since the snapshot',
      'T2 c: refused',
    ]);
  });

  test('MySQL, repeatable read: the second one overwrites the first', () => {
    expect(told(mysql('repeatable read'), LOST_UPDATE).slice(3)).toEqual([
      'T2 w1=12: waits T1',
      'T1 c: done 1=11',
      'T2 w1=12: done 1=12',
      'T2 c: done 1=12',
    ]);
  });

  test('SQL Server, repeatable read: both hold read locks, and one is aborted', () => {
    expect(told(sqlServer('repeatable read'), LOST_UPDATE).slice(2, 5)).toEqual([
      'T1 w1=11: waits T2',
      'T2 w1=12: waits T1',
      'T2 w1=12: aborted deadlock',
    ]);
  });

  test('a locking read makes the second transaction wait before it reads', () => {
    expect(told(postgres(), ['T1 lock 1', 'T2 lock 1', 'T1 w1+=1', 'T1 c', 'T2 w1+=1', 'T2 c'])).toEqual([
      'T1 lock 1: done 1=10',
      'T2 lock 1: waits T1',
      'T1 w1+=1: done 1=11',
      'T1 c: done 1=11',
      'T2 lock 1: done 1=11',
      'T2 w1+=1: done 1=12',
      'T2 c: done 1=12',
    ]);
  });

  test('validation aborts the one that commits second', () => {
    expect(told(optimisticValidation(), LOST_UPDATE).slice(4)).toEqual([
      'T1 c: done 1=11',
      'T2 c: aborted what it has read was changed',
    ]);
  });
});

describe('[E13b] anomalies that a level prevents only sometimes', () => {
  test('MySQL, repeatable read: a write affects rows that the snapshot does not show', () => {
    const schedule = ['T1 r value=30', 'T2 insert 3=30 c', 'T1 r value=30', 'T1 set value=30 to 31', 'T1 r value=31'];
    expect(told(mysql('repeatable read'), schedule).slice(3)).toEqual([
      'T1 r value=30: done',
      'T1 set value=30 to 31: done 3=31',
      'T1 r value=31: done 3=31',
    ]);
  });

  test("SQL Server, repeatable read: phantoms are not locked out, and their transaction's other writes are visible", () => {
    const schedule = ['T1 r value=30', 'T2 insert 3=30 w1=12 c', 'T1 r1'];
    expect(told(sqlServer('repeatable read'), schedule).at(-1)).toBe('T1 r1: done 1=12');
    expect(told(sqlServer('serializable'), schedule).slice(1)).toEqual([
      'T2 insert 3=30: waits T1',
      'T1 r1: done 1=10',
    ]);
  });
});

test('[E13b] a predicate write that had to wait matches different rows in PostgreSQL and MySQL', () => {
  const schedule = ['T1 w1=20 w2=30', 'T2 delete value=20', 'T1 c', 'T2 c'];
  expect(playSchedule(postgres('read committed'), ROWS, schedule).rows).toEqual({ 1: 20, 2: 30 });
  expect(playSchedule(mysql('read committed'), ROWS, schedule).rows).toEqual({ 2: 30 });
});

describe('deadlock prevention by age', () => {
  const schedule = ['T1 r1', 'T2 w2=21', 'T1 w2=22', 'T2 w1=12', 'T1 c', 'T2 c'];

  test('wait-die: the older waits, the younger is aborted', () => {
    expect(told(twoPhaseLocking({ deadlocks: 'wait-die' }), schedule).slice(2, 5)).toEqual([
      'T1 w2=22: waits T2',
      'T2 w1=12: aborted wait-die',
      'T1 w2=22: done 2=22',
    ]);
  });

  test('wound-wait: the older aborts the younger and takes its lock', () => {
    expect(told(twoPhaseLocking({ deadlocks: 'wound-wait' }), schedule).slice(2, 4)).toEqual([
      'T1 w2=22: done 2=22',
      'T2 w1=12: aborted wound-wait',
    ]);
  });
});

describe('[E13d] serializable snapshot isolation', () => {
  const interleavings = (a: readonly string[], b: readonly string[]): string[][] =>
    a.length === 0 || b.length === 0
      ? [[...a, ...b]]
      : [
          ...interleavings(a.slice(1), b).map((rest) => [a[0] as string, ...rest]),
          ...interleavings(a, b.slice(1)).map((rest) => [b[0] as string, ...rest]),
        ];
  const overlaps = (schedule: readonly string[]): boolean =>
    !['T1 c', 'T2 c'].includes(schedule[schedule.length / 2 - 1] as string) ||
    new Set(schedule.slice(0, schedule.length / 2).map((line) => line.slice(0, 2))).size > 1;
  const aborts = (schedule: readonly string[], rows: Readonly<Record<string, unknown>>): boolean =>
    Object.values(playSchedule(postgres('serializable'), rows, schedule).transactions).includes('aborted');

  test('of two transactions that swap pears and apples, one is aborted exactly when they overlap', () => {
    const all = interleavings(['T1 set value=pear to apple', 'T1 c'], ['T2 set value=apple to pear', 'T2 c']);
    const rows = { 1: 'apple', 2: 'pear', 3: 'apple', 4: 'pear' };
    expect(all).toHaveLength(6);
    expect(all.filter((schedule) => aborts(schedule, rows))).toEqual(all.filter(overlaps));
    expect(all.filter(overlaps)).toHaveLength(4);
  });

  test('of two transactions that each debit one account and read both, one is aborted when they overlap', () => {
    const all = interleavings(['T1 w1+=-200', 'T1 r1 r2', 'T1 c'], ['T2 w2+=-200', 'T2 r1 r2', 'T2 c']);
    const rows = { 1: 600, 2: 600 };
    expect(all).toHaveLength(20);
    expect(all.filter((schedule) => aborts(schedule, rows))).toEqual(all.filter(overlaps));
    expect(all.filter(overlaps)).toHaveLength(18);
  });

  test('a read-only transaction can close a cycle', () => {
    const schedule = ['T2 r1 r2', 'T1 r2 w2=20 c', 'T3 r1 r2 c', 'T2 w1=-11 c'];
    const { transactions } = playSchedule(postgres('serializable'), { 1: 0, 2: 0 }, schedule);
    expect(transactions).toEqual({ T1: 'committed', T2: 'aborted', T3: 'committed' });
    const snapshots = playSchedule(postgres('repeatable read'), { 1: 0, 2: 0 }, schedule);
    expect(Object.values(snapshots.transactions)).toEqual(['committed', 'committed', 'committed']);
  });
});

test.each(['T1', 'T1 x1', 'T1 r1,r2', 'r1', 'T1 w1', 'T1 r1 nonsense'])('%s is not a valid schedule', (line) => {
  expect(() => playSchedule(postgres(), ROWS, [line])).toThrow(/schedule: got .*expected a transaction and its/);
});

describe('schedule syntax', () => {
  test('rollback is a synonym of abort', () => {
    expect(playSchedule(postgres(), ROWS, ['T1 w1=11', 'T1 rollback', 'T1 c']).rows).toEqual(ROWS);
  });

  test('an arbitrary word that starts with r is not a read', () => {
    expect(() => playSchedule(postgres(), ROWS, ['T1 read 1'])).toThrow('a transaction and its statements');
  });

  test('a key that starts with value is not a predicate', () => {
    expect(told(postgres(), ['T1 r value1'], { value1: 7 })).toEqual(['T1 r value1: done value1=7']);
  });

  test("a level's name is rejected in place of its rules", () => {
    expect(() => playSchedule('serializable', ROWS, [])).toThrow("such as postgres('serializable')");
  });
});

test('a transaction wounded between statements ends as aborted by wound-wait', () => {
  const schedule = ['T1 r2', 'T2 w1=5', 'T1 w1=6 c'];
  const { steps, transactions } = playSchedule(twoPhaseLocking({ deadlocks: 'wound-wait' }), ROWS, schedule);
  expect(steps.at(-1)).toMatchObject({ transaction: 'T2', outcome: 'aborted', why: 'wound-wait' });
  expect(transactions).toEqual({ T1: 'committed', T2: 'aborted' });
});

test('PostgreSQL aborts a locking read of a row that satisfies its predicate in the snapshot and has changed', () => {
  const steps = told(postgres('repeatable read'), ['T1 r1', 'T2 w1=11 c', 'T1 lock value=10']);
  expect(steps.at(-1)).toBe('T1 lock value=10: aborted changed since the snapshot');
});

test('a scan that advances and then closes a cycle is detected as a deadlock', () => {
  const schedule = ['T3 w1=11', 'T2 w2=21', 'T1 w3=31', 'T1 r value=99', 'T2 r3', 'T3 c', 'T1 c', 'T2 c'];
  const steps = told(twoPhaseLocking(), schedule, { 1: 10, 2: 20, 3: 30 });
  expect(steps.filter((step) => step.includes('aborted'))).toEqual(['T1 r value=99: aborted deadlock']);
});

describe("MySQL's deadlock victim is the transaction with the lowest weight", () => {
  const ends = (...schedule: string[]) => playSchedule(mysql('serializable'), ROWS, schedule).transactions;

  // Both schedules and their victims are from mysql.md in Kleppmann's Hermitage.
  test('a transaction that holds no lock is lighter than the one that finds the cycle', () => {
    expect(ends('T1 r all', 'T2 w2+=5 c', 'T3 r all c', 'T1 w1=0 c')).toEqual({
      T1: 'committed',
      T2: 'aborted',
      T3: 'committed',
    });
  });

  test('in a tie it is the one that finds the cycle', () => {
    expect(ends('T1 r1', 'T2 r all', 'T2 w1=12', 'T1 delete value=20', 'T2 w2=18 c')).toEqual({
      T1: 'aborted',
      T2: 'committed',
    });
  });
});

test.each([mysql(), postgres(), optimisticValidation()])(
  'adding to a string aborts the transaction: $name',
  (rules) => {
    const rows = { name: 'ann', count: 1 };
    expect(playSchedule(rules, rows, ['T1 wcount+=1 wname+=1 c'])).toMatchObject({
      rows,
      transactions: { T1: 'aborted' },
    });
  },
);

test('all and * mean every row, unless a row has that name', () => {
  expect(told(mysql(), ['T1 r all', 'T1 lock *'])).toEqual(['T1 r all: done 1=10 2=20', 'T1 lock *: done 1=10 2=20']);
  expect(playSchedule(mysql(), ROWS, ['T1 delete all c']).rows).toEqual({});
  expect(told(mysql(), ['T1 r all'], { all: 1, other: 2 })).toEqual(['T1 r all: done all=1']);
});
