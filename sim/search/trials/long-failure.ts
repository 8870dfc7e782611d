/** An outage that ends with its fault may be a slow failover, or may be permanent. A longer fault shows which. */
import { conditionsOf, withExtension } from '../../base/run-seed.ts';
import { s, type Micros } from '../../base/time.ts';
import type { Outage, Verdict } from '../../check/core/verdict.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { schedule } from '../../faults/core/schedule.ts';
import { timingBoundsOf } from '../../faults/nemesis/limits.ts';
import { isWithin } from '../../faults/nemesis/timing-bounds.ts';
import type { NemesisOf } from '../../run/topology-of.ts';
import type { Attempt, Trial } from './trial.ts';

/** It exceeds the common defaults of failovers and timeouts, such as Kafka's 45 s and nginx's 60 s. */
const LONG_FAULT = s(75);
/** The time for which requests must be observed after the longest accepted outage. It covers a client's timeout. */
const MARGIN = s(15);

export const isOpenOutage = ({ outage }: Verdict): boolean => outage !== undefined && outage.end !== 'by itself';

/** Returns a trial whose only fault lasts long enough to show how its outage ends, unless the fault and the run are that long already. */
export function withLongFailure(trial: Trial, { limitUs }: Outage, { topology, limits }: NemesisOf): Trial | undefined {
  const [fault, ...others] = trial.faults;
  const length: Micros = limitUs === undefined ? LONG_FAULT : limitUs + Math.max(MARGIN, Math.ceil(limitUs / 4));
  if (fault === undefined || others.length > 0 || (fault.for === undefined && !fault.stays)) return undefined;
  const { base, extension } = conditionsOf(trial.seed);
  const by = Math.ceil((fault.at + length + MARGIN - topology.end) / s(1)) * s(1);
  const seed = by > (extension?.by ?? 0) ? withExtension(base, { by, hasLoad: true }) : trial.seed;
  const faults = (fault.for ?? Infinity) >= length ? trial.faults : schedule([{ ...fault, for: length } as Fault]);
  const isChanged = seed !== trial.seed || faults !== trial.faults;
  return isChanged && isWithin(faults, timingBoundsOf(limits)) ? { ...trial, faults, seed } : undefined;
}

/** Returns the verdict with the worst outage of a run: one that does not end by itself, or else the longest. */
export function worstOutage({ result }: Attempt): Verdict | undefined {
  const lengthOf = ({ outage }: Verdict): Micros => outage?.lengthUs ?? 0;
  return result?.verdicts
    .filter(({ outage }) => outage !== undefined)
    .toSorted((a, b) => Number(isOpenOutage(b)) - Number(isOpenOutage(a)) || lengthOf(b) - lengthOf(a))[0];
}
