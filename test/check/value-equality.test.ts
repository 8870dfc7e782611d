/** Tests that every check which compares users' values uses structural equality. */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { comparableJson } from '../../sim/base/values/comparable.ts';
import * as checks from '../../sim/index.ts';
import { Stage } from './stage.ts';

const mapOf = (...entries) => new Map(entries);
const setOf = (...items) => new Set(items);
const onTwoNodes = (list, a, b) => new Stage([list].flat(), { nodes: ['n1', 'n2'] }).set('n1', a).set('n2', b);
const states = ({ nodes }) => nodes.map(({ id, state }) => ({ replica: id, state }));

function viewed(actual, expected) {
  const nouns = { name: 'view', view: 'view', events: 'events' };
  const log = { logged: () => [1], initial: () => expected, apply: () => {} };
  return new Stage([checks.viewMatchesLog({ ...nouns, ...log, viewed: () => actual })]);
}

function history(check, ...operations) {
  const stage = onTwoNodes(check, 0, 0);
  for (const [f, input, output] of operations) stage.operate('c', f, 'k', input, output);
  return stage;
}

const SUBJECTS = {
  viewMatchesLog: viewed,
  'the keys of a view': (a, b) => viewed(mapOf([a, 1]), mapOf([b, 1])),
  converges: (a, b) => onTwoNodes(checks.converges({ states, within: 0 }), a, b),
  'the elements of converges': (a, b) =>
    history(checks.converges({ states, within: 0, elements: { of: () => [b] } }), ['add', a]),
  stronglyConverges(a, b) {
    const view = ({ id, state }) => ({ delivered: id === 'n1' ? setOf(1, 2) : setOf(2, 1), state });
    return onTwoNodes(checks.stronglyConverges({ view }), a, b);
  },
  mergeInvariants: (a, b) => onTwoNodes(checks.mergeInvariants({ view: (state) => state, merge: (one) => one }), a, b),
  paxosInvariants(a, b) {
    const view = (value) => ({ promised: 1, accepted: [[0, { ballot: 1, value }]] });
    return onTwoNodes(checks.paxosInvariants({ view }), a, b);
  },
  chainInvariants(a, b) {
    const log = (command) => ({ firstIndex: 1, lastIndex: 1, termAt: () => 0, commandAt: () => command });
    return onTwoNodes(checks.chainInvariants({ log, chain: () => ['n1', 'n2'] }), a, b);
  },
  register: (a, b) => history(checks.linearizable(checks.register()), ['write', a], ['read', undefined, b]),
  fifoQueue: (a, b) => history(checks.linearizable(checks.fifoQueue()), ['enqueue', a], ['dequeue', undefined, b]),
  growOnlySet: (a, b) => history(checks.linearizable(checks.growOnlySet()), ['add', a], ['read', undefined, [b]]),
  elementSet: (a, b) => history(checks.linearizable(checks.elementSet()), ['add', a, true], ['contains', b, true]),
  appendStore: (a, b) =>
    history(
      checks.linearizable(checks.appendStore({ initial: [] })),
      ['append', a],
      ['append', a],
      ['read', undefined, [b, a]],
    ),
  serializable: (a, b) => history(checks.serializable(), ['txn', [['w', 'x', a]]], ['txn', [], [['r', 'x', b]]]),
  noAcknowledgedWriteLost: (a, b) => history(checks.noAcknowledgedWriteLost({ survivors: () => [b] }), ['write', a]),
  causal: (a, b) => history(checks.causal(), ['write', a], ['read', undefined, b]),
  sequential: (a, b) => history(checks.sequential({ initial: a }), ['cas', [b, [a]]], ['read', undefined, [b]]),
  boundedStaleness: (a, b) =>
    history(checks.boundedStaleness({ within: 0, initial: a }), ['cas', [b, [a]]], ['read', undefined, [b]]),
};

