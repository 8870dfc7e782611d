/** Shrinks and explains one violation of one schedule, to produce the finding that a search reports. */
import { isCheckNamed } from '../check/core/check-id.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { parseSchedule, scheduleJson, type FaultSchedule } from '../faults/core/schedule.ts';
import { reproOf } from '../run/repro.ts';
import { topologyOf } from '../run/topology-of.ts';
import { evenlySpacedInstants, inevitability, type Inevitability } from './inevitability.ts';
import { shrink, type Minimised } from './minimise.ts';
import type { NecessityRow } from './necessity.ts';
import { RegressionTests } from './regression.ts';
import { removeUnnecessaryFaults } from './unnecessary-faults.ts';
import type { SearchOutcome, SearchSpace } from './search.ts';
import { causesOf, signatureOf } from './signature.ts';
import { describeSloFailure, FullLoadRuns, hasSlo, recoveryOf, withoutBystanders } from './slo-finding.ts';
import type { Finding } from './summary.ts';
import { Timing } from './timing.ts';
import type { ErrorText } from './trial.ts';
import { NOT_RECOVERED, violationKind } from './violation-kind.ts';

/** The options of `investigate`. */
export interface InvestigateOptions {
  /**
   * The maximum number of runs for shrinking. 0 disables shrinking.
   * @defaultValue `300`
   */
  readonly minimiseRuns?: number | undefined;
  /**
   * The number of reseeded runs at each of 9 instants, to estimate when the failure became inevitable. 0 skips this
   * analysis.
   * @defaultValue `0`
   */
  readonly futures?: number | undefined;
  /**
   * Called before each run. Return true to stop early.
   * @defaultValue Never stops early.
   */
  readonly stop?: (() => boolean) | undefined;
  /**
   * Formats an error that ends a run, for the finding's message.
   * @defaultValue The error's message.
   */
  readonly errorText?: ErrorText | undefined;
  /**
   * Receives the finding as soon as a run has confirmed it, and again whenever shrinking improves it. Each has a repro,
   * but no necessity table, and its `minimising.ended` is `stopped`.
   * @defaultValue Only the final finding is returned.
   */
  readonly progress?: ((best: Finding) => void) | undefined;
}

const INVESTIGATE_OPTIONS: OptionFields<InvestigateOptions> = {
  minimiseRuns: true,
  futures: true,
  stop: true,
  errorText: true,
  progress: true,
};

/** The result of `investigate`. */
export interface Investigated {
  /** The finding. Absent if the violation could not be reproduced. */
  readonly finding?: Finding;
  /** The number of runs used, or 0 if there is no finding. */
  readonly runs: number;
}

const INSTANTS = 9;

/**
 * Shrinks a failing schedule while it still violates `property`, and determines which faults are necessary. The result
 * does not depend on other checks that the run violates, or on earlier findings.
 */
export function investigate(
  space: SearchSpace,
  outcome: SearchOutcome,
  property: string,
  options: InvestigateOptions = {},
): Investigated {
  checkOptions(options, INVESTIGATE_OPTIONS, 'investigate');
  const { minimiseRuns, futures = 0, stop, errorText = ({ message }) => message } = options;
  const { scenario, safetyOnly } = space;
  const evaluation = { property, safetyOnly };
  const keepsAll = (): boolean => minimiseRuns === 0 || stop?.() === true;
  const fullLoad = new FullLoadRuns(scenario);
  const drawn = { seed: outcome.seed, params: space.params, faults: parseSchedule(outcome.schedule) };
  const staysDown = outcome.ways[outcome.violated.indexOf(property)] === NOT_RECOVERED;
  const found = shrink(
    scenario,
    staysDown && !keepsAll() ? withoutBystanders(drawn, property, fullLoad) : drawn,
    {
      ...evaluation,
      ...(stop === undefined ? {} : { stop }),
      ...(minimiseRuns === undefined ? {} : { budget: minimiseRuns }),
    },
    [],
    (minimised) =>
      options.progress?.(describe(space, outcome, property, { minimised, table: [], future: undefined, errorText })),
  );
  if (found === undefined) return { runs: 0 };
  const way = found.result && violationKind(found.result, property);
  const { minimised, table } = removeUnnecessaryFaults(scenario, found, { ...evaluation, way }, keepsAll);
  const { trial, result, runs } = minimised;
  const verdict = result?.verdicts.find((one) => isCheckNamed(one, property));
  // An SLO failure has been shrunk to its threshold, where any change can remove it.
  const timing =
    keepsAll() || verdict?.kind === 'slo' ? undefined : new Timing(scenario, trial, { ...evaluation, way });
  const tests = new RegressionTests(scenario, { ...evaluation, way });
  const regression =
    minimiseRuns === 0 ? 'shrinking is turned off' : tests.find({ drawn, shrunk: trial, timing }, keepsAll);
  const at = verdict?.witness?.at;
  const until = at === undefined || at <= 0 ? space.nemesis.topology.end : at;
  const instants = evenlySpacedInstants(until, INSTANTS);
  const redrawn = { ...evaluation, instants, samples: futures, ...(stop === undefined ? {} : { stop }) };
  const future = futures === 0 ? undefined : inevitability(scenario, trial, redrawn);
  const finding = {
    ...describe(space, outcome, property, { minimised, table: timing?.explained(table) ?? table, future, errorText }),
    ...(typeof regression === 'string' ? { noRegression: regression } : { regression }),
    ...serviceImpact(space, outcome, property, { minimised, fullLoad, isThorough: !keepsAll() }),
  };
  return { finding, runs: runs + fullLoad.count + (timing?.runs ?? 0) + tests.runs + (future?.runs ?? 0) };
}

