import { expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { kvStore } from '../../models/index.ts';
import { serviceNames } from '../../reports/exports/spans/service-names.ts';
import { mapOf, summariseRun } from '../../reports/index.ts';
import { ConfigError, crash, defineScenario, holds, run, schedule, topologyOf } from '../../sim/index.ts';
import { componentCauses } from '../../sim/search/trials/signature.ts';
import { runWithTraffic } from '../support/run-design.ts';

const SHOP = `duration: 3s
components:
  users: { type: clients, rate: 20/s, endpoint: buy, calls: back-to-back }
  back-to-back: { type: load balancer, instances: 2, calls: api }
  api: { type: server, autoscale: { min: 1, max: 2, cpu: 50% }, endpoints: { buy: { calls: [carts, events] }, list: {} } }
  carts: { type: kv store, shards: 2, replicas: 1 }
  events: { type: partitioned log }
`;
const namesIn = (list: readonly { name: string }[]) => list.map(({ name }) => name);

test('a result lists each component with its type, instances and endpoints', () => {
  const { components, nodes } = runWithTraffic(SHOP);
  expect(Object.fromEntries(components.map((one) => [one.name, one]))).toMatchObject({
    users: { type: 'clients', instances: ['users'], endpoints: ['buy'] },
    'back-to-back': { type: 'load balancer', instances: ['back-to-back.1', 'back-to-back.2'], endpoints: [] },
    api: { type: 'server', instances: ['api.1', 'api.2'], endpoints: ['buy', 'list'] },
    'api.controller': { owner: 'api' },
    carts: { instances: ['carts-1.1', 'carts-1.2', 'carts-2.1', 'carts-2.2'] },
    'carts.operator': { owner: 'carts', instances: ['carts-1.operator', 'carts-2.operator'] },
  });
  expect(components.flatMap(({ instances }) => instances).toSorted()).toEqual(nodes.map(({ id }) => id).toSorted());
});

test.each([
  ['server', ['auth1', 'auth2']],
  ['store', ['eu-1', 'eu-2']],
  ['server', Array.from({ length: 30 }, (_, i) => `s${i + 1}`)],
])('numbered components of type %s are separate in the summary, the map, spans and findings', (type, names) => {
  const text = `duration: 3s
components:
  users: { type: clients, rate: 5/s, calls: api }
  api: { type: server, calls: [${names.join(', ')}] }
${names.map((name) => `  ${name}: { type: ${type} }`).join('\n')}`;
  const result = runWithTraffic(text);
  expect(namesIn(summariseRun(result).components)).toEqual(['api', ...names]);
  expect(namesIn(mapOf(result).parts)).toEqual(['users', 'api', ...names]);
  expect([...serviceNames(result).values()]).toEqual(['users', 'api', ...names]);
  const { nodes } = topologyOf(scenarioOf(parseDesign(`question: Q\n${text}`, 'a').design));
  expect(componentCauses(schedule(names.map((node) => crash({ node, at: 0 }))), nodes)).toHaveLength(names.length);
});

test('a stored result without components has the same summary and boxes', () => {
  const result = runWithTraffic(SHOP.replace('shards: 2, ', ''));
  const { components: _, ...stored } = result;
  expect(summariseRun(stored).components).toEqual(summariseRun(result).components);
  expect(namesIn(mapOf(stored).parts)).toEqual(namesIn(mapOf(result).parts));
});

const withFault = (fault: string) => parseDesign(`question: Q\n${SHOP}faults: [{ ${fault}, at: 1s }]`, 'a');

test('a fault can name every component, shard and node, and affects exactly its nodes @slow', () => {
  const { components, nodes } = runWithTraffic(SHOP);
  const shard = { name: 'carts-2', instances: ['carts-2.1', 'carts-2.2'] };
  for (const { name, instances } of [...components, shard, ...nodes.map(({ id }) => ({ name: id, instances: [id] }))]) {
    const { design, problems } = withFault(`pause: ${name}`);
    expect(problems).toEqual([]);
    expect(run(scenarioOf(design), { seed: '1' }).faults.flatMap((fault) => fault.nodes)).toEqual(instances);
    expect(withFault(`clog: "${name} -> *"`).problems).toEqual([]);
  }
  for (const name of ['api.operator', 'carts-3', 'carts-3.operator', 'carts-1.3'])
    expect(withFault(`pause: ${name}`).problems).toHaveLength(1);
});

test('a replica takes over only if the failover operator is on its side of a partition', () => {
  const writesWith = (sides: string) =>
    runWithTraffic(`duration: 10s
components:
  app: { type: clients, rate: 20/s, reads: 0%, calls: ledger }
  ledger: { type: kv store, replicas: 1, failover: 1s }
faults: [{ partition: ${sides}, at: 2s, for: 4s }]
checks: { writes: never lost }`).status;
  expect(writesWith('[[app, ledger.1], [ledger.2, ledger.operator]]')).toBe('violated');
  expect(writesWith('[[app, ledger.1, ledger.operator], [ledger.2]]')).toBe('held');
});

const actors = (nodes: Record<string, unknown>) =>
  run(
    defineScenario({
      name: 'actors',
      question: 'Which components are there?',
      duration: '1s',
      build({ world }) {
        for (const [id, component] of Object.entries(nodes)) world.node(id, { actor: kvStore(), component });
        return {};
      },
      checks: () => [],
      expect: holds(),
    }),
    { seed: '1' },
  ).components;

test('actors declare their component, or are grouped by name', () => {
  const pair = { name: 'pair', type: 'mirror' };
  expect(
    actors({ left: pair, right: pair, disk1: undefined, disk2: undefined, disk3: { name: 'spare' } }),
  ).toMatchObject([
    { ...pair, instances: ['left', 'right'] },
    { name: 'disk', type: 'store', instances: ['disk1', 'disk2'], inferred: true },
    { name: 'spare', instances: ['disk3'] },
  ]);
  for (const wrong of ['api', null, {}, { name: '' }, { name: 'a', endpoints: 'x' }, { name: 'a', kind: 'b' }])
    expect(() => actors({ one: wrong })).toThrow(ConfigError);
});
