/** Generates clock faults (offset, step, drift, freeze and NTP loss) on any node, including clients. */
import { ms, s } from '../../base/time.ts';
import { clockDrift, clockFreeze, clockOffset, clockStep, ntpLoss } from '../constructors/index.ts';
import { pickBySeverity, type FaultGenerator } from './generator.ts';

const SHIFTS = [ms(10), ms(100), ms(500), s(2), s(10)] as const;
/** Drift rates, from a poor oscillator (about 200 ppm) to a virtual machine that is starved of CPU time. */
const PPM = [200, 2_000, 20_000, 100_000, 300_000] as const;
/** Starvation only slows a clock. A time daemon can speed it up, which Linux limits to 10 % (`tick` in adjtimex(2)). */
const MAX_FAST_PPM = 100_000;

/** Drift has double weight, because it affects every timer, and so has a freeze, which can stop either clock. */
const MODES = ['offset', 'step', 'drift', 'drift', 'freeze', 'freeze', 'ntp'] as const;

export const generateClock: FaultGenerator = ({ arena, random, severity }) => {
  const node = random.pick(arena.targets('clock')).id;
  const window = arena.window(random, severity);
  if (window === undefined) return [];
  const hit = { ...window, node };
  const either = (size: number): number => (random.chance(0.5) ? size : -size);
  switch (random.pick(MODES)) {
    case 'offset':
      return [clockOffset({ ...hit, by: either(pickBySeverity(random, severity, SHIFTS)) })];
    case 'step':
      return [clockStep({ ...hit, by: either(pickBySeverity(random, severity, SHIFTS)) })];
    case 'drift':
      return [clockDrift({ ...hit, ppm: Math.min(MAX_FAST_PPM, either(pickBySeverity(random, severity, PPM))) })];
    case 'freeze': {
      const clock = random.pick(['wall', 'monotonic', 'both'] as const);
      return [clockFreeze({ ...hit, clock: arena.mayStopTimers ? clock : 'wall' })];
    }
    case 'ntp':
      return [ntpLoss(hit)];
  }
};