/** A value, an equal one and a different one. */
const VALUES = [
  [setOf(1, 2), setOf(2, 1), setOf(1, '2')],
  [mapOf(['a', 1], ['b', 2]), mapOf(['b', 2], ['a', 1]), mapOf(['a', 2], ['b', 1])],
  [{ rows: [setOf(1, 2), 3] }, { rows: [setOf(2, 1), 3] }, { rows: [3, setOf(1, 2)] }],
  [[{ toJSON: () => setOf(2, 1) }], [setOf(1, 2)], [[1, 2]]],
  [{ total: 0 }, { total: -0 }, { total: -0.5 }],
  [[1n], [1n], [2n]],
  [new Date(1), new Date(1), new Date(2)],
  [[/a/], [/a/], [/a/i]],
  [[new ArrayBuffer(1)], [new ArrayBuffer(1)], [new ArrayBuffer(2)]],
];

describe.each(Object.entries(SUBJECTS))('%s', (_, stageOf) => {
  test('holds for equal values', () => {
    for (const [value, equal] of VALUES) {
      const verdicts = [...stageOf(value, equal).verdicts(), ...stageOf(equal, value).verdicts()];
      expect(verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
    }
  });

  test('is violated by different values', () => {
    for (const [value, , different] of VALUES) expect(stageOf(value, different).violated()).not.toEqual([]);
  });
});

test.each(['register', 'fifoQueue', 'serializable', 'causal', 'sequential', 'the elements of converges'])(
  'a violation of %s shows the time of a Date',
  (name) => {
    const verdicts = SUBJECTS[name](new Date(1), new Date(2)).verdicts();
    expect(verdicts.map(({ message }) => message).join()).toMatch(/1970-01-01T00:00:00\.00[12]Z/);
  },
);

test('nested collections have the same text exactly when they are deeply equal', async () => {
  const kinds = [
    (a, b) => [a, b],
    (a, b) => ({ a, b }),
    setOf,
    (a, b) => mapOf([a, 1], [b, 1]),
    (a, b) => mapOf([a, b]),
  ];
  const levels = fc.array(fc.tuple(fc.constantFrom(...kinds), fc.boolean(), fc.nat(2)), { maxLength: 4 });
  const property = fc.property(levels, (list) => {
    const one = list.reduce((inner, [make, , leaf]) => make(inner, leaf), 1);
    const other = list.reduce((inner, [make, swaps, leaf]) => (swaps ? make(leaf, inner) : make(inner, leaf)), 1);
    return (comparableJson(one) === comparableJson(other)) === isDeepStrictEqual(one, other);
  });
  await fc.assert(property, { numRuns: 300 });
});

test.each(VALUES)('lastWritesKept recognises the overwritten value %p', (value, equal, different) => {
  const stage = history(checks.lastWritesKept({ values: () => mapOf(['k', equal]) }), ['write', value]);
  stage.now++;
  stage.operate('c', 'write', 'k', different);
  expect(stage.violated()).toHaveLength(1);
});

test.each([
  [new Date(1), new Date(2)],
  [setOf(1, 2), setOf(2, 1)],
])('a custom specification can distinguish %p from %p', (a, b) => {
  const text = (value) => String(value.getTime?.() ?? [...value]);
  const step = (state, { f, input, output }) => (f === 'write' ? input : text(state) === output ? state : undefined);
  const check = checks.linearizable(
    checks.specification({ name: 'cell', operations: ['write', 'read'], init: () => [], step }),
  );
  const statusOf = (seen) =>
    history(check, ['write', a], ['write', b], ['read', undefined, text(seen)]).verdicts()[0].status;
  expect([a, b].map(statusOf)).toEqual(['violated', 'held']);
});

test.each(['mergeInvariants', 'paxosInvariants', 'chainInvariants'])(
  'the identity of a violation of %s keeps the insertion order, which known findings contain',
  (name) => {
    const verdicts = SUBJECTS[name](setOf(1), setOf(true, false)).verdicts();
    const values = verdicts.flatMap(({ witness }) => Object.values(witness?.violation ?? {}));
    expect(values).toContain('{"Set":[true,false]}');
    expect(values).not.toContain('{"Set":[false,true]}');
  },
);
