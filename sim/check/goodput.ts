/**
 * The recovery check: goodput must recover soon after the last fault and stay up.
 *
 * A system can stay down after the trigger has gone (metastable failure: Bronson et al., HotOS 2021), because retries,
 * cold caches and full queues keep it busy with requests that have already timed out. Safety checks do not detect this.
 */
import { numberWithin } from '../base/numbers.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, parseDuration, type Duration, type Micros } from '../base/time.ts';
import { titleAndId } from './core/built-in-ids.ts';
import type { Check, CheckRun, RunView } from './core/check.ts';
import { disturbedSpan, withDisturbances, type DisturbedSpan } from './planned-disturbances.ts';
import { RECOVERY_SHARE } from './recovery-time.ts';
import { followGoodput, type Target } from './recovery-verdict.ts';
import { withoutRisingRejections } from './rising-rejections.ts';
import { percentText } from './core/ratio.ts';
import type { Verdict } from './core/verdict.ts';
import { unlessBacklogGrows } from './steady-state/in-steady-state.ts';
import type { PlannedDisturbance } from './steady-state/options.ts';

/** The default title of the recovery check. Pass it to `violates` to expect a violation. */
export const GOODPUT_RECOVERS = 'goodput recovers';

export interface GoodputOptions {
  /** The longest acceptable recovery time. It is counted from the end of the last fault, or from the start of a fault that never heals. */
  readonly within: Duration;
  /**
   * The fraction of the baseline goodput, measured before the first fault, that counts as recovered. It must be above 0
   * and at most 1.
   * @defaultValue `0.5`
   */
  readonly share?: number;
  /**
   * Events other than faults from which goodput must also recover, such as a release. The baseline is then taken before the first fault
   * or disturbance, and `within` counts from the end of the last. They do not extend the deadline for the effects of a fault.
   * @defaultValue `[]`
   */
  readonly disturbances?: readonly PlannedDisturbance[];
  /**
   * The output of a request that succeeds with an expected rejection, such as a conflict. The other requests must then
   * recover too, unless they fall as far in the same run without faults.
   * @defaultValue Every successful request is goodput.
   */
  readonly rejectedOutput?: string;
  /**
   * The title of the check.
   * @defaultValue `'goodput recovers'`
   */
  readonly name?: string;
}

const GOODPUT_OPTIONS: OptionFields<GoodputOptions> = {
  within: 'a duration such as "250ms"',
  share: true,
  disturbances: true,
  rejectedOutput: true,
  name: true,
};

/**
 * Checks that goodput recovers after the last fault, which detects metastable failures such as retry storms. Goodput
 * must reach `share` of its baseline within `within` and stay there. So must the goodput of each endpoint, and of reads
 * and writes, unless chance explains their failures.
 *
 * The check does not apply to a run without faults or `disturbances`. It is undecided if no request succeeded before the first fault, if
 * the run or its load ends before the outcome is known, or if goodput falls as far in the same run without faults.
 */
export function goodputRecovers(options: GoodputOptions): Check {
  checkOptions(options, GOODPUT_OPTIONS, 'goodputRecovers');
  const within = parseDuration(options.within, 'goodputRecovers.within');
  const { share = RECOVERY_SHARE.scenarioDefault, name = GOODPUT_RECOVERS } = options;
  numberWithin(share, 'goodputRecovers.share', { above: 0, max: 1 }, 'a share');
  const span = disturbedSpan(options.disturbances ?? [], 'goodputRecovers.disturbances');
  const target: Target = { name, within, share, cause: span === undefined ? 'fault' : 'disturbance' };
  return {
    ...titleAndId(name),
    kind: 'slo',
    recoveryTime: within,
    needsFaults: span === undefined,
    needsHistory: false,
    promise: `goodput is back at ${percentText(share)} of its baseline within ${durationText(within)} after the last ${target.cause}`,
    ...(span === undefined ? {} : { watches: () => span.nodes }),
    begin(view) {
      const { rejectedOutput } = options;
      const all = unlessBacklogGrows(view, follow(view, span, target));
      if (rejectedOutput === undefined) return all;
      return withoutRisingRejections(all, view, rejectedOutput, (accepted) => follow(accepted, span, target));
    },
  };
}

function follow(view: RunView, span: DisturbedSpan | undefined, target: Target): CheckRun {
  if (span === undefined) return followGoodput(view, target);
  const disturbed = afterDisturbances(withDisturbances(view, span), target);
  if (view.firstFaultAt === undefined) return disturbed;
  return afterBoth(followGoodput(view, { ...target, cause: 'fault' }), disturbed);
}

/** The run without faults has the same disturbances, so it cannot excuse this verdict. */
function afterDisturbances(view: RunView, target: Target): CheckRun {
  const goodput = followGoodput(view, target);
  const phases = new Map<string, string>();
  let lastChange: Micros = 0;
  return {
    handled({ id, phase, status }) {
      if (status !== 'up' || phases.get(id) === phase) return;
      phases.set(id, phase);
      lastChange = view.now;
    },
    finish: () => goodput.finish(lastChange),
  };
}

/**
 * Checks both recoveries, so that a later disturbance, which may be the remedy, does not hide a slow recovery from a
 * fault. If one cannot be measured, the other decides: each requires goodput to stay up until the load ends.
 */
function afterBoth(faults: CheckRun, disturbed: CheckRun): CheckRun {
  let overall: Verdict;
  const combined = (own: Verdict): Verdict =>
    overall.status === 'violated' || (overall.status === 'held' && own.status === 'undecided') ? overall : own;
  return {
    handled: (node) => disturbed.handled?.(node),
    finish() {
      overall = disturbed.finish();
      return combined(faults.finish());
    },
    withoutFaults(faultless) {
      const excused = overall.status === 'violated' ? undefined : faults.withoutFaults?.(faultless);
      return excused && combined(excused);
    },
  };
}
