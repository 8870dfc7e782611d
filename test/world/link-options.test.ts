import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { World } from '../../sim/world/world.ts';
import { idle, scenarioOf } from '../run/ticking.ts';
import { acceptingKeys } from '../../harness/load/accepting.ts';

const withLinks = (optionsOf) =>
  scenarioOf({ a: idle(), b: idle() }, { prepare: (world) => world.links(optionsOf(world)) });

test.each([
  ['all links', (link) => link],
  ['betweenZones', (link) => ({ betweenZones: link })],
  ['betweenRegions', (link) => ({ betweenRegions: link })],
  ['regions', (link) => ({ regions: [{ ...link, between: ['eu', 'us'] }] })],
  ['pairs', (link, world) => ({ pairs: [{ ...link, from: world.ref('a'), to: world.ref('b') }] })],
])('only an unknown transport for %s is an error, unless the project accepts it', (_, optionsOf) => {
  const linked = (transport) => withLinks((world) => optionsOf({ transport }, world));
  for (const transport of ['TCP', 'udp', 'stream', 'datagram', undefined])
    expect(run(linked(transport)).status).toBe('held');
  expect(() => run(linked('quic'))).toThrow(/^link-options\.test\.ts:\d+: .*quic/);
  expect(run(acceptingKeys(linked('quic'), ['unknown-transport quic'])).status).toBe('held');
});

test('tcp means a stream, and a duration may have a unit', () => {
  const world = new World({ seed: 'test' });
  for (const name of ['a', 'b']) world.node(name, { actor: idle() });
  world.links({ transport: 'tcp', connections: 'pooled', reorderWindow: '5ms' });
  expect(world.topology.law(...world.nodes)).toMatchObject({ transport: 'stream', pooled: true, reorderWindow: 5_000 });
});

test.each([
  [{ resetOnCrash: true }, 'links.resetOnCrash'],
  [{ connections: 'pooled' }, 'links.connections'],
])('the options %j have no effect on datagrams', (options, field) => {
  const scenario = withLinks(() => options);
  expect(() => run(scenario)).toThrow(expect.objectContaining({ field }));
  expect(run(acceptingKeys(scenario, [`ineffective-setting ${field}`])).status).toBe('held');
  expect(run(withLinks(() => ({ ...options, betweenZones: { transport: 'stream' } }))).status).toBe('held');
});

test('two calls for the same regions are merged', () => {
  const expected = { loss: 0.3, duplicate: 0.2, reorder: 0.4 };
  const world = new World({ seed: 'test' });
  for (const region of ['eu', 'us', 'asia']) world.node(region, { actor: idle(), region });
  world.links({ regions: [{ between: ['eu', 'us'], loss: 0.1, duplicate: 0.2 }] });
  world.links({ regions: [{ between: ['us', 'eu'], loss: 0.3, reorder: 0.4 }] });
  const [eu, us, asia] = world.nodes;
  expect(world.topology.law(eu, us)).toMatchObject(expected);
  expect(world.topology.law(us, eu)).toMatchObject(expected);
  expect(world.topology.law(eu, asia)).toMatchObject({ loss: 0, duplicate: 0, reorder: 0 });
});

test.each([
  ['betweenZones', 'zone'],
  ['betweenRegions', 'region'],
])('a second %s (another %s) keeps the fields that it omits', (option, place) => {
  const world = new World({ seed: 'test' });
  for (const name of ['a', 'b']) world.node(name, { actor: idle(), [place]: name });
  world.links({ [option]: { loss: 0.1, duplicate: 0.2 } });
  world.links({ [option]: { loss: 0.3 } });
  world.links({ reorder: 0.4 });
  expect(world.topology.law(...world.nodes)).toMatchObject({ loss: 0.3, duplicate: 0.2, reorder: 0.4 });
});
