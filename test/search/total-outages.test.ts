/** A search does not evaluate an SLO under faults that leave no path, and evaluates it under all others. */
import { describe, expect, test } from '@jest/globals';
import {
  asyncNodes,
  availabilitySlo,
  bandwidth,
  clog,
  crash,
  defineScenario,
  holds,
  inOwnTurn,
  isolate,
  jitter,
  loss,
  ms,
  partition,
  partitionOneWay,
  profileNamed,
  run,
  zoneOutage,
} from '../../sim/index.ts';
import { SearchSpace } from '../../sim/search/index.ts';
import { scenarioFrom as designFrom } from '../support/short-timers.ts';

const scenarioFrom = (text) => designFrom(`${text}\nlimits: { slo failures: any }`);

const WINDOW = { at: '3s', for: '4s' };
const cutOff = (...nodes) => partition({ groups: [nodes, ['*']], ...WINDOW });

/** Returns the verdicts of a schedule in a search, after making sure that a plain run violates `check`. */
function searched(scenario, faults, check = 'availability') {
  const verdictsOf = (one) => run(one, { seed: '1', faults }).verdicts;
  expect(verdictsOf(scenario)).toContainEqual(expect.objectContaining({ check, status: 'violated' }));
  const verdicts = verdictsOf(new SearchSpace(scenario, { seed: '1', profile: profileNamed('partitions') }).scenario);
  return Object.fromEntries(verdicts.map((one) => [one.check, one.reason ?? one.status]));
}

const site = ({
  users = 'calls: { lb: { timeout: 300ms } }',
  lb = 'instances: 2, zones: [a, b]',
  api = 'instances: 2, zones: [a, b]',
  call = '',
  more = '',
  checks = 'availability: 99%',
} = {}) =>
  scenarioFrom(`
question: Does the site meet its SLO?
duration: 15s
components:
  users: { type: clients, rate: 20/s, ${users} }
  lb: { type: load balancer, ${lb}, calls: api }
  api: { type: server, ${api}, calls: { prices: { timeout: 400ms, ${call} } } }
  prices: { type: server, instances: 2, zones: [a, b] }
  ${more}
checks: { ${checks} }`);

describe('in a design', () => {
  test.each([
    ['isolated clients', [isolate({ node: 'users', ...WINDOW })]],
    ['clients that reach no entry point', [cutOff('users', 'api.1')]],
    ['responses that reach no client', [partitionOneWay({ from: ['lb.1', 'lb.2'], to: ['users'], ...WINDOW })]],
    ['an isolated tier', [cutOff('api.1', 'api.2')]],
    ['an isolated tier further back', [cutOff('prices.1', 'prices.2')]],
    ['a tier whose links are all clogged', [clog({ nodes: ['api.1', 'api.2'], ...WINDOW })]],
    ['a path that breaks at another tier for each instance', [cutOff('api.1', 'prices.1', 'prices.2')]],
    ['links that all lose most messages', [loss({ from: '*', to: '*', probability: 0.9, ...WINDOW })]],
    [
      'links that all have very little bandwidth',
      [bandwidth({ from: '*', to: '*', bytesPerSecond: 5_000, ...WINDOW })],
    ],
    [
      'links that are all very slow',
      [jitter({ from: '*', to: '*', extra: { kind: 'exponential', mean: ms(500) }, ...WINDOW })],
    ],
  ])('%s cause no finding', (_, faults) => {
    const verdicts = searched(site({ checks: 'availability: 99%, recovery: within 5s' }), faults);
    expect(verdicts).toEqual({ availability: 'total-outage', recovery: 'held' });
  });

  test.each([
    ['one of two instances is isolated', {}, [cutOff('api.1')]],
    ['the only instance of a tier is isolated', { api: 'instances: 1' }, [cutOff('api')]],
    ['the only instance is cut off with its callees', { api: 'instances: 1' }, [cutOff('api', 'prices.1')]],
    ['the only entry point is isolated', { lb: 'instances: 1' }, [cutOff('lb')]],
    [
      'the zone of a whole tier is isolated',
      { api: 'instances: 2, zones: [c]' },
      [zoneOutage({ zone: 'c', mode: 'isolate', ...WINDOW })],
    ],
    ['a tier is optional, but waited for too long', { call: 'optional: yes' }, [cutOff('prices.1', 'prices.2')]],
    [
      'a tier has a fallback that comes too late',
      { call: 'fallback: backup', more: 'backup: { type: server }' },
      [cutOff('prices.1', 'prices.2')],
    ],
    ['all links lose a few messages', {}, [loss({ from: '*', to: '*', probability: 0.2, ...WINDOW })]],
    [
      'another fault is enough',
      { api: 'instances: 1' },
      [isolate({ node: 'users', at: '2s', for: '1s' }), crash({ node: 'api', at: '5s', for: '2s' })],
    ],
    [
      'a short total outage interrupts a long partial one',
      {},
      [cutOff('api.1'), isolate({ node: 'api.2', at: '5s', for: '10ms' })],
    ],
  ])('the SLO is violated if %s', (_, options, faults) => {
    expect(searched(site(options), faults)).toEqual({ availability: 'violated' });
  });

  test('a latency target decides which delay is too long', () => {
    const faults = [jitter({ from: '*', to: '*', extra: { kind: 'constant', value: ms(40) }, ...WINDOW })];
    const verdictFor = (limit) => searched(site({ checks: `latency: p99 <= ${limit}` }), faults, 'latency').latency;
    expect([verdictFor('100ms'), verdictFor('200ms')]).toEqual(['total-outage', 'violated']);
  });

  test('a client group that is cut off does not excuse the miss of another', () => {
    const scenario = site({
      more: 'admins: { type: clients, rate: 5/s, calls: { lb: { timeout: 300ms } } }',
      checks: 'availability: { users: 99%, admins: 99% }',
    });
    expect(searched(scenario, [cutOff('admins', 'api.1')], 'availability (admins)')).toEqual({
      'availability (users)': 'violated',
      'availability (admins)': 'total-outage',
    });
  });

  test('an endpoint is not excused by a tier that only another endpoint needs', () => {
    const scenario = scenarioFrom(`
question: Does browsing survive while payments are cut off?
duration: 15s
components:
  users: { type: clients, rate: 40/s, endpoints: { browse: 80%, buy: 20% }, calls: { api: { timeout: 1s } } }
  api: { type: server, instances: 2, threads: 4, endpoints: { browse: { service time: 1ms }, buy: { calls: { pay: { timeout: 2s } } } } }
  pay: { type: server, instances: 2 }
checks: { availability: { api.browse: 95%, api.buy: 95% } }`);
    expect(searched(scenario, [cutOff('pay.1', 'pay.2')], 'availability (api.buy)')).toEqual({
      'availability (api.browse)': 'violated',
      'availability (api.buy)': 'total-outage',
    });
  });

  test('a retry storm after a total outage violates the SLO without a recovery check @slow', () => {
    const scenario = (retries) =>
      scenarioFrom(`
question: Does the service come back?
duration: 15s
components:
  users: { type: clients, rate: 15/s, calls: { api: { timeout: 1s, retries: ${retries}, backoff: 10ms } } }
  api: { type: server, instances: 2, cores: 1, service time: 100ms, max queue: unlimited }
checks: { availability: 90% }`);
    const faults = [clog({ nodes: ['users'], at: '3s', for: '2s' })];
    expect(searched(scenario(5), faults)).toEqual({ availability: 'violated' });
    expect(searched(scenario(0), [isolate({ node: 'users', ...WINDOW })])).toEqual({ availability: 'total-outage' });
  });

  test('consumers that cannot reach their queue do not miss its delay target', () => {
    const scenario = scenarioFrom(`
question: Are jobs started in time?
duration: 15s
components:
  users: { type: clients, rate: 10/s, calls: jobs }
  jobs: { type: queue, visibility timeout: 500ms }
  workers: { type: workers, instances: 2, queue: jobs }
checks: { queue delay: p99 <= 1s }`);
    expect(searched(scenario, [cutOff('workers.1', 'workers.2')], 'queue delay')).toEqual({
      'queue delay': 'total-outage',
    });
    const crashes = ['workers.1', 'workers.2'].map((node) => crash({ node, ...WINDOW }));
    expect(searched(scenario, crashes, 'queue delay')).toEqual({ 'queue delay': 'violated' });
  });
});

