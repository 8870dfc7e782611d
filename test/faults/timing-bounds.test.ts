/** Measures skew, drift, pauses and delay in a schedule, and weakens faults to fit a bound. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { TIMING_KINDS } from '../../sim/base/timing-kinds.ts';
import { scaledTo, timingOf, withinBounds } from '../../sim/faults/nemesis/timing-bounds.ts';
import {
  bandwidth,
  clockDrift,
  clockFreeze,
  clockOffset,
  clockStep,
  clog,
  crash,
  generateSchedule,
  jitter,
  linkDelay,
  ms,
  pause,
  profileNamed,
  RandomStream,
  reorder,
  s,
  schedule,
  stall,
} from '../../sim/index.ts';

const on = (node, at = '1s', length = '2s') => ({ node, at, for: length });
const link = (from, to, at = '1s') => ({ from: [from], to: [to], at, for: '1s' });

describe('timingOf', () => {
  test.each([
    ['one offset', [clockOffset({ ...on('a'), by: '-300ms' })], 'skew', ms(300)],
    ['opposite offsets', [clockOffset({ ...on('a'), by: '1s' }), clockStep({ ...on('b'), by: '-2s' })], 'skew', s(3)],
    [
      'offsets in one direction',
      [clockOffset({ ...on('a'), by: '1s' }), clockOffset({ ...on('b'), by: '2s' })],
      'skew',
      s(2),
    ],
    [
      'a drift that has ended, and a later offset',
      [clockDrift({ ...on('a'), ppm: 100_000 }), clockOffset({ ...on('a', '5s'), by: '1s' })],
      'skew',
      ms(1_200),
    ],
    ['a frozen wall clock', [clockFreeze({ ...on('a'), clock: 'wall' })], 'skew', s(2)],
    ['a frozen monotonic clock', [clockFreeze({ ...on('a'), clock: 'monotonic' })], 'skew', 0],
    ['a permanent drift', [clockDrift({ node: 'a', at: '1s', stays: true, ppm: 1 })], 'skew', Infinity],
    [
      'drifts of one node',
      [clockDrift({ ...on('a'), ppm: 100 }), clockDrift({ ...on('a', '2s'), ppm: 50 })],
      'drift',
      150,
    ],
    ['drifts of two nodes', [clockDrift({ ...on('a'), ppm: 100 }), clockDrift({ ...on('b'), ppm: -50 })], 'drift', 100],
    ['a freeze', [clockFreeze({ ...on('a'), clock: 'monotonic' })], 'drift', 1_000_000],
    ['pauses that overlap', [pause(on('a')), stall(on('a', '2s'))], 'pause', s(3)],
    ['pauses of two nodes', [pause(on('a')), pause(on('b', '2s')), crash(on('c', '1s', '9s'))], 'pause', s(2)],
    [
      'delays of one link',
      [
        linkDelay({ ...link('a', 'b'), extra: '100ms' }),
        reorder({ ...link('a', 'b'), probability: 1, window: '50ms' }),
      ],
      'delay',
      ms(150),
    ],
    [
      'delays of two links',
      [linkDelay({ ...link('a', 'b'), extra: '100ms' }), linkDelay({ ...link('b', 'a'), extra: '50ms' })],
      'delay',
      ms(100),
    ],
    ['clogs that overlap', [clog(link('a', 'b')), clog(link('a', 'b', '1500ms'))], 'delay', ms(1_500)],
    [
      'an exponential delay',
      [jitter({ ...link('a', 'b'), extra: { kind: 'exponential', mean: 1 } })],
      'delay',
      Infinity,
    ],
    [
      'clogs with hardly a gap',
      ['1s', '2001ms', '3002ms', '4003ms'].map((at) => clog(link('a', 'b', at))),
      'delay',
      s(4),
    ],
    ['clogs that are apart', [clog(link('a', 'b')), clog(link('a', 'b', '3s'))], 'delay', s(1)],
    ['a narrow link', [bandwidth({ ...link('a', 'b'), bytesPerSecond: 1e6 })], 'delay', Infinity],
  ])('%s', (_, faults, kind, expected) => {
    expect(timingOf(faults, kind)).toBe(expected);
  });
});

describe('for generated schedules', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id, role: 'server', zone: id, region: 'r' }));
  const cases = fc.record({
    faults: fc
      .tuple(fc.constantFrom('mixed', 'clocks', 'network', 'pauses', 'zones', 'safety'), fc.nat())
      .map(([name, seed]) =>
        generateSchedule({ nodes, end: s(20) }, profileNamed(name), {}, new RandomStream(`${seed}`, 'f')),
      ),
    kind: fc.constantFrom(...TIMING_KINDS),
    amount: fc.constantFrom(0, 1, 700, ms(30), s(2)),
  });
  const holdsFor = (predicate) => fc.assert(fc.property(cases, predicate), { numRuns: 400 });

  test('a weakened schedule is valid, and within its bound', () =>
    holdsFor(({ faults, kind, amount }) => {
      for (const weaker of [withinBounds(faults, { [kind]: amount }), scaledTo(faults, kind, amount)])
        expect(timingOf(schedule(weaker), kind)).toBeLessThanOrEqual(amount);
    }));

  test('removing a fault raises no amount', () =>
    holdsFor(({ faults, kind }) => {
      for (const one of faults)
        expect(
          timingOf(
            faults.filter((fault) => fault !== one),
            kind,
          ),
        ).toBeLessThanOrEqual(timingOf(faults, kind));
    }));
});
