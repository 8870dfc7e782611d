/** Three laws that every design with default settings keeps, because production systems do. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { ms } from '../../../sim/index.ts';
import '../../support/property-seed.ts';
import { requestsBetween, runDesign } from '../../support/run-design.ts';
import { total } from '../textbook/yaml.ts';
import { designText, subsystems } from '../verdicts/design-arbitrary.ts';

const oneOf = (...values) => fc.noBias(fc.constantFrom(...values));
const between = (min, max) => fc.noBias(fc.integer({ min, max }));
const seeds = fc.nat(1_000_000).map(String);

const simulate = (design, seed) =>
  runDesign(stringify({ question: 'Does the law hold?', ...design }, { aliasDuplicateObjects: false }), { seed });

const users = (calls, reads = '50%') => ({ type: 'clients', rate: '20/s', reads, calls });

const REPLICATED = ['kv store', 'sql database', 'postgres', 'mysql', 'mariadb'];
const replicas = fc.tuple(between(1, 4), oneOf('async', 'semi-sync', 'sync')).map((parts) => parts.join(', '));
const placements = oneOf({}, {}, { zones: ['a', 'b', 'c'] }, { region: ['east', 'west'] });

const stores = fc
  .tuple(
    fc.oneof(
      fc.record(
        {
          type: oneOf(...REPLICATED),
          replicas,
          failover: oneOf('200ms', '1s', '5s', '30s'),
          'failover policy': oneOf('operator', 'majority', 'no majority'),
          'read from': oneOf('primary', 'replicas', 'any'),
        },
        { requiredKeys: ['type', 'replicas'] },
      ),
      fc.record({ type: oneOf('raft store', 'etcd', 'quorum store', 'cassandra', 'queue', 'sqs', 'kafka') }),
    ),
    placements,
  )
  .map(([store, placement]) => ({ ...store, ...(['queue', 'sqs'].includes(store.type) ? {} : placement) }));

const failuresOf = (result) =>
  requestsBetween(result).flatMap(({ outcome, error, invokedAt }) =>
    outcome === 'ok' || outcome === 'pending' ? [] : `${error} at ${invokedAt}`,
  );

function testStart(numRuns) {
  test('without faults, no request to a store fails, also in the first seconds', async () => {
    const property = fc.property(stores, oneOf(0, 1, 3), seeds, (store, servers, seed) => {
      const api = { type: 'server', instances: servers, calls: 'store' };
      const components = servers === 0 ? { users: users('store'), store } : { users: users('api'), api, store };
      const result = simulate({ duration: '4s', components }, seed);
      expect(requestsBetween(result).length).toBeGreaterThan(10);
      expect(failuresOf(result)).toEqual([]);
    });
    await fc.assert(property, { numRuns });
  });

  test('without faults, no request to a system of any components fails', async () => {
    const property = fc.property(subsystems('a'), seeds, (subsystem, seed) => {
      const result = runDesign(designText([{ ...subsystem, actions: [] }], { checks: [], seconds: 4 }), { seed });
      expect(failuresOf(result)).toEqual([]);
    });
    await fc.assert(property, { numRuns: Math.ceil(numRuns / 4) });
  });
}

/** The boot takes 100 ms, and the operator's last successful poll can be 100 ms before the crash. */
const UNSEEN_MS = 210;

function testQuickRestart(numRuns) {
  const restarts = fc.record({
    type: oneOf(...REPLICATED),
    replicas,
    failover: oneOf(300, 500, 500, 2000),
    kind: oneOf('crash', 'kill'),
    at: between(2000, 2500),
    share: between(0, 100),
    seed: seeds,
  });
  test('a restart that is shorter than the detection time causes no failover, and loses no synced write', async () => {
    const property = fc.property(restarts, ({ type, replicas: set, failover, kind, at, share, seed }) => {
      const lag = set.endsWith('async') ? { 'replication lag': '200ms' } : {};
      const db = { type, replicas: set, ...lag, ...(failover === 500 ? {} : { failover: `${failover}ms` }) };
      const down = Math.max(1, Math.floor(((failover - UNSEEN_MS) * share) / 100));
      const result = simulate(
        {
          duration: '7s',
          components: { users: users('db', '0%'), db },
          faults: [{ [kind]: 'db.1', at: `${at}ms`, for: `${down}ms` }],
          checks: { writes: 'never lost' },
          intended: { 'ambiguous-value': 'The law holds for both readings of `sync`.' },
        },
        seed,
      );
      expect(result.status).toBe('held');
      // A synchronous replica can have a write that the primary had not synced yet, and is then the freshest node.
      const isUnsynced = ({ invokedAt, completedAt }) =>
        invokedAt > ms(at - 10) && invokedAt <= ms(at) && completedAt > ms(at);
      if (kind === 'crash' && !set.endsWith('async') && result.operations.some(isUnsynced)) return;
      expect([total(result, 'db.1', 'elections'), total(result, 'db', 'elections')]).toEqual([2, 2]);
    });
    await fc.assert(property, { numRuns });
  });
}

function testPassedOnErrors(numRuns) {
  const chains = fc.record({
    instances: between(2, 4),
    dependency: oneOf('sql database', 'kv store', 'server', 'queue'),
    hop: oneOf(undefined, 'server', 'load balancer'),
    policy: oneOf('round robin', 'least connections', 'random'),
    fault: oneOf({ kill: 'db' }, { crash: 'db' }, { 'crash loop': 'db', every: '300ms', down: '100ms' }),
    down: between(300, 1500),
    seed: seeds,
  });
  test("a dependency's reset or timeout ejects no healthy instance", async () => {
    const property = fc.property(chains, ({ instances, dependency, hop, policy, fault, down, seed }) => {
      const components = {
        users: { ...users('lb', '0%'), rate: '60/s' },
        lb: { type: 'load balancer', policy, calls: 'api' },
        api: { type: 'server', instances, calls: { [hop ? 'hop' : 'db']: { timeout: '400ms' } } },
        ...(hop && { hop: { type: hop, calls: { db: { timeout: '200ms' } } } }),
        db: { type: dependency },
      };
      const faults = [{ ...fault, at: '2s', for: `${down}ms` }];
      const result = simulate({ duration: '5s', components, faults }, seed);
      expect(failuresOf(result).length).toBeGreaterThan(0);
      expect(total(result, 'lb', 'ejected')).toBe(0);
    });
    await fc.assert(property, { numRuns });
  });
}

export function testFaultLaws(designs) {
  testStart(designs);
  testQuickRestart(designs);
  testPassedOnErrors(designs);
}
