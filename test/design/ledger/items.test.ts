/** The items of one request, from evidence that is given directly. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { assertAccounted, assertFinished } from '../../../design/ledger/invariants.ts';
import { itemsOf } from '../../../design/ledger/items.ts';
import { Progress } from '../../../design/ledger/progress.ts';
import { s } from '../../../sim/index.ts';

const ID = 'users-1';
const QUEUE = { kind: 'queue' };
const ASYNC = { by: 'side calls', from: [{ id: 'mail' }] };
const ACCOUNT = { name: 'mail', unit: 'effects', nodes: ASYNC.from, backlog: [QUEUE], handovers: [ASYNC] };
const OWED = { ...ACCOUNT, debts: [{ clients: { id: 'users' } }] };
const ENTRY = { id: ID, calls: [], request: { client: 'users', outcome: 'ok', completedAt: s(1) } };
const acknowledged = { node: 'mail', at: s(3) };
const statusOf = (state) => ({ state, source: QUEUE, cause: {} });

/** By default an asynchronous call has failed, the component has nothing, and the queue before it is empty. */
function balance({ account = ACCOUNT, outcome = 'ok', held = [], queue = [], life = 0, isUsed = true, call }) {
  const sideCall = { kind: 'async', key: ID, caller: 'api', callee: 'mail', life: 0, end: { error: 'reset' }, ...call };
  const entry = { ...ENTRY, request: { ...ENTRY.request, outcome }, sideCalls: [sideCall] };
  const statuses = { in: () => (queue === 'down' ? undefined : new Map([[ID, queue.map(statusOf)]])) };
  const view = { node: () => ({ life }), state: () => ({}) };
  const keys = held.map((one, i) => ({ key: `${ID}/${i}`, ...one }));
  const items = itemsOf(entry, account, keys, { view, statuses, isUsed });
  assertAccounted(entry, account, keys, items);
  return items;
}

const STANDBY = { ...ACCOUNT, handovers: [{ ...ASYNC, standby: true }] };
const WAITING = { times: 0, status: statusOf('pending') };

test.each([
  ['a failed call', 'lost', {}],
  ['a running call', 'pending', { call: { end: undefined } }],
  ['a call whose caller has restarted', 'lost', { call: { end: undefined }, life: 1 }],
  ['an unfinished request', 'pending', { outcome: 'pending' }],
  ['a used fallback', 'lost', { account: STANDBY }],
  ['an unused fallback', '', { account: STANDBY, isUsed: false }],
  ['a missing effect', 'lost', { held: [{ times: 0, acknowledged }] }],
  ['a missing effect whose queue is down', 'unknown', { held: [{ times: 0, acknowledged }], queue: 'down' }],
  ['an unacknowledged message that is required', 'pending', { held: [WAITING] }],
  ['an unacknowledged message that is not required', 'unowed', { held: [WAITING], call: { callee: 'other' } }],
])('%s leaves the items [%s]', (_name, states, evidence) => {
  expect(
    balance(evidence)
      .map(({ state }) => state)
      .join(),
  ).toBe(states);
});

test('any evidence keeps the invariants, and an effect is not lost while it may be in a queue', async () => {
  const held = fc.record({
    times: fc.constantFrom(undefined, 0, 1, 2),
    acknowledged: fc.constantFrom(undefined, acknowledged),
  });
  const evidence = fc.record({
    account: fc.constantFrom(
      ACCOUNT,
      OWED,
      { ...OWED, perRequest: true },
      { ...OWED, debts: [{ ...OWED.debts[0], times: 3 }] },
    ),
    outcome: fc.constantFrom('ok', 'fail', 'info', 'pending'),
    held: fc.array(held, { maxLength: 3 }),
    queue: fc.oneof(fc.constant('down'), fc.subarray(['pending', 'deadLettered', 'lost'])),
    call: fc.constantFrom({}, { end: {} }, { end: undefined }, { kind: 'optional' }),
  });
  const property = fc.property(evidence, (given) => {
    const states = balance(given).map(({ state }) => state);
    expect(states.includes('repeated')).toBe(given.held.some(({ times }) => times === 2));
    if (given.queue === 'down' || given.queue.includes('pending')) expect(states).not.toContain('lost');
  });
  await fc.assert(property, { numRuns: 500 });
});

test.each([
  ['acknowledged key', () => assertAccounted(ENTRY, ACCOUNT, [{ acknowledged }], [])],
  ['owes', () => assertAccounted(ENTRY, OWED, [], [{ state: 'optionalLost', count: 1 }])],
  ['without a cause', () => assertAccounted(ENTRY, OWED, [], [{ state: 'lost', count: 1 }])],
  ['forgotten pending', () => assertFinished(ACCOUNT, [{ state: 'done' }, { state: 'pending' }])],
])('a corrupted account fails the assertion "%s"', (text, assert) => {
  expect(assert).toThrow(text);
});

test.each([
  ['done later', [s(3)], { held: [{ times: 1, acknowledged }] }],
  ['done at an unknown time', [], { held: [{ times: 1 }] }],
  ['lost', [Infinity], {}],
  ['of a failed request', [], { outcome: 'fail' }],
  ['optional', [], { call: { kind: 'optional' } }],
  ['queued for any component', [], { queue: ['pending'] }],
  ['queued for this component', [Infinity], { queue: ['pending'], account: OWED }],
])('work that is %s stalls until %p', (_name, ends, evidence) => {
  const progress = new Progress(s(10));
  progress.addItems(evidence.account ?? ACCOUNT, balance(evidence));
  expect(progress.timelines.flatMap((one) => one.stalls()).map(({ until }) => until)).toEqual(ends);
});