/** Returns the faults that remain after shrinking, as they were generated. */
const remainingOf = ({ schedule }: SearchOutcome, { trial }: Minimised): FaultSchedule =>
  parseSchedule(schedule).filter(({ id }) => trial.faults.some((fault) => fault.id === id));

interface ImpactInputs {
  readonly minimised: Minimised;
  readonly fullLoad: FullLoadRuns;
  /** Whether there is time for further runs. */
  readonly isThorough: boolean;
}

/** Returns the fields that findings have in a scenario with SLOs. */
function serviceImpact(
  { nemesis: { topology }, params }: SearchSpace,
  outcome: SearchOutcome,
  property: string,
  { minimised, fullLoad, isThorough }: ImpactInputs,
): Partial<Finding> {
  const { trial, result } = minimised;
  if (result === undefined) return {};
  const verdict = result.verdicts.find((one) => isCheckNamed(one, property));
  if (verdict?.kind === 'slo') {
    const drawn = remainingOf(outcome, minimised);
    return describeSloFailure({ trial, result, verdict, drawn, topology }, fullLoad, isThorough);
  }
  if (!isThorough || !hasSlo(result) || trial.faults.length === 0) return {};
  // Shrinking has reduced the load and perhaps the nodes, which recovery depends on.
  const whole = { seed: trial.seed, params, faults: trial.faults };
  const loaded = fullLoad.of(whole, whole.faults).result;
  return loaded === undefined ? {} : { recovery: recoveryOf(whole, loaded, fullLoad) };
}

interface Evidence {
  readonly minimised: Minimised;
  readonly table: readonly NecessityRow[];
  readonly future: Inevitability | undefined;
  readonly errorText: ErrorText;
}

function describe(
  { scenario, nemesis }: SearchSpace,
  outcome: SearchOutcome,
  property: string,
  { minimised, table, future, errorText }: Evidence,
): Finding {
  const { trial, result, thrown, runs, steps, ended } = minimised;
  const way = result && violationKind(result, property);
  const verdict: Verdict | undefined = result?.verdicts.find((one) => isCheckNamed(one, property));
  const at = verdict?.witness?.at;
  return {
    property,
    ...(way === undefined || way === '' ? {} : { way }),
    signature: signatureOf(
      { property, way: way ?? '' },
      verdict,
      trial.faults,
      topologyOf(scenario, trial.params).nodes,
    ),
    message: verdict?.message ?? (thrown && errorText(thrown)) ?? property,
    ...(at === undefined ? {} : { at }),
    count: 1,
    index: outcome.index,
    seed: outcome.seed,
    drawn: outcome.schedule,
    schedule: scheduleJson(trial.faults),
    causes: causesOf(remainingOf(outcome, minimised), nemesis.topology.nodes),
    ...(result === undefined ? { broken: { seed: trial.seed, params: trial.params } } : {}),
    minimising: { runs, steps, ended },
    necessity: table,
    ...(future === undefined ? {} : { inevitability: future }),
    ...(result === undefined ? {} : { repro: reproOf(result) }),
  };
}
