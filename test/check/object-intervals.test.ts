/** Checks plausible operations at arbitrary times, which gives more borderline histories than a mostly correct object. */
import { expect, test } from '@jest/globals';
import { Trials } from '../../sim/check/linearizability/counterexample.ts';
import { checkLinearizable } from '../../sim/check/linearizable.ts';
import {
  appendStore,
  counter,
  elementSet,
  fencedLock,
  fifoQueue,
  timestampOracle,
  uniqueIds,
} from '../../sim/check/specification.ts';
import { ConfigError } from '../../sim/index.ts';
import { SUBJECTS } from './object-subjects.ts';
import { faultOf } from './objects-oracle.ts';
import { numbers } from './register-histories.ts';

const call = (f, input, output) => ({ f, input, output });
const enqueue = (value) => call('enqueue', value);
const dequeue = (value) => call('dequeue', undefined, value);
const read = (value) => call('read', undefined, value);
const HOLD = [call('acquire'), call('release')];
const UNKNOWN = { outcome: 'info', output: undefined, completed: Number.MAX_SAFE_INTEGER };

function operationOf(fields, id, invoked, completed) {
  const times = { invoked, completed, invokedAt: invoked, completedAt: completed };
  return { id, client: 'c', key: '', outcome: 'ok', ...times, ...fields };
}

const serial = (...calls) => calls.map((fields, id) => operationOf(fields, id, 2 * id, 2 * id + 1));

/** Interleaves the scripts of several clients. The last operation of each may have an unknown outcome. */
function interleaved(scripts, seed) {
  const below = numbers(seed);
  const times = scripts.map(() => []);
  const events = scripts.flatMap((script, client) => script.flatMap(() => [client, client]));
  const reach = 2 + below(events.length);
  for (let time = 1; events.length > 0; time++)
    times[events.splice(below(Math.min(reach, events.length)), 1)[0]].push(time);
  const operations = scripts.flatMap((script, client) =>
    script.map((fields, i) => ({
      ...operationOf(fields, 0, times[client][2 * i], times[client][2 * i + 1]),
      client: `c${client}`,
      ...(i === script.length - 1 && below(6) === 0 && UNKNOWN),
    })),
  );
  return operations.sort((a, b) => a.invoked - b.invoked).map((op, id) => ({ ...op, id }));
}

function expectAgreement(subject, scripts) {
  const statuses = new Set();
  for (let seed = 1; seed <= 100; seed++) {
    const operations = interleaved(scripts, seed);
    const result = subject.specification.decide(operations);
    expect([seed, faultOf(subject, operations, result)]).toEqual([seed, undefined]);
    statuses.add(result.status);
  }
  expect(statuses).toEqual(new Set(['held', 'violated']));
}

const passage = (value) => [enqueue(value), dequeue(value)];

test.each([
  ['mutex', [HOLD, [...HOLD, ...HOLD], [call('acquire')]]],
  ['mutex', [[call('acquire')], HOLD.toReversed(), [call('release')], HOLD]],
  ['owned lock', [HOLD, [...HOLD, ...HOLD], [call('acquire')]]],
  ['queue, unique', [passage(1), [dequeue(null)], passage(2), passage(3)]],
  ['queue, unique', [[enqueue(1), enqueue(2)], [dequeue(1)], [enqueue(3)], [dequeue(2), dequeue(3)], [dequeue(null)]]],
  ['append store, unique', [[call('append', 'ab')], [call('append', 'cd')], [read('abcd')], [read('ab')]]],
  ['append store, with writes', [[call('write', 'a')], [call('write', 'a')], [call('append', 'b')], [read('a')]]],
])('%s agrees with brute force: script %#', (name, scripts) => {
  // Removing a whole acquisition and its release keeps the history of a lock valid.
  expectAgreement(name === 'owned lock' ? { ...SUBJECTS[name], isApart: () => true } : SUBJECTS[name], scripts);
});

