/**
 * Generates a condition that lasts for the rest of a reactive run. Many bugs need one besides an aimed fault: a slow
 * node widens their window, or a message must be duplicated at the right moment.
 */
import type { Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { Fault } from '../core/fault.ts';
import type { Setting } from './targeted-arena.ts';
import { Arena, type Window } from './arena.ts';
import type { FaultFamily } from '../core/family.ts';
import { generatorFor } from './generators.ts';
import type { NemesisNode } from './topology.ts';

const CONDITIONS: readonly FaultFamily[] = ['slow', 'duplicate', 'reorder', 'delay', 'loss', 'clock'];

class Lasting extends Arena {
  private readonly span: Window;

  constructor({ topology, limits, profile }: Setting, at: Micros) {
    super(topology, limits, profile.unrestricted);
    this.span = { at, for: Math.min(limits.maxDuration, limits.heal - at) };
  }

  override window(): Window {
    return this.span;
  }

  /** Slowness and wrong clocks go to servers, if there are any. */
  override targets(family: FaultFamily): readonly NemesisNode[] {
    const all = super.targets(family);
    const servers = all.filter(({ role }) => role !== 'client');
    return (family === 'slow' || family === 'clock') && servers.length > 0 ? servers : all;
  }
}

export function backgroundFaults(
  setting: Setting,
  at: Micros,
  random: RandomStream,
  among: readonly FaultFamily[] = CONDITIONS,
): readonly Fault[] {
  const { profile } = setting;
  const arena = new Lasting(setting, at);
  const families = among.filter((family) => profile.families.includes(family) && arena.offers(family));
  if (families.length === 0) return [];
  return generatorFor(random.pick(families), profile)({ arena, random, severity: 1, room: 1 });
}
