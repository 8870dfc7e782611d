import { expect, test } from '@jest/globals';
import { crash, destroy, ms, pause, rollingRestart, run } from '../../sim/index.ts';
import { listComponents } from '../../sim/run/components.ts';
import { SERVICE_NAME } from '../../sim/trace/service-requests.ts';
import { idle, scenarioOf } from './ticking.ts';

test('a result lists its inputs by name and the requests of services, if there are any', () => {
  const requests = [{ at: 0, node: 'a', session: 'b:1', text: 'PING', row: 0 }];
  const prepare = (world) => {
    world.uses.set('z', '1').set('a', '2');
    Object.assign(world.output.requestLog, { requests, omitted: 3 });
  };
  const { uses, serviceRequests } = run(scenarioOf({ a: idle() }, { prepare }));
  expect(JSON.stringify(uses)).toBe('{"a":"2","z":"1"}');
  expect(serviceRequests).toEqual({ requests, omitted: 3 });
  const plain = run(scenarioOf({ a: idle() }));
  for (const field of ['uses', 'serviceRequests', 'nodes.0.service', 'nodes.0.inventory'])
    expect(plain).not.toHaveProperty(field);
});

test('a node names its service, and has an inventory unless it is down', () => {
  const actor = idle({ [SERVICE_NAME]: 'db', init: (ctx) => [ctx.self.id], inventory: (keys) => ({ keys }) });
  const faults = [
    pause({ node: 'b', at: 1, for: ms(200) }),
    crash({ node: 'c', at: 1 }),
    destroy({ node: 'd', at: 1 }),
  ];
  const { nodes } = run(scenarioOf({ a: actor, b: actor, c: actor, d: actor }), { faults });
  expect(nodes.map(({ status, service, inventory }) => [status, service, inventory])).toEqual([
    ['up', 'db', { keys: ['a'] }],
    ['paused', 'db', { keys: ['b'] }],
    ['crashed', 'db', undefined],
    ['gone', 'db', undefined],
  ]);
});

test.each([
  [2, false],
  [20, true],
])('a fault on %i nodes has a second, unabbreviated text: %p', (length, isAbbreviated) => {
  const nodes = Array.from({ length }, (_, i) => `n${i}`);
  const scenario = scenarioOf(Object.fromEntries(nodes.map((id) => [id, idle()])));
  const [{ text, whole }] = run(scenario, { faults: [rollingRestart({ nodes, at: 1, stagger: 1 })] }).faults;
  expect(whole !== undefined).toBe(isAbbreviated);
  expect((whole ?? text).match(/n\d+/g)).toEqual(nodes);
});

test.each([
  ['a process that has not synced', { process: {} }, false, ['a']],
  ['a process that has synced', { process: {} }, true, undefined],
  ['a plain actor', {}, false, undefined],
])('a crash lists lost writes only for unsynced files: %s', (_, more, syncs, expected) => {
  const start = (_state, ctx) =>
    ctx.spawn(function* () {
      for (let i = 0; i < 50; i++) ctx.disk.append('log', i);
      if (syncs) yield* ctx.disk.fsync();
    });
  const { faults } = run(scenarioOf({ a: idle({ ...more, start }) }), { faults: [crash({ node: 'a', at: ms(90) })] });
  expect(faults[0].lostWritesOn).toEqual(expected);
});

const node = (id, role, more = {}) => ({ id, role, ...more });

test.each([
  [
    'a declared name takes precedence over a derived one',
    [node('api.1', 'cache'), node('x', 'server', { component: { name: 'api' } })],
    [{ name: 'api (api.1)' }, { name: 'api', instances: ['x'] }],
  ],
  [
    'nodes with different roles are separate components',
    [node('api.1', 'cache'), node('api.2', 'server')],
    [{ name: 'api' }, { name: 'api (api.2)' }],
  ],
  [
    'a service owns its replicas',
    ['db', 'db-replica-1', 'db-replica-2'].map((id) => node(id, 's3', { service: 'db' })),
    [
      { name: 'db', role: 's3', instances: ['db'] },
      { name: 'db-replica', owner: 'db', instances: ['db-replica-1', 'db-replica-2'] },
    ],
  ],
  ['a dotted name has an owner', [node('db.operator.1', 'operator')], [{ name: 'db.operator', owner: 'db' }]],
  [
    'a node’s name is not part of its role',
    [node('n1', 'shop n1'), node('n2', 'shop n2')],
    [{ name: 'shop', role: 'shop', instances: ['n1', 'n2'], inferred: true }],
  ],
])('%s', (_, nodes, expected) => {
  expect(listComponents(nodes)).toMatchObject(expected);
});
