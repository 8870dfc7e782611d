/**
 * Systematic search: fails each distinct call once in each way.
 *
 * A pilot run without faults lists the calls and their times. All schedules use its seed, so each run equals it until
 * its first fault starts. Schedule 0 has no fault. The timeout of a program is unknown, so the schedule that exceeds it
 * takes another pilot run. A request that must arrive late takes a few more.
 */
import { canonicalJson } from '../../base/values/json.ts';
import type { Micros } from '../../base/time.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { schedule, scheduleJson, type FaultSchedule } from '../../faults/core/schedule.ts';
import { resolveLimits, type ResolvedLimits } from '../../faults/nemesis/limits.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { NemesisOf } from '../../run/topology-of.ts';
import {
  CALL_FAILURES,
  callKey,
  mergeCalls,
  type CallCoverage,
  type CallFailure,
  type CallResult,
} from '../coverage/call-coverage.ts';
import { CallFaults, firstOf, lengthText, type SkipReason } from './call-faults.ts';
import type { Coverage } from '../coverage/coverage.ts';
import { givesUpAt } from './giving-up.ts';
import { postpone } from './late-request.ts';
import { observeCalls, type ObservedCall, type Occurrence } from './observed-calls.ts';
import type { Trial } from '../trials/trial.ts';
import { mergeReasons } from '../coverage/undecided-reasons.ts';

interface Target {
  readonly call: Omit<CallCoverage, 'failures'>;
  readonly way: CallFailure;
  readonly note: string | undefined;
}

interface Planned {
  readonly faults: FaultSchedule;
  /** Requests that are sent together fail by the same fault. */
  readonly targets: Target[];
  /** The request whose timeout ends the fault, until a pilot run has looked for it. */
  readonly awaited?: Occurrence | undefined;
  /** The request that must arrive late, until pilot runs have found the faults for that. */
  readonly postponed?: Occurrence | undefined;
  /** Set if the pilot runs did not achieve the failure. A run that holds then covers nothing. */
  readonly missed?: SkipReason;
}

type Progress = (faults: FaultSchedule) => void;

/** The fields of a search's outcome that the plan reads and completes. */
interface Outcome {
  readonly index: number;
  readonly status: 'held' | 'violated' | 'undecided' | 'unjudged' | 'broke';
  readonly ineffective: readonly string[];
  readonly coverage: Coverage;
}

const STATUSES = {
  held: 'held',
  violated: 'violated',
  broke: 'violated',
  undecided: 'undecided',
  unjudged: 'undecided',
} as const;

const NOT_OVERTAKEN = { code: 'not-overtaken', note: 'no later request overtakes it within the limits' };
const SLOW_WAYS: readonly CallFailure[] = ['timed-out', 'unreachable', 'applied-late'];

const entryOf = ({ call, way, note }: Target, status: CallResult['status']): CallCoverage => ({
  ...call,
  failures: { [way]: note === undefined ? { status } : { status, note } },
});

const skippedEntry = ({ call, way }: Target, reason: SkipReason): CallCoverage => ({
  ...call,
  failures: { [way]: { status: 'skipped', subject: call.name, ...reason } },
});

/** Returns the profile with the families of all. If some of them require liveness, only those count. */
export function combinedProfile(profiles: readonly NemesisProfile[]): NemesisProfile {
  const restricted = profiles.filter(({ unrestricted }) => !unrestricted);
  const kept = restricted.length > 0 ? restricted : profiles;
  return { ...(kept[0] as NemesisProfile), families: [...new Set(kept.flatMap(({ families }) => families))] };
}

/**
 * Sorts the occurrences of a call, best first. The best one comes after start-up, succeeds, is not the first, which
 * opens connections and fills caches, and is not a poll without results. A timeout needs time, so an early one is best.
 * A crash of the callee is best when it has unsynced writes.
 */
function byPreference({ occurrences }: ObservedCall, way: CallFailure, { begin, heal }: ResolvedLimits): Occurrence[] {
  const smallest = Math.min(...occurrences.map(({ size = Infinity }) => size));
  const rankOf = (one: Occurrence): number =>
    (one.sentAt >= heal ? 32 : one.sentAt < begin ? 16 : 0) +
    (way === 'callee-crash' && one.hasUnsynced !== true ? 8 : 0) +
    (one.size === undefined ? 4 : 0) +
    (!SLOW_WAYS.includes(way) && (one.size ?? 0) <= 1.5 * smallest ? 1 : 0) +
    (one === occurrences[0] ? 2 : 0);
  return occurrences.toSorted((a, b) => rankOf(a) - rankOf(b));
}

export class SystematicPlan {
  private readonly schedules: Planned[] = [{ faults: [], targets: [] }];
  private readonly listing: CallCoverage[] = [];
  private readonly scenario: Scenario;
  private readonly run: Pick<Trial, 'seed' | 'params'>;
  private readonly limits: ResolvedLimits;
  private readonly faults: CallFaults;

