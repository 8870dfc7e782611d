import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { World } from '../../sim/world/world.ts';
import { idle, scenarioOf } from '../run/ticking.ts';

test.each([
  ['all links', (link) => link],
  ['betweenZones', (link) => ({ betweenZones: link })],
  ['betweenRegions', (link) => ({ betweenRegions: link })],
  ['regions', (link) => ({ regions: [{ ...link, between: ['eu', 'us'] }] })],
  ['pairs', (link, world) => ({ pairs: [{ ...link, from: world.ref('a'), to: world.ref('b') }] })],
])('only an unknown transport for %s gets a warning, and the run still passes', (_, optionsOf) => {
  for (const transport of ['tcp', 'stream', 'datagram', undefined]) {
    const prepare = (world) => world.links(optionsOf({ transport }, world));
    const { status, diagnostics } = run(scenarioOf({ a: idle(), b: idle() }, { prepare }));
    const subjects = diagnostics.filter(({ code }) => code === 'unknown-transport').map(({ subject }) => subject);
    expect([status, subjects]).toEqual(['held', transport === 'tcp' ? ['tcp'] : []]);
  }
});

test.each([
  [{ resetOnCrash: true }, ['links.resetOnCrash']],
  [{ resetOnCrash: true, transport: 'stream' }, []],
  [{ resetOnCrash: true, betweenZones: { transport: 'stream' } }, []],
  [{ resetOnCrash: false }, []],
])('the options %j have the ineffective settings %j', (options, expected) => {
  const { diagnostics } = run(scenarioOf({ a: idle(), b: idle() }, { prepare: (world) => world.links(options) }));
  const ineffective = diagnostics.filter(({ code }) => code === 'ineffective-setting');
  expect(ineffective.map(({ subject }) => subject)).toEqual(expected);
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