describe('in a scenario of async nodes, the links show the tiers', () => {
  const pick = (nodes) => nodes[Math.floor(Math.random() * nodes.length)];
  const scenario = (stores) =>
    defineScenario({
      name: 'tiers',
      question: 'Is the service available?',
      duration: '15s',
      build({ world }) {
        const fronts = ['f1', 'f2'];
        asyncNodes(world, 'store', stores, async ({ listen }) => listen({ get: async () => 'value' }));
        asyncNodes(world, 'front', fronts, async ({ listen, call }) =>
          listen({ get: () => call(pick(stores), 'get', {}, '200ms') }),
        );
        asyncNodes(world, 'visitor', ['ann'], async ({ call, operation }) => {
          setInterval(() => operation({ f: 'get' }, () => call(pick(fronts), 'get', {}, '300ms')).catch(() => {}), 50);
        });
      },
      checks: () => [availabilitySlo({ atLeast: 0.99 })],
      expect: holds(),
    });

  test.each([
    [['s1', 's2'], ['ann'], 'total-outage'],
    [['s1', 's2'], ['f1', 'f2'], 'total-outage'],
    [['s1', 's2'], ['s1', 's2'], 'total-outage'],
    [['s1', 's2'], ['f1'], 'violated'],
    [['s1', 's2'], ['s1'], 'violated'],
    [['s1'], ['s1'], 'violated'],
  ])('with the stores %j, cutting off %j gives %s', async (stores, nodes, expected) => {
    const verdicts = await inOwnTurn(() => searched(scenario(stores), [cutOff(...nodes)]));
    expect(verdicts.availability).toBe(expected);
  });
});

describe('in a store that needs a majority', () => {
  const storeOf = (fields) =>
    scenarioFrom(`
question: Does the store meet its SLO?
duration: 15s
components:
  users: { type: clients, rate: 20/s, calls: { db: { timeout: 300ms } } }
  db: { ${fields} }
checks: { availability: 99% }`);
  const MAJORITY = 'type: kv store, replicas: "2, semi-sync", failover policy: majority';
  const apart = [partition({ groups: [['db.1'], ['db.2'], ['db.3']], ...WINDOW })];

  test.each([MAJORITY, 'type: raft store, instances: 3'])(
    'a partition that leaves none is no finding: %s',
    (fields) => {
      expect(searched(storeOf(fields), apart)).toEqual({ availability: 'total-outage' });
    },
  );

  test.each([
    ['a partition that leaves one', MAJORITY, [partition({ groups: [['db.1'], ['db.2', 'db.3']], ...WINDOW })]],
    [
      'the loss of the zone that has it',
      `${MAJORITY}, zones: [a, b]`,
      [zoneOutage({ zone: 'a', mode: 'isolate', ...WINDOW })],
    ],
    [
      'the only link between two nodes',
      'type: raft store, instances: 2',
      [partition({ groups: [['db.1'], ['db.2']], ...WINDOW })],
    ],
  ])('%s remains a finding', (_, fields, faults) => {
    expect(searched(storeOf(fields), faults)).toEqual({ availability: 'violated' });
  });
});
