/** The value of the `recovery` check: a deadline after the faults, the longest accepted outage, or both. */
import type { Micros } from '../../sim/index.ts';
import { targetsOf } from '../../sim/slo/scoped-target.ts';
import type { Design } from '../core/design.ts';
import { either } from '../core/record-types.ts';
import { period, phrase, SPAN, within, type ValueType } from '../core/value-types.ts';

export const RECOVERY = 'recovery';

interface RecoveryLimits {
  readonly within?: Micros;
  readonly outage?: Micros;
}

const withOutage = phrase<RecoveryLimits>(
  '`outages up to 35s`, or both as in `within 10s, outages up to 35s`',
  `(?:(?:within )?(${SPAN})(?: ?, ?| and ))?outages? (?:of )?(?:up to|at most|under) (${SPAN})`,
  ([deadline, longest]) => {
    const outage = period.parse(longest);
    const time = period.parse(deadline);
    if (outage === undefined || (deadline !== undefined && time === undefined)) return undefined;
    return time === undefined ? { outage } : { within: time, outage };
  },
);

export const recoveryTarget: ValueType = either<Micros | RecoveryLimits>(within, withOutage);

/** A target that has an error has no limits. */
export const limitsIn = (target: unknown): RecoveryLimits =>
  typeof target === 'number' ? { within: target } : ((target ?? {}) as RecoveryLimits);

/** Returns the largest value of a limit among the scopes of a design's `recovery` check. */
export function recoveryLimitOf({ checks }: Design, limit: keyof RecoveryLimits): Micros | undefined {
  const targets = checks.flatMap(({ name, value }) => (name === RECOVERY ? targetsOf(value) : []));
  const times = targets.flatMap(([, target]) => limitsIn(target)[limit] ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}
