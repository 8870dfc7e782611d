/** Describes the failure of an SLO: how mild its faults are, whether the system recovers, and what it is grouped with. */
import { GOODPUT_RECOVERS } from '../../check/goodput.ts';
import type { Outage, Verdict } from '../../check/core/verdict.ts';
import { isInstantaneous } from '../../base/instantaneous-faults.ts';
import { faultText, scheduleJson, type FaultSchedule } from '../../faults/core/schedule.ts';
import type { NemesisTopology } from '../../faults/nemesis/topology.ts';
import {
  aftermathOf,
  confirmedAftermath,
  finalSuccessRate,
  isOverloaded,
  type Aftermath,
} from '../../run/aftermath.ts';
import type { NemesisOf } from '../../run/topology-of.ts';
import { isOpenOutage, withLongFailure } from '../trials/long-failure.ts';
import type { RunResult } from '../../run/result.ts';
import { placesOf } from '../known/fault-pattern.ts';
import { groupOf } from '../trials/fault-places.ts';
import { affectedNodes, componentCauses, componentOf } from '../trials/signature.ts';
import { singlePointOf } from './single-point.ts';
import type { FaultSeverity, Finding, Trigger } from './summary.ts';
import type { TrialRuns } from '../trials/trial-runs.ts';
import { failuresOf, type Attempt, type Trial } from '../trials/trial.ts';
import { NOT_RECOVERED } from '../trials/violation-kind.ts';

/** Runs faults at the scenario's full load. */
const atFullLoad = (runs: TrialRuns, { seed, params }: Omit<Trial, 'faults'>, faults: FaultSchedule): Attempt =>
  runs.of({ seed, params, faults });

/** Returns true if the scenario has an SLO besides the default recovery check. */
export const hasSlo = ({ verdicts }: RunResult): boolean =>
  verdicts.some(({ kind, check }) => kind === 'slo' && check !== GOODPUT_RECOVERS);

/** Returns true if the run ends about as badly without its faults, which therefore are not the cause. */
function collapsesAnyway(trial: Trial, result: RunResult, runs: TrialRuns): boolean {
  const baseline = atFullLoad(runs, trial, []).result;
  return baseline !== undefined && isOverloaded(baseline) && 2 * finalSuccessRate(result) >= finalSuccessRate(baseline);
}

/**
 * Returns the trial from which to shrink a failure to recover. Shrinking preserves that kind of failure, which needs a
 * fault, so it would blame a harmless fault for a system that collapses under its own load.
 */
export function withoutBystanders(trial: Trial, property: string, runs: TrialRuns): Trial {
  if (!failuresOf(atFullLoad(runs, trial, []), false).includes(property)) return trial;
  const { result } = atFullLoad(runs, trial, trial.faults);
  return result !== undefined && collapsesAnyway(trial, result, runs) ? { ...trial, faults: [] } : trial;
}

/** Returns whether and when the system recovered from the faults of a trial. `result` is its run at full load. */
export function recoveryOf(trial: Trial, result: RunResult, runs: TrialRuns): Aftermath {
  const aftermath = aftermathOf(result);
  if (aftermath.status !== 'not recovered') return aftermath;
  if (collapsesAnyway(trial, result, runs))
    return { status: 'undecided', reason: 'goodput falls without the faults too' };
  return confirmedAftermath(result, (seed) => atFullLoad(runs, { ...trial, seed }, trial.faults).result);
}

export interface SloFailure {
  /** The shrunk trial. */
  readonly trial: Trial;
  readonly result: RunResult;
  readonly verdict: Verdict;
  /** The remaining faults, as they were generated. */
  readonly drawn: FaultSchedule;
  readonly nemesis: NemesisOf;
}

type SloFields = Pick<
  Finding,
  | 'signature'
  | 'outage'
  | 'recovery'
  | 'measuresRecovery'
  | 'singlePointOfFailure'
  | 'severity'
  | 'triggers'
  | 'affectsClients'
>;

