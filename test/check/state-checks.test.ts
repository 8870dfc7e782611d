import { describe, expect, test } from '@jest/globals';
import * as sim from '../../sim/index.ts';
import { verdictOf, viewOf } from './scripted-requests.ts';

describe.each([
  [sim.oneLeaderPerTerm({ leader: (term) => term }), { id: 'a', state: 1 }, { id: 'b', state: 1 }],
  [
    sim.atMostOneActingHolder({ accepted: (tokens) => tokens.map((token) => ({ holder: `h${token}`, token })) }),
    { id: 'a', state: [2] },
    { id: 'a', state: [2, 1] },
  ],
])('invariant %#', (check, first, conflicting) => {
  test.each([
    ['up', true],
    ['paused', true],
    ['crashed', false],
  ])('is violated at once by a node that is %s: %s', (status, isViolated) => {
    const run = check.begin(viewOf([]));
    run.handled({ ...first, status: 'up' });
    expect(run.isViolated()).toBe(false);
    run.handled({ ...conflicting, status });
    expect([run.isViolated(), run.finish().status]).toEqual([isViolated, isViolated ? 'violated' : 'held']);
  });
});

test.each([
  [true, 'held'],
  [false, 'violated'],
  [undefined, 'violated'],
])('an invariant that returns %s in a run without events is %s', (result, status) => {
  const check = sim.always('c', () => result);
  expect(verdictOf(check, []).status).toBe(status);
});

const object = { name: 'c', operations: ['read'], init: () => 0, step: () => 0 };

test.each([
  ['finalState without a name', () => sim.finalState('', () => true)],
  ['finalState without a predicate', () => sim.finalState('c', true)],
  ['leadsTo without a response', () => sim.leadsTo('c', () => true, true, { within: '1s' })],
  ['a specification without a name', () => sim.specification({ ...object, name: '' })],
  ['a specification without operations', () => sim.specification({ ...object, operations: [] })],
])('%s is rejected', (_name, create) => {
  expect(create).toThrow(sim.ConfigError);
});