  constructor(
    { scenario, nemesis }: { readonly scenario: Scenario; readonly nemesis: NemesisOf },
    profile: NemesisProfile,
    run: Pick<Trial, 'seed' | 'params'>,
  ) {
    const limits = resolveLimits(nemesis.limits, nemesis.topology, profile.unrestricted);
    this.scenario = scenario;
    this.run = run;
    this.limits = limits;
    this.faults = new CallFaults(profile, limits, nemesis.declared);
    const calls = observeCalls(scenario, run, nemesis.topology, limits);
    const planned = new Map<string, Planned>();
    for (const way of CALL_FAILURES) {
      for (const observed of calls) {
        const { occurrences: _, ...call } = observed;
        const choice = firstOf(byPreference(observed, way, limits).map((one) => this.faults.choose(way, one)));
        const target = { call, way, note: choice.note };
        this.listing.push('code' in choice ? skippedEntry(target, choice) : entryOf(target, 'not run'));
        if ('code' in choice) continue;
        const { fault, preparation, awaited, postponed } = choice;
        const own = schedule(preparation === undefined ? [fault] : [preparation, fault]);
        const key = canonicalJson([scheduleJson(own), (awaited ?? postponed) ? [way, callKey(call)] : '']);
        planned.set(key, { faults: own, targets: [...(planned.get(key)?.targets ?? []), target], awaited, postponed });
      }
    }
    const isEarly = ({ faults: [fault] }: Planned): number => Number((fault?.at ?? 0) < limits.begin);
    this.schedules.push(...[...planned.values()].sort((a, b) => isEarly(a) - isEarly(b)));
  }

  get size(): number {
    return this.schedules.length;
  }

  /** `progress` receives the faults of a pilot run, if the schedule needs one. */
  faultsAt(index: number, progress?: Progress): FaultSchedule | undefined {
    const planned = this.schedules[index];
    const request = planned?.awaited ?? planned?.postponed;
    if (planned === undefined || request === undefined) return planned?.faults;
    progress?.(planned.faults);
    return (this.schedules[index] = this.untilTimeout(planned, request, progress)).faults;
  }

  /** The partition ends just before the caller gives up: too late for a response, and in time for an immediate retry. */
  private untilTimeout(
    { faults, targets, awaited, postponed }: Planned,
    request: Occurrence,
    progress?: Progress,
  ): Planned {
    if (awaited === undefined) return this.untilOvertaken({ faults, targets }, request, request.sentAt, progress);
    const longest = faults[0] as Fault;
    const at = givesUpAt(this.scenario, this.run, request, longest);
    if (at === undefined) {
      const note = 'the caller neither closes its connection nor repeats the request during the longest partition';
      return { faults, targets, missed: { code: 'never-gives-up', note } };
    }
    const fault = { ...longest, for: Math.max(this.limits.minDuration, at - 1 - longest.at) } as Fault;
    const note = `partitioned for ${lengthText(fault)}`;
    const timedOut = { faults: schedule([fault]), targets: targets.map((target) => ({ ...target, note })) };
    return postponed === undefined ? timedOut : this.untilOvertaken(timedOut, request, at, progress);
  }

  /** `after` is the time at which a program gives up. An actor's timeout is known. */
  private untilOvertaken(
    { faults, targets }: Planned,
    request: Occurrence,
    after: Micros,
    progress?: Progress,
  ): Planned {
    const late = postpone(this.scenario, this.run, {
      request,
      timedOutAt: Math.max(after, request.sentAt + (request.timeout ?? 0)),
      faults,
      extend: (known, arrival) => {
        progress?.(schedule(known));
        return this.faults.extend(request, known, arrival);
      },
    });
    if (late === undefined) return { faults, targets, missed: NOT_OVERTAKEN };
    const note = `${lengthText({ for: late.delay })} late, overtaken by ${late.overtaking}`;
    return { faults: late.faults, targets: targets.map((target) => ({ ...target, note })) };
  }

  /** Adds the calls that a schedule has covered to its outcome. A search that can fail no call has no verdict. */
  complete<O extends Outcome>(outcome: O): O {
    const { index, status, ineffective, coverage } = outcome;
    const result = ineffective.length > 0 ? 'no effect' : STATUSES[status];
    const { targets = [], missed } = this.schedules[index] ?? {};
    const own = targets.map((target) =>
      missed !== undefined && result === 'held' ? skippedEntry(target, missed) : entryOf(target, result),
    );
    const calls = mergeCalls(index === 0 ? this.listing : own);
    if (this.size > 1 || status !== 'held') return { ...outcome, coverage: { ...coverage, calls } };
    const text =
      calls.length === 0
        ? 'the run without faults makes no call that expects a response, so there is none to fail. Use another strategy'
        : 'the limits and profiles allow no call to be failed';
    const reasons = mergeReasons([...(coverage.reasons ?? []), { text, runs: 1 }]);
    return { ...outcome, status: 'undecided', coverage: { ...coverage, calls, reasons } };
  }
}