/** Returns the fields that a finding has if its check is an SLO. It looks for a single point of failure only if `probes`. */
export function describeSloFailure(failure: SloFailure, runs: TrialRuns, probes: boolean): SloFields {
  const { trial, result, verdict, nemesis } = failure;
  const { topology } = nemesis;
  const { faults } = trial;
  const { check: property } = verdict;
  const trigger = triggerOf(failure);
  const clients = topology.nodes.filter(({ role }) => role === 'client').map(groupOf);
  const affectsClients = trigger.targets?.some(
    ({ component, family }) => family !== 'load' && clients.includes(component),
  );
  const measuresRecovery = verdict.measured?.metric === 'recovery time';
  const common = {
    severity: trigger.severity,
    triggers: [trigger],
    ...outageOf(failure, probes ? runs : undefined),
    ...(measuresRecovery && { measuresRecovery }),
    ...(affectsClients && { affectsClients }),
  };
  if (faults.length === 0) return { ...common, signature: `${property} · no fault` };
  const recovery = recoveryOf(trial, result, runs);
  if (recovery.status === 'not recovered')
    return { ...common, recovery, signature: `${NOT_RECOVERED} · ${componentsOf(faults, topology).join('+')}` };
  // Redundancy is not the remedy for a slow recovery from a fault that has ended.
  const isSlowRecovery = measuresRecovery && faults.every(({ stays }) => stays !== true);
  // A node whose failover takes longer than the probe's crash is no single point of failure.
  const params = topology.fastFailover === undefined ? trial.params : { ...trial.params, ...topology.fastFailover };
  const runWith = (others: FaultSchedule, seed = trial.seed): Attempt => runs.of({ params, seed, faults: others });
  const node = probes && !isSlowRecovery ? singlePointOf({ trial, property, topology, runWith }) : undefined;
  return node === undefined
    ? { ...common, recovery, signature: `${property} · ${componentCauses(faults, topology.nodes).join(', ')}` }
    : { ...common, recovery, singlePointOfFailure: node, signature: `single point of failure · ${node}` };
}

/** Shrinking has shortened the fault until it barely misses the SLO, so the outage is measured with a long one. */
function outageOf({ trial, result, verdict, nemesis }: SloFailure, runs?: TrialRuns): Pick<Finding, 'outage'> {
  if (verdict.outage === undefined) return {};
  const { seed, params, faults } = trial;
  const isMeasured = isOpenOutage(verdict) && nemesis.limits.maxSloFailures !== undefined;
  const longer = isMeasured ? withLongFailure({ seed, params, faults }, verdict.outage, nemesis) : undefined;
  const later = longer && runs?.of(longer).result?.verdicts.find(({ check }) => check === verdict.check);
  const deadline = result.verdicts.find(({ measured }) => measured?.metric === 'recovery time')?.measured?.threshold;
  // An SLO that holds under the long fault shows that the outage does not last.
  const own: Outage = later?.status === 'held' ? { ...verdict.outage, end: 'by itself' } : verdict.outage;
  const faultUs = later?.outage && longer?.faults[0]?.for;
  return {
    outage: {
      ...(later?.outage ?? own),
      ...(faultUs && { faultUs }),
      ...(deadline !== undefined && { recoveryUs: deadline }),
    },
  };
}

/** Returns the components that faults hit. Clients are listed only if the faults hit nothing else. */
function componentsOf(faults: FaultSchedule, { nodes }: NemesisTopology): readonly string[] {
  const hit = faults.flatMap((fault) => affectedNodes(fault, nodes));
  const servers = hit.filter(({ role }) => role !== 'client');
  return [...new Set((servers.length > 0 ? servers : hit).map(componentOf))].sort();
}

function triggerOf({ trial: { seed, faults }, verdict, drawn, nemesis: { topology } }: SloFailure): Trigger {
  // Shrinking can change the kind of a fault, but other schedules contain it as it was generated.
  const causes = faults.flatMap((fault) =>
    componentCauses([fault], topology.nodes, drawn.find(({ id }) => id === fault.id)?.kind),
  );
  return {
    property: verdict.check,
    causes: [...new Set(causes)].sort(),
    seed,
    schedule: scheduleJson(faults),
    texts: faults.map(faultText),
    severity: severityOf(faults, topology),
    ...placesOf(faults, topology.nodes),
  };
}

const severityOf = (faults: FaultSchedule, { nodes, end }: NemesisTopology): FaultSeverity => ({
  faults: faults.length,
  durationUs: faults.reduce((sum, fault) => sum + (isInstantaneous(fault.kind) ? 0 : (fault.for ?? end - fault.at)), 0),
  nodes: new Set(faults.flatMap((fault) => affectedNodes(fault, nodes))).size,
});
