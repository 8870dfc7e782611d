import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import * as sim from '../../sim/index.ts';
import { verdictOf, viewOf } from './scripted-requests.ts';

const { CallError, forCalls, forEachScope, NEVER } = sim;
const checkOf = (run, fields) => ({ name: 'c', kind: 'slo', promise: '', begin: () => run, ...fields });
const giving = (verdict) => checkOf({ finish: () => verdict });

describe('forEachScope', () => {
  test('has the worst status of the relevant scopes, after the run without faults has excused some', async () => {
    const scope = fc.record({
      first: fc.constantFrom('held', 'undecided', 'irrelevant', 'violated'),
      excused: fc.constantFrom(undefined, 'held', 'undecided'),
    });
    const verdict = (status) => (status === 'irrelevant' ? { status: 'undecided', irrelevant: true } : { status });
    const worst = (all) => verdict(['violated', 'undecided', 'held', 'irrelevant'].find((one) => all.includes(one)));
    const property = fc.property(fc.array(scope, { minLength: 2, maxLength: 3 }), (scopes) => {
      const checks = scopes.map(({ first, excused }) =>
        checkOf({ finish: () => verdict(first), withoutFaults: () => excused && verdict(excused) }),
      );
      const run = forEachScope(Object.fromEntries(checks.entries())).begin(viewOf([]));
      expect(run.finish()).toMatchObject(worst(scopes.map(({ first }) => first)));
      const last = scopes.map(({ first, excused = first }) => (first === 'violated' ? excused : first));
      expect(run.withoutFaults({})).toMatchObject(worst(last));
    });
    await fc.assert(property);
  });

  test.each([
    ['<=', [6, 8, 7], 8],
    ['>=', [4, 2, 3], 2],
    ['<=', [6, null, 7], null],
  ])('reports the worst measurement against %s 5 among %j', (comparison, values, worst) => {
    const checks = values.map((value) => giving({ status: 'violated', measured: { value, comparison, threshold: 5 } }));
    expect(verdictOf(forEachScope(Object.fromEntries(checks.entries())), []).measured.value).toBe(worst);
  });

  test('passes an event to the scopes that watch its node, and a fault to all', () => {
    const seen = [];
    const watching = (id) =>
      checkOf(
        { handled: (node) => seen.push([id, node.id]), disturbed: () => seen.push([id]) },
        { watches: () => [id] },
      );
    const check = forEachScope({ a: watching('a'), b: watching('b'), c: giving({}) });
    const run = check.begin(viewOf([]));
    run.handled({ id: 'b' });
    run.disturbed();
    expect(check.watches(viewOf([]))).toEqual(['a', 'b']);
    expect(seen).toEqual([['b', 'b'], ['a'], ['b']]);
  });
});

describe('forCalls', () => {
  const api = { id: 'api', life: 1 };
  const callOf = (fields) => ({ callerNode: api, life: 1, to: 'db', message: 'get', ...fields });

  /** Returns the outcome, the start and the end of each request that the SLO sees. */
  function requestsOf(scope, script) {
    const seen = [];
    const begin = (view) => {
      view.follow(({ outcome, invokedAt, completedAt }) => seen.push([outcome, invokedAt, completedAt]));
      return { finish: () => ({ status: 'held' }) };
    };
    const check = forCalls({ nodes: [{ id: 'db' }], ...scope }, checkOf({}, { needsHistory: false, begin }));
    const observers = [];
    const run = check.begin(viewOf([], { observe: (_node, observer) => observers.push(observer) }));
    script(observers[0]);
    expect(run.finish().status).toBe(seen.length === 0 ? 'undecided' : 'held');
    return seen;
  }

  test.each([
    ['without a payload', {}, {}, 1],
    ['without a calling node', {}, { callerNode: undefined }, 1],
    ['within the component', {}, { callerNode: { id: 'db' } }, 0],
    ['of a listed caller', { callers: [api] }, {}, 1],
    ['of another caller', { callers: [{ id: 'web' }] }, {}, 0],
    ['that is a long poll', {}, { payload: { wait: 1 } }, 0],
    ['that is a short poll', {}, { payload: { wait: 0 } }, 1],
    ['of a health check', {}, { payload: { key: 'probe' } }, 0],
    ['of a user for the same key', {}, { payload: { key: 'probe', operation: 'users-1' } }, 1],
    ['to the endpoint', { endpoint: 'a' }, { payload: { endpoint: 'a' } }, 1],
    ['to another endpoint', { endpoint: 'a' }, { payload: { endpoint: 'b' } }, 0],
  ])('selects or ignores a call %s', (_name, scope, fields, count) => {
    const call = callOf(fields);
    const seen = requestsOf(scope, (emit) => ['sent', 'succeeded'].forEach((event, at) => emit(event, call, at)));
    expect(seen).toHaveLength(count);
  });

  test.each([
    [['sent', 'cancelled'], 1, [['pending', 0, 1]]],
    [['sent', 'failed', 'succeeded'], 1, [['fail', 0, 1]]],
    [['sent'], 1, [['pending', 0, NEVER]]],
    [['sent'], 0, []],
  ])('converts the events %j of incarnation %d', (events, life, expected) => {
    const call = callOf({ life });
    expect(requestsOf({}, (emit) => events.forEach((event, at) => emit(event, call, at)))).toEqual(expected);
  });

  test.each([
    ['at once on another node', {}, true],
    ['without `failover`', { failover: false }, false],
    ['after another error', { code: 'overloaded' }, false],
    ['later', { at: 2 }, false],
    ['on the same node', { to: 'db' }, false],
    ['by another caller', { callerNode: { id: 'web' } }, false],
    ['with another message', { message: 'put' }, false],
    ['for another operation', { payload: { operation: 'users-2' } }, false],
  ])('a call that is repeated %s', (_name, { failover = true, code = 'not-leader', at = 1, ...fields }, isOne) => {
    const first = callOf({});
    const second = callOf({ to: 'replica', ...fields });
    const seen = requestsOf({ failover }, (emit) => {
      emit('sent', first, 0);
      emit('failed', first, 1, new CallError('error', code, '', true));
      emit('sent', second, at);
      emit('succeeded', second, 3);
    });
    expect(seen).toEqual(
      isOne
        ? [['ok', 0, 3]]
        : [
            ['fail', 0, 1],
            ['ok', at, 3],
          ],
    );
  });
});

const slo = sim.availabilitySlo({ atLeast: 1 });

test.each([
  ['scope.nodes', () => verdictOf(forCalls({ nodes: [] }, slo), [])],
  ['forCalls', () => forCalls({ nodes: [{ id: 'db' }] }, sim.goodputRecovers({ within: '1s' }))],
  ['forCalls', () => forCalls({ nodes: [{ id: 'db' }] }, sim.linearizable(sim.register()))],
  ['forClients', () => sim.forClients([], slo)],
  ['forEachScope', () => forEachScope({})],
])('%s rejects a scope or a check that it cannot evaluate', (field, act) => {
  expect(act).toThrow(field);
});
