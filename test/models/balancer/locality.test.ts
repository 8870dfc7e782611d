import { expect, test } from '@jest/globals';
import { localityRouting } from '../../../models/index.ts';
import { hosting } from '../policy-host.ts';
import { rejectedField } from '../rig.ts';

const routing = (distances, options, id) =>
  hosting((targets) => localityRouting({ targets, distances, ...options }), id);

test.each([
  ['caller', [1, 1, 2], 'a b a b'],
  ['caller', [1, 0, 0], 'b c b c'],
  ['caller.2', [0, 0, 0], 'b c a b'],
])('%s rotates over the nearest of %j as %s', (id, distances, order) => {
  const { rig, caller, calls } = routing(distances, {}, id);
  expect([calls(4), ...rig.counts(caller, 'failover')]).toEqual([order, 0]);
});

test('random routing uses the nearest targets in no fixed order', () => {
  const order = routing([0, 0, 1], { routing: 'random' }).calls(30);
  expect([/a a/.test(order), /b b/.test(order), /c/.test(order)]).toEqual([true, true, false]);
});

test.each([
  ['timeout', {}, 'a! a! a! a! a! b b', 1],
  ['rejected', { readOnly: true }, 'a! a! a! a! a! b b', 1],
  ['reset', {}, 'a! b b b b b b', 1],
  ['reset', { readOnly: true }, 'ab b b b b b b', 1],
  ['refused', {}, 'ab b b b b b b', 1],
  ['deadline', {}, 'a! a! a! a! a! a! a!', 0],
  ['bulkhead', {}, 'a! a! a! a! a! a! a!', 0],
])('if the nearest target fails with %s, calls with %j go to %s', (failure, scope, order, ejections) => {
  const { rig, caller, failing, calls } = routing([0, 1, 2]);
  failing.a = failure;
  expect([calls(7, scope), ...rig.counts(caller, 'ejected', 'failover')]).toEqual([
    order,
    ejections,
    order.split('b').length - 1,
  ]);
});

test('a success ends a run of failures', () => {
  const { failing, calls } = routing([0, 1, 2]);
  const after = (failure) => ((failing.a = failure), calls(3));
  expect(['timeout', undefined, 'timeout'].map(after)).toEqual(['a! a! a!', 'a a a', 'a! a! a!']);
});

test('after five seconds one call probes an ejected target, and the others avoid it until that succeeds', () => {
  const { rig, caller, failing, start, call } = routing([0, 1, 2]);
  const callAt = (at) => (rig.until(at), call());
  failing.a = 'reset';
  expect([1_000, 5_999, 6_000, 10_999].map(callAt)).toEqual(['a!', 'b', 'a!', 'b']);
  delete failing.a;
  rig.until(11_000);
  expect([start({}, 10).tried, ...[11_005, 11_010].map(callAt)]).toEqual([['a'], 'b', 'a']);
  expect(rig.counts(caller, 'ejected')).toEqual([1]);
});

test('a call tries each target once if all refuse', () => {
  const { failing, calls } = routing([0, 1, 2]);
  Object.assign(failing, { a: 'refused', b: 'refused', c: 'refused' });
  expect(calls(2)).toBe('abc! abc!');
});

test.each([{ attempt: 1 }, { isRetry: true }])(
  'an attempt with %j avoids failed targets, or else the latest one',
  (scope) => {
    const { failing, call } = routing([0, 1, 2]);
    expect([call(), call(scope), call(scope)]).toEqual(['a', 'b', 'a']);
    failing.a = 'timeout';
    expect([call(), call(scope), call(scope), call()]).toEqual(['a!', 'b', 'b', 'a!']);
  },
);

test('a retry avoids a failed target among equally near ones', () => {
  const { failing, calls } = routing([0, 0, 1]);
  failing.a = 'timeout';
  expect([calls(2), calls(2, { attempt: 1 })]).toEqual(['a! b', 'b b']);
});

test('targets that are not ready are used only if none is', () => {
  const { rig, targets, call } = routing([0, 1, 2]);
  const withReady = (ready) => (rig.world.named('tester').ctx.publishEndpoints(targets, ready), call());
  expect([targets.slice(2), []].map(withReady)).toEqual(['c', 'a']);
});

test.each([
  [{ targets: [] }, 'localityRouting.targets'],
  [{ routing: 'nearest' }, 'localityRouting.routing'],
])('%j is rejected', (options, field) => expect(rejectedField(() => routing([0, 0, 0], options))).toBe(field));
