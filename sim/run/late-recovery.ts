/**
 * Decides about a run that has missed the default recovery deadline. The scenario has not asked for that deadline, so the
 * run is repeated for longer, with its load. Goodput that stays low there is a violation, and a late recovery is a warning.
 * If the longer run shows neither, the check is undecided.
 */
import { diagnostic, type Diagnostic } from '../base/diagnostics/diagnostic.ts';
import { durationText, instantText, ms, s, type Micros } from '../base/time.ts';
import { undecided } from '../base/diagnostics/undecided.ts';
import { warning, type Warning } from '../base/diagnostics/warning.ts';
import type { RunView } from '../check/core/check.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { GOODPUT_RECOVERS, goodputRecovers } from '../check/goodput.ts';
import type { Fault } from '../faults/core/fault.ts';
import { healedAt as timeOfHealing, type FaultSchedule } from '../faults/core/schedule.ts';
import { clientNodeOf } from '../history/client-groups.ts';
import type { World } from '../world/world.ts';
import type { HistoryReaders } from './history-readers.ts';
import type { ChangedRun } from './rerun.ts';
import type { RunResult } from './result.ts';
import { DEFAULT_RECOVERY } from './scenario.ts';

/** A load that cannot be extended must show low goodput for this long. */
const SHORTEST_OUTAGE: Micros = s(15);
/** The first longer run adds the length of the run, and at least this time. */
const LEAST_ADDED: Micros = s(30);
/** The second adds this multiple of that time. Goodput must be back before its last part, so that flapping is no recovery. */
const MULTIPLE = 5;
/** A system that is still down after this number of events gets no second run. */
const MAX_EVENTS = 500_000;
/** A fault that never heals may cost capacity, so it fails the run only if goodput stays below this share of its baseline. */
const DOWN = { name: 'goodput is not down', share: 0.1 } as const;

const AS_CHECK = `To make this a failure, add recovery: '${durationText(DEFAULT_RECOVERY)}' to the scenario; recovery: false hides it`;
const UNOBSERVED =
  'A longer run did not show whether it recovers. If the load has a fixed length, let it last until the run ends, or set the option `recovery`';
const OPTION =
  "This default check has extended the run. The scenario's option `recovery` sets a deadline, and `recovery: false` turns the check off";

interface Observation {
  /** The verdict of the recovery check in a longer run. */
  readonly recovery: Verdict | undefined;
  /** The verdict that can fail the run. */
  readonly outage: Verdict | undefined;
  readonly events: number;
  /** The time at which the load has ended, unless a client's last request was sent after the faults and failed. */
  readonly servedAt: Micros | undefined;
  readonly hasPending: boolean;
}

/** The verdict is absent if a permanent fault only reduces the goodput, or the load has ended. */
interface Decision {
  readonly verdict?: Verdict;
  readonly warning?: Warning;
}

const timeOf = (verdict: Verdict | undefined): Micros | undefined => verdict?.measured?.value ?? undefined;

const hasPermanentFault = ({ faults }: RunView): boolean => faults.some(({ fault }) => fault?.stays === true);

/** Returns whether longer runs show that goodput does not come back. */
export const staysDown = (view: RunView, rerun: ChangedRun): boolean =>
  observeLonger(view, hasPermanentFault(view), rerun).outage?.status === 'violated';

export interface RecoveredRun {
  readonly world: World;
  readonly view: RunView;
  readonly planned: FaultSchedule;
  readonly isListed: boolean;
  readonly readers: HistoryReaders;
  readonly rerun: ChangedRun;
}

/** Recovery is not required while a fault lasts. But a run without any other check must not end as a success with its clients down. */
export function lastingOutage({ view, planned, readers, rerun }: RecoveredRun): readonly Diagnostic[] {
  if (view.healedAt !== undefined || !readers.recoveries().some(({ status }) => status === 'not recovered')) return [];
  const lasting = planned.filter((fault) => timeOfHealing([fault], view.end) === undefined);
  const faults = planned.map((fault) => (lasting.includes(fault) ? ({ ...fault, stays: true } as Fault) : fault));
  const later = rerun({ faults, checks: () => [goodputRecovers({ within: DEFAULT_RECOVERY })] });
  if (!later?.verdicts.some(({ check, status }) => check === GOODPUT_RECOVERS && status === 'violated')) return [];
  const fact = `goodput stays low until the end of the run, and ${lasting.map(({ id }) => id).join(', ')} never heals`;
  const advice = 'If the system must survive that, give the fault `stays: true`';
  return [diagnostic('unrecovered', '', `${fact}. ${advice}`)];
}

