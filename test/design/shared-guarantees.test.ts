/** Sessions, message order and convergence agree with brute force through each entry point. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { historyModel } from '../../cli/load/history-models.ts';
import { keyOrder, replicaConvergence } from '../../design/checks/index.ts';
import { sessionVerdict } from '../../design/checks/session-reads.ts';
import { checkTexts } from '../../reports/summary/check-texts.ts';
import * as sim from '../../sim/index.ts';
import { spanOf } from '../../sim/run/simulate.ts';
import { bruteGuarantees } from '../check/session-oracle.ts';
import { simulate, statusOf } from './textbook/yaml.ts';

const OPEN = Number.MAX_SAFE_INTEGER;
const outcomes = fc.constantFrom('ok', 'ok', 'ok', 'ok', 'info');
const rowsOf = (fields, maxLength) =>
  fc.array(fc.record({ ...fields, lasts: fc.constantFrom(0, 0, 0, 1, 3), outcome: outcomes }), {
    minLength: 4,
    maxLength,
    size: 'max',
  });

/** Each operation overlaps the next `lasts` ones. */
const timed = (rows) =>
  rows.map(({ lasts, ...row }, id) => {
    const end = 100 * (id + lasts) + id + 1;
    const completed = row.outcome === 'ok' ? end : OPEN;
    return { ...row, id, invoked: 100 * id, invokedAt: 100 * id, completed, completedAt: end };
  });

const statusOver = (check, operations) => check.begin({ operations }).finish().status;

/** Checks a property that returns its expected result, of which at least two must occur. */
async function checkAll(arbitrary, property, numRuns = 600) {
  const seen = new Set();
  await fc.assert(
    fc.property(arbitrary, (value) => void seen.add(property(value))),
    { numRuns, seed: 1 },
  );
  expect(seen.size).toBeGreaterThan(1);
}

describe.each([
  ['read your writes', sim.readYourWrites],
  ['monotonic reads', sim.monotonicReads],
])('%s', (guarantee, checkOf) => {
  const fields = {
    client: fc.constantFrom('a', 'b', 'c'),
    key: fc.constantFrom('x', 'x', 'x', 'y'),
    f: fc.constantFrom('read', 'read', 'write'),
    behind: fc.constantFrom(0, 0, 1, 2),
  };
  const histories = rowsOf(fields, 12).map((rows) =>
    timed(rows).map((op, i, all) => {
      const writes = all.slice(0, i).filter(({ f, key }) => f === 'write' && key === op.key);
      return op.f === 'write' ? { ...op, input: i } : { ...op, output: writes.at(-1 - op.behind)?.id ?? null };
    }),
  );

  test('in YAML, where the requests of a session overlap @slow', () =>
    checkAll(histories, (operations) => {
      const accesses = (f) =>
        operations
          .filter((op) => op.f === f)
          .map((op) => ({
            ...op,
            op,
            value: op.input ?? op.output,
            from: op.invoked,
            to: op.outcome === 'ok' ? op.completed : Infinity,
          }));
      const { status } = sessionVerdict('', { guarantee, closedLoops: [] }, accesses('read'), accesses('write'), {});
      expect(status !== 'violated').toBe(bruteGuarantees(operations, true)[guarantee]);
      return status === 'violated';
    }));

  test('two orders of writes are rejected before a run', () => {
    expect(() => checkOf({ realTime: true, version: () => 1 })).toThrow(sim.ConfigError);
  });

  test('in TypeScript and check-history @slow', async () => {
    const { decide } = await historyModel(guarantee.replaceAll(' ', '-'), {});
    const blocks = (a, b) => a.client === b.client && a.outcome === 'ok' && a.id < b.id && a.completed > b.invoked;
    await checkAll(histories, (all) => {
      const operations = all.map((op) => (all.some((one) => blocks(one, op)) ? { ...op, client: `c${op.id}` } : op));
      const [causal, timely] = [false, true].map((realTime) => {
        const holds = bruteGuarantees(operations, realTime)[guarantee];
        expect(statusOver(checkOf({ realTime }), operations) !== 'violated').toBe(holds);
        return holds;
      });
      const { status, message } = decide(operations);
      expect([status, message.includes('only if')]).toEqual([causal ? 'held' : 'violated', causal && !timely]);
      return causal;
    });
  });
});

