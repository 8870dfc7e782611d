/** Turns a shrunk failure into the fields of its finding. It makes no run. */
import { witnessTime } from '../../base/witness-time.ts';
import { checkIdOf, isCheckNamed } from '../../check/core/check-id.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import { scheduleJson, type FaultSchedule } from '../../faults/core/schedule.ts';
import { reproOf } from '../../run/repro.ts';
import type { RunResult } from '../../run/result.ts';
import { topologyOf } from '../../run/topology-of.ts';
import { placesOf } from '../known/fault-pattern.ts';
import type { Minimised } from '../shrinking/minimise.ts';
import type { NecessityRow } from '../shrinking/necessity.ts';
import type { SearchOutcome } from '../coverage/outcome.ts';
import type { SearchSpace } from '../strategies/search.ts';
import { faultTargets } from '../trials/fault-places.ts';
import { causesOf, signatureOf } from '../trials/signature.ts';
import { failuresOf, isProgress, type ErrorText, type Trial } from '../trials/trial.ts';
import { classifyViolation, NOT_RECOVERED, violationKind } from '../trials/violation-kind.ts';
import type { Finding } from './summary.ts';
import { abortedResult, classifyError } from '../../run/aborted-run.ts';
import { CheckError } from '../../base/errors.ts';

/** Returns the faults that remain after shrinking, as they were generated. */
export const remainingOf = ({ faults }: Trial, { trial }: Minimised): FaultSchedule =>
  faults.filter(({ id }) => trial.faults.some((fault) => fault.id === id));

/** `verdict` is absent if the run has ended with an error. */
function impactOf(
  verdict: Verdict | undefined,
  way: string | undefined,
  objectives: readonly string[],
): NonNullable<Finding['impact']> {
  if (verdict === undefined || !isProgress(verdict.kind) || verdict.witness?.lost !== undefined) return 'safety';
  return objectives.includes(verdict.check) && way !== NOT_RECOVERED ? 'slo' : 'outage';
}

const neverHeals = (verdict: Verdict | undefined, faults: FaultSchedule): boolean =>
  (verdict?.kind === 'eventually' ||
    verdict?.witness?.isFinalState === true ||
    verdict?.measured?.metric === 'recovery time') &&
  faults.some(({ stays }) => stays === true);

const otherViolations = (
  result: RunResult,
  own: Verdict | undefined,
  safetyOnly: boolean,
): NonNullable<Finding['alsoViolates']> =>
  result.verdicts
    .filter((one) => one !== own && failuresOf({ result }, safetyOnly).includes(one.check))
    .map(({ check, message }) => ({ property: check, way: violationKind(result, check), message }));

interface Evidence {
  /** The trial from which shrinking started. */
  readonly drawn: Trial;
  readonly minimised: Minimised;
  readonly table: readonly NecessityRow[];
  readonly errorText: ErrorText;
  readonly limits: Pick<Finding['minimising'], 'budget' | 'onlyRemoves' | 'isTriggerOnly'>;
  /** The number of client operations before shrinking. */
  readonly operations: number;
}

export function describe(
  space: SearchSpace,
  outcome: SearchOutcome,
  property: string,
  { drawn, minimised, table, errorText, limits, operations }: Evidence,
): Finding {
  const { scenario, nemesis, objectives, safetyOnly } = space;
  const { trial, result, thrown, runs, steps, ended } = minimised;
  if (thrown instanceof CheckError) throw thrown;
  const shown = result ?? abortedResult(thrown);
  const kind = result && classifyViolation(result, property);
  const verdict: Verdict | undefined = result?.verdicts.find((one) => isCheckNamed(one, property));
  const at = result ? verdict?.witness && witnessTime(verdict.witness, result) : shown?.engine.reached;
  const load = { from: operations, to: result?.operations.length ?? operations };
  const isReduced =
    (trial.limited ?? trial.sequences ?? steps.nodes) !== undefined &&
    load.to < load.from &&
    result?.exercise === undefined;
  const { nodes } = topologyOf(scenario, trial.params);
  const alsoViolates = result === undefined ? [] : otherViolations(result, verdict, safetyOnly);
  const needed = trial.faults.filter(({ id }) => table.find((row) => row.id === id)?.hasSameCheck !== true);
  const lowered = Object.entries(drawn.params).filter(([name, value]) => value !== space.params[name]);
  const stormLoad = lowered.length > 0 && { stormLoad: Object.fromEntries(lowered) };
  const storm = space.stormOriginAt(outcome.index);
  const finding = {
    check: verdict === undefined ? property : checkIdOf(verdict),
    params: Object.keys(trial.params).filter((name) => trial.params[name] !== scenario.params[name]?.default),
    ...(storm && { storm }),
  };
  return {
    property,
    ...(kind ?? (thrown && { violation: classifyError(thrown) })),
    signature: signatureOf({ property, way: kind?.way ?? '' }, verdict, trial.faults, nodes),
    impact: impactOf(verdict, kind?.way, objectives),
    ...(neverHeals(verdict, trial.faults) && { neverHeals: true as const }),
    ...(result?.defaults && { defaults: result.defaults }),
    ...(alsoViolates.length > 0 && { alsoViolates }),
    message: verdict?.message ?? (thrown && errorText(thrown)) ?? property,
    ...(at === undefined ? {} : { at }),
    count: 1,
    index: outcome.index,
    seed: outcome.seed,
    drawn: outcome.schedule,
    schedule: scheduleJson(trial.faults),
    ...placesOf(trial.faults, nodes),
    targets: faultTargets(needed, nodes),
    causes: causesOf(remainingOf(drawn, minimised), nemesis.topology.nodes),
    ...(result === undefined ? { broken: { seed: trial.seed, params: trial.params } } : {}),
    minimising: { runs, steps, ended, ...limits, ...(isReduced && { load }), ...stormLoad },
    necessity: table,
    ...(shown && { repro: { ...reproOf(shown), finding } }),
  };
}
