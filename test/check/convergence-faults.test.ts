/** Tests when faults and open operations excuse replicas that have not converged. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Contacts, ReplicaFaults } from '../../sim/check/consistency/replica-faults.ts';
import { ConfigError, converges, crash, partition } from '../../sim/index.ts';

const END = 100;
const permanent = (fault) => [{ at: fault.at, until: END, fault }];
const crashed = (node) => ({ down: node, faults: permanent(crash({ at: 10, node })) });
const split = (...groups) => ({ faults: permanent(partition({ at: 10, groups: groups.map((ids) => [...ids]) })) });

function operation(f, id, fields = {}) {
  const times = { invoked: 2 * id, completed: 2 * id + 1, invokedAt: id, completedAt: id };
  return { id, f, client: 'u', key: '', input: 1, outcome: 'ok', ...times, ...fields };
}

/** The replicas a, b and c have the client u. The node x, with the client v, is unrelated. */
function viewOf({ down, links = ['ab', 'bc', 'ac', 'ua', 'vx'], ...fields }) {
  const nodes = [...'abcuvx'].map((id) => ({
    id,
    role: 'abc'.includes(id) ? 'replica' : id,
    status: id === down ? 'crashed' : 'up',
  }));
  return { end: END, nodes, operations: [], faults: [], usedLinks: () => links, ...fields };
}

/** Returns the status, or the reason if it is undecided. */
function outcomeOf(values, fields, options = {}) {
  const states = () => values.map((state, i) => ({ replica: 'abc'[i], state }));
  const check = converges({ states, within: 20, ...options });
  const { status, reason } = check.begin(viewOf(fields)).finish();
  return reason ?? status;
}

const after = (fields) => ({ operations: [operation('add', 0, fields)] });

test.each([
  ['no replicas', [], {}, 'state-unreadable'],
  ['an open operation', [1, 2], after({ outcome: 'pending' }), 'work-pending'],
  ['an unrelated open operation', [1, 2], after({ outcome: 'pending', client: 'v' }), 'violated'],
  ['just enough time after an operation', [1, 2], after({ completedAt: 80 }), 'violated'],
  ['too little time after an operation', [1, 2], after({ completedAt: 81 }), 'run-too-short'],
  ['a fault that ends with the run', [1, 2], { faults: [{ at: 1, until: END }] }, 'run-too-short'],
  ['a fault that outlasts the run', [1, 2], { faults: [{ at: 1, until: END + 1 }] }, 'fault-never-heals'],
  ['a fault after the run', [1, 2], { faults: [{ at: END, until: END + 1 }] }, 'violated'],
  ['a crashed replica that differs', [1, 1, 2], crashed('c'), 'held'],
  ['survivors that differ', [1, 2, 2], crashed('c'), 'violated'],
  ['one survivor', [1, 2], crashed('b'), 'fault-never-heals'],
  ['an unrelated crash', [1, 2], crashed('x'), 'violated'],
  ['a crashed relay', [1, 2], { ...crashed('x'), links: ['ab', 'ax'] }, 'fault-never-heals'],
  ['survivors without a link', [1, 2], { ...crashed('c'), links: ['ac', 'bc'] }, 'fault-never-heals'],
  ['a difference across a partition', [1, 1, 2], split('ab', 'c'), 'fault-never-heals'],
  ['a difference in the majority', [1, 2, 2], split('ab', 'c'), 'violated'],
  ['equal Sets in the majority', [new Set('pq'), new Set('qp'), 0], split('ab', 'c'), 'fault-never-heals'],
])('%s', (_, values, fields, expected) => {
  expect(outcomeOf(values, fields)).toBe(expected);
});

test.each([
  ['ac', 'fault-never-heals'],
  ['c', 'violated'],
])('a peer that issues operations is a replica only if a named replica does too: %s', (clients, expected) => {
  const operations = [...clients].map((client, id) => operation('add', id, { client }));
  expect(outcomeOf([1, 2], { ...crashed('c'), links: ['ac', 'bc'], operations })).toBe(expected);
});

test.each([
  [['add'], [1], 'held', 'held'],
  [['add'], [], 'fault-never-heals', 'violated'],
  [['add', 'remove'], [1], 'fault-never-heals', 'violated'],
  [['add'], [1, 2], 'violated', 'violated'],
  [['add', 'contains'], [1], 'held', 'held'],
  [['remove', 'add', 'contains'], [], 'fault-never-heals', 'violated'],
])('only a replica that is down can hide an update: %j leave %j', (names, state, afterCrash, afterPartition) => {
  const operations = names.map((f, id) => operation(f, id));
  const outcomes = [crashed('c'), split('ab', 'c')].map((faults) =>
    outcomeOf([state, state, state], { ...faults, operations }, { elements: { of: (items) => items } }),
  );
  expect(outcomes).toEqual([afterCrash, afterPartition]);
});

test('reading the states may fail only while a node is down permanently', () => {
  const options = { states: ({ nodes }) => nodes.map(({ state }) => state.items) };
  expect(outcomeOf([], crashed('c'), options)).toBe('fault-never-heals');
  expect(() => outcomeOf([], split('ab', 'c'), options)).toThrow(TypeError);
  expect(() => outcomeOf([], { down: 'c', healedAt: 0 }, options)).toThrow(TypeError);
  expect(() => outcomeOf([], {}, { states: () => [null] })).toThrow(ConfigError);
});

test('a difference is overdue after enough consecutive microseconds without a fault', async () => {
  const period = (most) => fc.tuple(fc.nat(12), fc.nat(most)).map(([at, extra]) => ({ at, until: at + extra + 1 }));
  const periods = fc.array(period(3), { maxLength: 3 });
  const property = fc.property(periods, period(12), fc.integer({ min: 1, max: 4 }), (faults, { at, until }, within) => {
    let expected;
    let quiet = 0;
    for (let now = at; now < until; now++) {
      quiet = faults.some((fault) => fault.at <= now && now < fault.until) ? 0 : quiet + 1;
      if (quiet === within) expected ??= now + 1;
    }
    const view = viewOf({ faults });
    const subject = new ReplicaFaults(view, new Contacts(view), { replicas: ['a', 'b'] });
    return subject.overdueAt({ nodes: ['a', 'b'], from: at, until }, within) === expected;
  });
  await fc.assert(property, { numRuns: 300 });
});

test.each([
  ['a', undefined],
  ['b', undefined],
  ['c', 30],
])('a permanent cut between a relay and %s makes a difference of a and b overdue at %s', (replica, expected) => {
  const view = viewOf(split(replica, 'x'));
  const subject = new ReplicaFaults(view, new Contacts(view), { replicas: ['a', 'b', 'c'], relays: ['x'] });
  expect(subject.overdueAt({ nodes: ['a', 'b'], from: 10, until: END }, 20)).toBe(expected);
});

test.each([
  ['one survivor leaves nothing to evaluate', crashed('b'), true],
  ['a difference across a partition is inconclusive', split('a', 'bc'), undefined],
])('%s', (_name, fields, unjudged) => {
  const check = converges({ states: () => [...'ab'].map((replica) => ({ replica, state: replica })), within: 20 });
  const verdict = check.begin(viewOf(fields)).finish();
  expect([verdict.status, verdict.unjudged]).toEqual(['undecided', unjudged]);
});