test('a report lists the violated store first, and marks the others', () => {
  const scopes = [
    { scope: 'a', status: 'held', message: 'fine' },
    { scope: 'b', status: 'violated', message: 'stale' },
  ];
  const verdict = { check: 'read your writes', status: 'violated', message: 'b: stale', scopes };
  expect(checkTexts(verdict)).toEqual(['b: stale', 'a (held): fine']);
});

test('message order, with retries, redeliveries and timeouts', async () => {
  const attempts = rowsOf({ input: fc.constantFrom('x1', 'x2', 'x3', 'y1', 'y2') }, 7);
  await checkAll(fc.tuple(attempts, attempts), ([sent, taken]) => {
    const operations = timed([
      ...sent.map((row) => ({ ...row, f: 'publish', client: row.input[0] })),
      ...taken.map((row) => ({ ...row, f: 'process', client: 'w', key: 'q' })),
    ]);
    const first = (f, id, event) =>
      Math.min(OPEN, ...operations.filter((op) => op.f === f && op.input === id).map((op) => op[event]));
    const ids = sent.map(({ input }) => input).filter((id) => first('process', id, 'completed') < OPEN);
    const pairs = ids.flatMap((a) => ids.filter((b) => a !== b && a[0] === b[0]).map((b) => [a, b]));
    const isOvertaken = ([a, b]) =>
      first('publish', a, 'completed') < first('publish', b, 'invoked') &&
      first('process', b, 'completed') < first('process', a, 'completed');
    const expected = pairs.some(isOvertaken) ? 'violated' : pairs.length > 0 ? 'held' : 'undecided';
    const observe = (id, observer) => {
      for (const { input, client, invoked, completedAt, outcome } of operations.slice(0, sent.length)) {
        const payload = { op: 'write', key: client, operation: input };
        const call = { callerNode: { id: client }, to: { id }, message: 'ask', payload };
        observer('sent', call, invoked);
        observer(outcome === 'ok' ? 'succeeded' : 'failed', call, completedAt);
      }
    };
    const inYaml = keyOrder({ name: '', source: { id: 'q' }, jobs: 'q' }).begin({ operations, observe, nodes: [] });
    expect([statusOver(sim.messageOrder(), operations), inYaml.finish().status]).toEqual([expected, expected]);
    return expected;
  });
});

