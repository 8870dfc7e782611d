/** The pilot that generates a reactive fault schedule. */
import type { Fault } from '../../faults/core/fault.ts';
import { resolveLimits } from '../../faults/nemesis/limits.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import { possibleMoves, Reactor } from '../../faults/nemesis/reactor.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { NemesisOf } from '../../run/topology-of.ts';

/** Receives the faults of a pilot run whenever they change, so that they are known if the run never ends. */
export type PilotProgress = (faults: readonly Fault[]) => void;

/** Returns the pilot, or undefined if the profile and the limits allow it no move. */
export function reactorOf(nemesis: NemesisOf, profile: NemesisProfile, random: RandomStream): Reactor | undefined {
  const { topology } = nemesis;
  const setting = { topology, profile, limits: resolveLimits(nemesis.limits, topology, profile.unrestricted) };
  return possibleMoves(setting).length === 0 ? undefined : new Reactor(setting, random);
}
