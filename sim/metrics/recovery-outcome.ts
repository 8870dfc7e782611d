/** The recovery of some requests as plain data, and how that of several combines. */
import type { Micros } from '../base/time.ts';

export type ServiceLevel = 'up' | 'degraded' | 'down';

export interface RecoveryOutcome {
  /** The time until goodput was back at 90 % of its baseline and stayed there, or null unless the status is `recovered`. */
  readonly timeUs: Micros | null;
  readonly status: 'recovered' | 'not recovered' | 'not measured';
  /** Why recovery could not be measured. */
  readonly reason?: string;
  /** `up` after a recovery. Otherwise `down` below 10 % of the baseline, and `degraded` above. Absent if it was not measured. */
  readonly service?: ServiceLevel;
  /** The longest period from the first fault on in which requests were degraded, down or stalled. */
  readonly longestOutageUs?: Micros;
}

/**
 * Returns the slowest recovery and the longest outage of at least one group of requests, and of `parts` of them. The
 * result is down only if all groups are.
 */
export function worstRecovery(
  groups: readonly RecoveryOutcome[],
  parts: readonly RecoveryOutcome[] = [],
): RecoveryOutcome {
  const rank = ({ status, timeUs }: RecoveryOutcome): number =>
    status === 'not recovered' ? Infinity : (timeUs ?? -1);
  const all = [...groups, ...parts];
  const { timeUs, status, reason, service } = all.reduce((worst, one) => (rank(one) > rank(worst) ? one : worst));
  const isPartial = service === 'down' && groups.some((one) => one.service !== 'down');
  const longestOutageUs = all.reduce((longest, one) => Math.max(longest, one.longestOutageUs ?? -1), -1);
  return {
    timeUs,
    status,
    ...(reason === undefined ? {} : { reason }),
    ...(service === undefined ? {} : { service: isPartial ? 'degraded' : service }),
    ...(longestOutageUs < 0 ? {} : { longestOutageUs }),
  };
}