describe('convergence', () => {
  const REPLICAS = ['a', 'b', 'c'];
  const END = 16;
  const ticks = (from, until) => Array.from({ length: Math.max(0, until - from) }, (_, i) => from + i);
  const cases = fc.record({
    within: fc.integer({ min: 2, max: 5 }),
    outcome: outcomes,
    // The leader applies one write at 1, and each follower at this time.
    applied: fc.tuple(fc.constant(1), ...['b', 'c'].map(() => fc.constantFrom(1, 2, 9, Infinity))),
    faults: fc.array(
      fc.record({
        node: fc.constantFrom('b', 'c', 'web'),
        at: fc.nat(END - 1),
        for: fc.constantFrom(1, 4, undefined),
        stays: fc.boolean(),
      }),
      { maxLength: 3 },
    ),
  });

  function verdicts({ within, outcome, applied, faults }) {
    const planned = faults.map(({ stays, ...one }) => ({
      kind: 'isolate',
      ...one,
      ...(stays && !one.for && { stays }),
    }));
    const nodes = [...REPLICAS, 'web'].map((id) => ({
      id,
      role: id === 'web' ? id : 'replica',
      status: 'up',
      life: 1,
    }));
    const view = {
      ...spanOf(sim.schedule(planned), END),
      now: 0,
      nodes,
      operations: [{ client: 'user', f: 'write', outcome, completedAt: 1 }],
      usedLinks: () => ['ab', 'ac', 'bc'].map((ends) => [...ends]),
      node: (id) => nodes.find((node) => node.id === id),
      state: (id) => ({
        role: id === 'a' ? 'primary' : 'replica',
        log: applied[REPLICAS.indexOf(id)] <= view.now ? [{ term: 1, rows: [['k', 1]] }] : [],
      }),
    };
    const run = replicaConvergence({ name: '', groups: [nodes.slice(0, 3)], store: 'primary', within }).begin(view);
    for (view.now of ticks(0, END + 1)) run.handled();
    const states = () => REPLICAS.map((replica) => ({ replica, state: view.state(replica).log }));
    return [run.finish().status, sim.converges({ within, states }).begin(view).finish().status];
  }

  /** Returns whether a follower differs from another replica, and owes it agreement, throughout the limit from `start`. */
  function isOverdue({ within, applied, faults }, start) {
    const related = faults.filter(({ node }) => node !== 'web');
    const excuses = (fault, follower, now) =>
      fault.for === undefined
        ? (fault.node === follower && fault.at <= now) || (fault.at === now && now > start)
        : fault.at <= now && now < fault.at + fault.for;
    return ['b', 'c'].some(
      (follower, i) =>
        applied[i + 1] > start + within &&
        ticks(start, start + within).every((now) => !related.some((fault) => excuses(fault, follower, now))),
    );
  }

  test('only faults on the replicas excuse a difference @slow', () =>
    checkAll(cases, (given) => {
      const [inYaml, inTypeScript] = verdicts(given);
      const last = END - given.within;
      expect(inYaml === 'violated').toBe(ticks(1, last + 1).some((start) => isOverdue(given, start)));
      // `converges` compares the replicas only at the end.
      expect(inTypeScript === 'violated').toBe(isOverdue(given, last));
      if (given.applied.includes(Infinity)) expect([inYaml, inTypeScript]).not.toContain('held');
      const related = given.faults.filter(({ node }) => node !== 'web');
      expect(verdicts({ ...given, faults: related })).toEqual([inYaml, inTypeScript]);
      return inYaml;
    }));

  const ring = (fault, repair = 'anti entropy: off, read repair: no') => `
components:
  users: { type: clients, rate: 10/s, reads: 0%, keys: 1000, until: 4s, calls: ring }
  ring: { type: quorum store, ${repair} }
  visitors: { type: clients, rate: 2/s, calls: web }
  web: { type: server, instances: 2 }
faults: [{ crash: ring.3, at: 2s, for: 1s }, { ${fault} }]
checks: { convergence: within 3s }`;

  test.each([
    ['crash: web.2, at: 1s, permanent: yes', 'violated'],
    ['traffic spike: visitors, by: 2x, at: 1s', 'violated'],
    ['partition: [[ring], [web]], at: 1s', 'violated'],
    ['restart: ring.1, at: 1s', 'violated'],
    ['crash: ring.1, at: 4s', 'violated'],
    ['isolate: ring.3, at: 3s, permanent: yes', 'undecided'],
  ])('a ring without repair, with `%s`, is %s', (fault, status) => expect(statusOf(ring(fault))).toBe(status));

  test('a replica that stays down is named', () => {
    const { verdicts: all } = simulate(ring('crash: ring.1, at: 1s', 'read repair: yes'));
    expect(all).toMatchObject([{ status: 'held', message: expect.stringContaining('ring.1') }]);
  });

  test.each([
    ['hub', 'undecided'],
    ['b', 'undecided'],
    ['user', 'violated'],
    ['web', 'violated'],
  ])('two replicas that differ while %s stays down are %s', (node, status) => {
    const view = {
      ...spanOf(sim.schedule([{ kind: 'crash', node, at: 1, stays: true }]), END),
      nodes: ['a', 'b', 'hub', 'user', 'web'].map((id) => ({
        id,
        role: REPLICAS.includes(id) ? 'replica' : id,
        status: id === node ? 'crashed' : 'up',
      })),
      operations: [{ client: 'user', outcome: 'info', completedAt: 1 }],
      usedLinks: () => ['a hub', 'b hub', 'user a', 'user web'].map((ends) => ends.split(' ')),
    };
    const states = () => ['a', 'b'].map((replica) => ({ replica, state: replica }));
    expect(sim.converges({ within: 2, states }).begin(view).finish().status).toBe(status);
  });
});