test.each([
  [
    'overlap',
    'violated',
    [
      [10, 40],
      [30, 60],
      [50, 90],
    ],
  ],
  [
    'overlap around a short one',
    'violated',
    [
      [10, 60],
      [30, 40],
      [50, 90],
    ],
  ],
  [
    'leave a gap',
    'held',
    [
      [10, 40],
      [30, 50],
      [60, 90],
    ],
  ],
  [
    'begin too late',
    'held',
    [
      [30, 60],
      [50, 90],
    ],
  ],
  [
    'end too early',
    'held',
    [
      [10, 40],
      [30, 70],
    ],
  ],
])('an empty dequeue from 20 to 80, while the stays of values %s, is %s', (_name, status, stays) => {
  const passages = stays.flatMap(([from, to], i) => [
    operationOf(enqueue(i), 2 * i + 1, i, from),
    operationOf(dequeue(i), 2 * i + 2, to, 100 + i),
  ]);
  expect(fifoQueue().decide([operationOf(dequeue(null), 0, 20, 80), ...passages]).status).toBe(status);
});

test('a read of a part of an append is a violation', () => {
  const operations = serial(call('append', 'ab'), read('ab'));
  const statusWith = (value) => appendStore().decide([...operations, operationOf(read(value), 2, 2.5, 9)]).status;
  expect(['ab', 'a'].map(statusWith)).toEqual(['held', 'violated']);
  operations[0].completed = 10;
  expect(['', 'a'].map(statusWith)).toEqual(['held', 'violated']);
});

test.each([
  [
    'fenced lock',
    fencedLock(),
    [call('acquire', null, 1), call('release'), { f: 'acquire', ...UNKNOWN }],
    (n) => call('use', n),
  ],
  ['counter', counter(), [read(0), call('add', 1), { f: 'read', ...UNKNOWN }], read],
])('a proposed order of a %s may have operations without a result', (_name, object, calls, last) => {
  for (const order of [
    [0, 1, 2],
    [0, 1, 2, 3],
  ]) {
    const statusWith = (value) => checkLinearizable(object, serial(...calls, last(value)), order).status;
    expect([1, 0].map(statusWith)).toEqual(['held', 'violated']);
  }
});

test.each([
  [1, { status: 'undecided', key: 'hard' }],
  [2, { status: 'violated', key: '' }],
])('after one queue has exhausted the budget, a dequeue of %i from another gives %j', (value, expected) => {
  const hard = [...passage(1), ...passage(1)].map((fields) => ({ ...fields, key: 'hard' }));
  expect(fifoQueue({ budget: 1 }).decide(serial(...hard, enqueue(1), dequeue(value)))).toMatchObject(expected);
});

test('the shrinker accepts no further reduction once its budget is exhausted', () => {
  const trials = new Trials({ decide: (_steps, budget) => ({ status: 'violated', steps: budget }) });
  expect([trials.fails([]), trials.decide([], Infinity).status, trials.fails([])]).toEqual([true, 'violated', false]);
});

test.each([
  [call('write'), appendStore()],
  [call('contains', 1, 'yes'), elementSet()],
  [call('generate'), uniqueIds()],
  [call('generate', null, null), uniqueIds()],
  [call('timestamp', null, 'noon'), timestampOracle()],
])('the malformed operation %j is rejected', (fields, object) => {
  expect(() => object.decide(serial(fields))).toThrow(ConfigError);
});

test.each([null, undefined])('the dequeue of an enqueued %p need not have found the queue empty', (value) => {
  const scripts = [[enqueue(value)], [enqueue(1), enqueue(2)], [dequeue(null)], [dequeue(1)], [dequeue(2)]];
  expectAgreement(SUBJECTS['queue, unique'], scripts);
});

test('timestamps that are numbers or lists have one lexicographic order', () => {
  const ascending = [1, [1, 0], [1, 2], [2], [2, 0], 10, [10, 1]].map((value) => call('timestamp', null, value));
  for (const [i, first] of ascending.entries()) {
    const statuses = ascending.map((second) => timestampOracle().decide(serial(first, second)).status);
    expect(statuses).toEqual(ascending.map((_, j) => (i < j ? 'held' : 'violated')));
  }
});
