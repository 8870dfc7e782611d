/**
 * The fault profiles and families that the bundled designs claim to tolerate. A broken design is tested against the
 * same claims as its correct counterpart.
 */
import { FAULT_FAMILIES, type FaultFamily, type NemesisLimits } from '../../sim/index.ts';

/** Every profile whose faults heal and leave a majority of each role running. */
export const HEALING_PROFILES = [
  'crashes',
  'partitions',
  'network',
  'clocks',
  'disks',
  'zones',
  'load',
  'mixed',
] as const;

export interface Nemesis {
  readonly profiles: typeof HEALING_PROFILES;
  readonly limits: NemesisLimits;
}

/** Returns the `nemesis` of a design that claims to tolerate every healing profile within `limits`. */
export const healingNemesis = (limits: NemesisLimits): Nemesis => ({ profiles: HEALING_PROFILES, limits });

/**
 * The fault families for a node that is not replicated, or whose loss would prove nothing. It may crash, but always
 * restarts with its disk intact.
 */
export const RECOVERABLE_FAULTS: readonly FaultFamily[] = FAULT_FAMILIES.filter(
  (family) => family !== 'corruption' && family !== 'permanent',
);

/** Gives each of the roles `RECOVERABLE_FAULTS`. */
export const recoverable = (...roles: readonly string[]): Record<string, readonly FaultFamily[]> =>
  Object.fromEntries(roles.map((role) => [role, RECOVERABLE_FAULTS]));

/**
 * The fault families for a client that must finish before the end of the run. It never crashes, and its clock is
 * correct so that it stops on time.
 */
export const CLIENT_FAULTS: readonly FaultFamily[] = RECOVERABLE_FAULTS.filter(
  (family) => !['clock', 'crash', 'disk', 'zone'].includes(family),
);

/**
 * Every fault family except bandwidth limits. Use it where nodes communicate over streams, which queue without bound,
 * or where all orders must complete. The backlog that open-loop clients build on a narrow link takes longer to drain
 * than the run lasts.
 */
export const EXCEPT_BANDWIDTH: readonly FaultFamily[] = FAULT_FAMILIES.filter((family) => family !== 'bandwidth');