export function decideLateRecovery(missed: Verdict, view: RunView, rerun: ChangedRun): Decision {
  const isPermanent = hasPermanentFault(view);
  const { recovery, outage, servedAt } = observeLonger(view, isPermanent, rerun);
  if (outage?.status === 'violated') return { verdict: asOutage(missed, outage) };
  const time = recovery?.status === 'violated' ? undefined : (timeOf(missed) ?? timeOf(recovery));
  if (time !== undefined) return asRecovered(missed, time);
  if (isPermanent && outage?.status === 'held') {
    const text = `${missed.message}. Some requests still succeed, and a fault never heals. ${AS_CHECK}`;
    return { warning: warning('late-recovery', '', text, 'permanent-fault') };
  }
  if (servedAt !== undefined) {
    const text = `goodput stayed low until the load ended at ${instantText(servedAt)}, too early to measure a recovery. ${AS_CHECK}`;
    return { warning: warning('late-recovery', '', text, 'load-ended') };
  }
  const { witness: _, measured: __, ...rest } = missed;
  return { verdict: { ...rest, ...undecided('inconclusive', `${missed.message}. ${UNOBSERVED}`) } };
}

function observeLonger({ end, healedAt = end }: RunView, isPermanent: boolean, rerun: ChangedRun): Observation {
  const observe = (until: Micros, within: Micros): Observation => {
    const checks = [goodputRecovers({ within }), ...(isPermanent ? [goodputRecovers({ ...DOWN, within })] : [])];
    const { verdicts = [], engine, operations = [] } = rerun({ until, withLoad: true, checks: () => checks }) ?? {};
    const named = (name: string): Verdict | undefined => verdicts.find(({ check }) => check === name);
    const recovery = named(GOODPUT_RECOVERS);
    const outage = isPermanent ? unlessServing(named(DOWN.name)) : recovery;
    const hasPending = operations.some(({ outcome, background }) => outcome === 'pending' && background !== true);
    const servedAt = hasPending ? undefined : lastResponse(operations, healedAt);
    return { recovery, outage, events: engine?.events ?? 0, servedAt, hasPending };
  };
  const added = Math.max(end, LEAST_ADDED);
  const first = observe(end + added, SHORTEST_OUTAGE);
  if (first.recovery?.status !== 'violated') return first;
  const staysLow = timeOf(first.recovery) === undefined;
  if (staysLow && (first.outage?.status === 'held' || first.events > MAX_EVENTS)) return first;
  const within = Math.floor((end - healedAt + (MULTIPLE - 1) * added) / s(1)) * s(1);
  const second = observe(end + MULTIPLE * added, within);
  // A client that was blocked may finish its load too quickly for a measurement.
  if (first.hasPending && second.servedAt !== undefined) return { ...second, outage: undefined };
  // The second run can exceed a limit of the scenario, or outlast the load.
  return second.outage === undefined || second.outage.status === 'undecided' ? first : second;
}

function lastResponse(operations: RunResult['operations'], healedAt: Micros): Micros | undefined {
  const requests = operations.filter(({ background }) => background !== true);
  const last = [...new Map(requests.map((one) => [clientNodeOf(one), one])).values()];
  const time = last.reduce((latest, { completedAt }) => Math.max(latest, completedAt), 0);
  return time > healedAt && last.every(({ outcome, invokedAt }) => outcome === 'ok' || invokedAt < healedAt)
    ? time
    : undefined;
}

/** A fault that fails requests at random causes streaks that count as relapses, so the average success rate decides. */
function unlessServing(down: Verdict | undefined): Verdict | undefined {
  if (down?.status !== 'violated') return down;
  const { after, wanted } = down.witness?.facts ?? {};
  return Number(after) > DOWN.share * Number(wanted) ? { ...down, status: 'held' } : down;
}

/** The witness keeps its time, because reports show the original run. */
function asOutage(missed: Verdict, { message: sentence, measured }: Verdict): Verdict {
  const message = `${sentence}. ${OPTION}`;
  const witness = missed.witness && { ...missed.witness, sentence: message };
  return { ...missed, message, ...(witness && { witness }), ...(measured && { measured }) };
}

function asRecovered(missed: Verdict, time: Micros): Decision {
  const { witness: _, measured: __, ...rest } = missed;
  const message = `goodput was back ${durationText(Math.round(time / ms(1)) * ms(1))} after the last fault`;
  const verdict: Verdict = { ...rest, status: 'held', message };
  // Goodput can be back in time once the load continues.
  if (time <= DEFAULT_RECOVERY) return { verdict };
  return { verdict, warning: warning('late-recovery', '', `${message}. ${AS_CHECK}`) };
}
