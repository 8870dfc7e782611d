import { expect, test } from '@jest/globals';
import { postgres } from '../../services/postgres/postgres.ts';
import { simulate } from '../programs/simulate.ts';
import { withServer } from '../support/postgres-server.ts';

const TIMEOUT = 300_000;
const fault = (kind, more) => ({ kind, node: 'db', at: '1.2s', for: '400ms', ...more });

async function observe(faults, name = 'observed', options = {}) {
  const result = await simulate('test/services/failover', `scenarios.ts#${name}`, {
    faults,
    duration: '7s',
    record: true,
    ...options,
  });
  expect(result.verdicts.filter(({ gap }) => gap)).toEqual([]);
  const seen = (what) =>
    result.lines('app').flatMap((line) => (line.startsWith(what) ? line.slice(what.length + 1) : []));
  return { ...result, writes: seen('write').join(' '), dns: seen('dns'), idle: seen('idle')[0] };
}

withServer.each([
  ['crash', undefined],
  ['terminate', '57P01'],
  ['pause', 'closed'],
])(
  'after a failover by %s, the old primary is read-only until the TTL ends @slow',
  async (mode, ending) => {
    const { writes, dns, idle } = await observe([fault('failover', { mode, for: '600ms' })]);
    expect(writes).toBe('ok down 25006 ok');
    expect(dns).toEqual(['10.0.0.1 2', '10.0.0.1 1', '10.0.0.2 2']);
    expect(idle).toBe(ending);
  },
  TIMEOUT,
);

withServer.each([
  ['a short crash', [fault('crash')], 'ok down ok', 1],
  ['a wiped primary', [fault('wipe')], 'ok down ok', 1],
  ['a destroyed primary', [fault('destroy', { for: undefined })], 'ok down ok', 2],
  ['a long isolation', [fault('isolate', { for: '1.6s' })], 'ok down 25006 ok', 2],
  ['a crash of the standby', [fault('crash', { node: 'db-standby', for: '2s' })], 'ok', 1],
  [
    'a failover without a live standby',
    [fault('crash', { node: 'db-standby', at: '1s' }), fault('failover')],
    'ok down ok',
    1,
  ],
  ['a second failover', [fault('failover'), fault('failover', { at: '4.2s' })], 'ok down 25006 ok down 25006 ok', 1],
])(
  'commits survive %s, and the name leads to the primary @slow',
  async (_, faults, expected, machine) => {
    const { writes, dns } = await observe(faults);
    expect([writes, dns.at(-1)]).toEqual([expected, `10.0.0.${machine} 2`]);
  },
  TIMEOUT,
);

withServer(
  'downAfter and dnsTtl decide whether and when the name moves @slow',
  async () => {
    expect((await observe([fault('crash', { for: '2s' })], 'patient')).dns).toEqual(['10.0.0.1 0']);
    const { writes, digest } = await observe([fault('failover')], 'patient');
    expect(writes).toBe('ok');
    expect((await observe([fault('failover')], 'patient', { record: false })).digest).toBe(digest);
  },
  TIMEOUT,
);

test(
  'PGlite fails over too @slow @long',
  async () => {
    expect((await observe([fault('failover')], 'embedded')).writes).toBe('ok down 25006 ok');
  },
  TIMEOUT,
);

withServer(
  'a failover of a server without a standby is rejected @slow',
  async () => {
    await expect(observe([fault('failover')], 'single')).rejects.toThrow('faults[0].node');
  },
  TIMEOUT,
);

test.each([1, null, [], { ttl: '1s' }, { dnsTtl: 'soon' }, { downAfter: -1 }].map((one) => [one]))(
  'standby: %j is rejected',
  (standby) => {
    expect(() => postgres({ standby })).toThrow('postgres.standby');
  },
);

withServer(
  'a pool that keeps read-only connections fails, and one that discards them holds @slow @long',
  async () => {
    const options = { duration: '10s', record: true, faults: [fault('failover')] };
    const run = (name, more) => simulate('test/services/failover', `scenarios.ts#${name}`, { ...options, ...more });
    const lateSuccesses = ({ operations }) =>
      new Set(
        operations.filter(({ invokedAt }) => invokedAt > 4e6 && invokedAt < 9e6).map(({ outcome }) => outcome === 'ok'),
      );
    const kept = await run('keeps', { evidence: true, explain: true });
    expect([kept.verdicts[0].status, lateSuccesses(kept)]).toEqual(['violated', new Set([false])]);
    expect(JSON.stringify(kept.evidence)).toMatch(/db-standby.*25006/);
    const discarded = await run('discards');
    expect([discarded.verdicts[0].status, lateSuccesses(discarded)]).toEqual(['held', new Set([true])]);
  },
  TIMEOUT,
);

withServer.each([
  ['conflict', [], 'undecided'],
  ['conflict', [{ kind: 'crash', node: 'db-standby', at: '1s' }], 'held'],
  ['lag', [], 'undecided'],
])(
  'only behaviour that needs real replication withholds the verdict: %s %j @slow',
  async (name, faults, status) => {
    const { verdicts } = await simulate('test/services/failover', `scenarios.ts#${name}`, { faults });
    expect([verdicts[0].status, verdicts.every(({ gap }) => gap === undefined)]).toEqual([status, status === 'held']);
  },
  TIMEOUT,
);
