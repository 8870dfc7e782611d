/** A mistake in a scenario's parameters or nodes is an error that names its place. */
import { expect, test } from '@jest/globals';
import { always, defineActor, defineScenario, flag, holds, ms, run, s } from '../../sim/index.ts';

const actor = defineActor({ role: 'server', init: () => ({}) });
const checks = () => [always('nothing breaks', () => true)];
const scenario = (fields) =>
  defineScenario({
    name: 'one',
    question: 'Does it run?',
    duration: '3s',
    build() {},
    checks,
    expect: holds(),
    ...fields,
  });
const building = (build) => run(scenario({ build: ({ world }) => void build(world) }));
const about = (field, expected = '') =>
  expect.objectContaining({ name: 'ConfigError', field, expected: expect.stringContaining(expected) });

test.each([
  [{ default: false, description: 'Whether the fix applies.' }, 'flag(false)'],
  [true, 'flag(true)'],
  [5, 'count(5)'],
  [0.5, 'number(0.5)'],
  ['2s', "span('2s')"],
  [['fast', 'safe'], "choice('fast'"],
  [flag, 'flag()'],
  [null, 'flag()'],
])('the parameter %j is rejected with the suggestion %s', (fixed, suggestion) => {
  expect(() => scenario({ params: { fixed } })).toThrow(about('scenario one: params.fixed', suggestion));
});

test.each(['params', 'checks', 'faults', 'audits'])('a list is rejected as %s', (field) => {
  expect(() => scenario({ [field]: [] })).toThrow(about(`scenario one: ${field}`));
});

test.each([
  ['clock.offset', ['2', 'soon', '--2s', NaN, true]],
  ['clock.driftPpm', ['200ppm', NaN, -2_000_000]],
  ['ntp.every', [0, '-1s', 'often']],
  ['ntp.uncertainty', [-1, {}]],
  ['ntp.stepAbove', ['-1ms', '128']],
  ['ntp.slewPpm', ['fast', -1]],
  ['disk.fsync', ['slow', {}]],
  ['disk.crashKeeps', ['all', true]],
  ['cpu.servers', [0, 'two']],
  ['cpu.queue', [-1, false]],
  ['supervisor.immediate', ['yes']],
  ['bootTime', ['1', -1]],
  ['perMessage', ['much']],
  ['zone', [1, ['a', 'b']]],
  ['region', [{}]],
  ['component', ['api']],
  ['pools', [5, null]],
])('the node option %s rejects %j', (path, values) => {
  for (const value of values) {
    const options = path.split('.').reduceRight((inner, key) => ({ [key]: inner }), value);
    const error = expect.objectContaining({ name: 'ConfigError', field: expect.stringContaining(`node a.${path}`) });
    expect(() => building((world) => world.node('a', { actor, ...options }))).toThrow(error);
  }
});

/** Returns the wall clock of a node after 2 s. */
function wallClock(options) {
  const readings = [];
  const reader = defineActor({
    role: 'reader',
    init: () => ({}),
    start: (_state, ctx) => ctx.setTimer('read', '2s'),
    timers: { read: (_state, ctx) => void readings.push(ctx.clock.wall) },
  });
  building((world) => world.node('a', { actor: reader, ...options }));
  return readings[0];
}

test.each([
  ['2s', s(4)],
  ['+2s', s(4)],
  ['-250ms', ms(1750)],
  [-1.5, s(2) - 2],
])('the clock offset %j applies', (offset, wall) => {
  expect(wallClock({ clock: { offset } })).toBe(wall);
});

test('NTP takes durations with units', () => {
  const withNtp = (stepAbove) =>
    wallClock({ clock: { offset: '1s' }, ntp: { every: '500ms', uncertainty: '0ms', stepAbove } });
  expect(withNtp('100ms')).toBe(s(2));
  expect(withNtp('2s')).toBeGreaterThan(s(2.99));
  expect(withNtp(Infinity)).toBe(withNtp('2s'));
});

test.each([
  ['world.refs: prefix', (world) => world.refs(['a', 'b'])],
  ['world.refs: prefix', (world) => world.refs(3)],
  ['world.refs: count', (world) => world.refs('n')],
  ['world.refs: count', (world) => world.refs('n', -1)],
  ['world.node: name', (world) => world.node(['a', 'b'], { actor })],
  ['world.node: name', (world) => world.node({ actor })],
])('a wrong argument is reported as %s', (field, build) => {
  expect(() => building(build)).toThrow(about(field));
});

test('a world without nodes is an error', () => {
  const withNodes = (count) => building((world) => world.refs('n', count).map((ref) => world.node(ref, { actor })));
  expect(() => withNodes(0)).toThrow(expect.objectContaining({ name: 'ConfigError' }));
  expect(withNodes(1).status).toBe('held');
});
