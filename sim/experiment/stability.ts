/**
 * A sweep over load and fault size that maps where a system is stable, vulnerable and metastable (Bronson et al.,
 * HotOS 2021; Huang et al., OSDI 2022).
 *
 * Cells that differ only in their faults describe the same system under the same load, and share one run without faults
 * for each seed. A system that is metastable in one of those cells is vulnerable in the others. `stable` therefore
 * refers to the swept faults only: a larger one might still be a trigger.
 */
import { guarded } from '../base/guarded.ts';
import { canonicalJson } from '../base/values/json.ts';
import { checkOptions } from '../base/options.ts';
import type { Micros } from '../base/time.ts';
import { schedule, scheduleJson } from '../faults/core/schedule.ts';
import { aftermathOf, confirmedAftermath, isOverloaded, type Aftermath } from '../run/aftermath.ts';
import { readParams } from '../run/params.ts';
import type { RunResult } from '../run/result.ts';
import { run } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import { withIdleWorld } from '../run/world-of.ts';
import { KnownMetrics } from './known-metrics.ts';
import { replicate } from './replications.ts';
import { SWEEP_OPTIONS, sweepPoints, withOptionsOfAll, type SweepOptions, type SweepPoint } from './sweep.ts';

/**
 * The class of one cell of a sweep.
 *
 * - `stable`: the system recovers, and no swept fault keeps it down at this load.
 * - `vulnerable`: the system recovers, but another swept fault or another seed keeps it down at this load.
 * - `metastable`: overload keeps the system down after the fault has ended, also in a longer run.
 * - `overloaded`: the system does not sustain this load even without a fault.
 * - `undecided`: the run is too short to tell.
 */
export type Stability = 'stable' | 'vulnerable' | 'metastable' | 'overloaded' | 'undecided';

/** The stability of one combination of parameter values. */
export interface StabilityCell {
  readonly at: SweepPoint['at'];
  readonly stability: Stability;
  /** The number of runs with each outcome. A run is `overloaded` if the same seed is without faults. */
  readonly runs: Readonly<Record<'recovered' | 'notRecovered' | 'overloaded' | 'undecided', number>>;
  /** The longest recovery time of the runs that recovered, in µs. */
  readonly recoveryUs?: Micros;
  /** The reason why a run was undecided. */
  readonly reason?: string;
}

/** The stability of every cell of a sweep. */
export interface StabilityMap {
  /** The varied parameters that change only the faults. */
  readonly faultParams: readonly string[];
  /** The cells, in the order of the sweep's points. */
  readonly cells: readonly StabilityCell[];
}

type Params = Readonly<Record<string, unknown>>;
type Outcome = Aftermath | { readonly status: 'overloaded' };

/**
 * Runs a parameter sweep like `sweep`, and yields the same points. If the grid varies a fault, such as its duration, it
 * returns the stability of each cell. Otherwise, or if the scenario has checks but no SLO, it returns undefined.
 * @throws ConfigError before the first run if any combination is invalid.
 */
export function* stabilitySweep(
  scenario: Scenario,
  options: SweepOptions,
): Generator<SweepPoint, StabilityMap | undefined, void> {
  checkOptions(options, SWEEP_OPTIONS, 'stabilitySweep');
  const points = sweepPoints(scenario, options);
  const swept = withOptionsOfAll(scenario, options, points);
  const faultParams = faultParamsOf(scenario, options, points);
  const known = new KnownMetrics();
  const systemOf = (at: Params): string => canonicalJson(Object.entries(at).filter(([n]) => !faultParams.includes(n)));
  const overloaded = new Map<string, boolean>();
  const cells: StabilityCell[] = [];
  for (const at of points) {
    const params = { ...options.params, ...at };
    const outcomes: Outcome[] = [];
    const replicated = replicate(swept, params, options, {
      known,
      observe(result) {
        if (faultParams.length === 0) return;
        const { seed } = result;
        const key = `${seed} ${systemOf(at)}`;
        if (!overloaded.has(key))
          overloaded.set(key, isOverloaded(run(scenario, { seed, params, faults: [], reruns: false })));
        const longer = (extended: string): RunResult => run(swept, { seed: extended, params, reruns: false });
        outcomes.push(overloaded.get(key) === true ? { status: 'overloaded' } : outcomeOf(result, longer));
      },
    });
    cells.push(cellOf(at, outcomes));
    yield { ...replicated, at };
  }
  known.check(options.metrics ?? []);
  if (faultParams.length === 0) return undefined;
  const vulnerable = new Set(cells.flatMap(({ at, runs }) => (runs.notRecovered > 0 ? [systemOf(at)] : [])));
  const isVulnerable = ({ at, stability }: StabilityCell): boolean =>
    stability === 'stable' && vulnerable.has(systemOf(at));
  return {
    faultParams,
    cells: cells.map((cell) => (isVulnerable(cell) ? { ...cell, stability: 'vulnerable' } : cell)),
  };
}

const WAITING =
  'goodput is still low at the end, but nothing is overloaded, so a timer such as that of a circuit breaker may still end the outage; make the run longer';

function outcomeOf(result: RunResult, runWith: (seed: string) => RunResult): Outcome {
  const first = aftermathOf(result);
  const aftermath = first.status === 'not recovered' ? confirmedAftermath(result, runWith) : first;
  return aftermath.status === 'not recovered' && aftermath.idle ? { status: 'undecided', reason: WAITING } : aftermath;
}

/** Classifies a cell by its own runs. Only the other cells show whether a `stable` one is vulnerable. */
function cellOf(at: Params, outcomes: readonly Outcome[]): StabilityCell {
  const count = (status: Outcome['status']): number => outcomes.filter((one) => one.status === status).length;
  const runs = {
    recovered: count('recovered'),
    notRecovered: count('not recovered'),
    overloaded: count('overloaded'),
    undecided: count('undecided'),
  };
  const times = outcomes.flatMap((one) => (one.status === 'recovered' ? [one.timeUs] : []));
  const [reason] = outcomes.flatMap((one) => (one.status === 'undecided' ? [one.reason] : []));
  return {
    at,
    stability: stabilityOf(runs, outcomes.length),
    runs,
    ...(times.length === 0 ? {} : { recoveryUs: times.reduce((longest, time) => Math.max(longest, time)) }),
    ...(reason === undefined ? {} : { reason }),
  };
}

function stabilityOf(
  { recovered, notRecovered, overloaded, undecided }: StabilityCell['runs'],
  all: number,
): Stability {
  if (2 * overloaded >= all) return 'overloaded';
  if (2 * notRecovered >= all - overloaded) return 'metastable';
  if (undecided > 0 && (notRecovered === 0 || recovered === 0)) return 'undecided';
  // A system that collapses without a fault for some seeds needs no large trigger.
  return overloaded > 0 ? 'vulnerable' : 'stable';
}

/** Returns the varied parameters that change the scenario's faults and leave the run without faults as it is. */
function faultParamsOf(scenario: Scenario, options: SweepOptions, points: readonly Params[]): readonly string[] {
  const [first] = points;
  if (first === undefined || options.faults !== undefined || !isAboutLoad(scenario, { ...options.params, ...first }))
    return [];
  const paramsAt = (name: string, value: unknown): Params => ({ ...options.params, ...first, [name]: value });
  const digestOf = (params: Params): string =>
    run(scenario, { seed: `${options.seed}/1`, params, faults: [], reruns: false }).digest;
  return Object.keys(first).filter((name) => {
    const own = paramsAt(name, first[name]);
    const faults = faultsText(scenario, own);
    const values = [...new Set(points.map((at) => at[name]))];
    const other = values.findLast((value) => faultsText(scenario, paramsAt(name, value)) !== faults);
    return other !== undefined && digestOf(own) === digestOf(paramsAt(name, other));
  });
}

/** Builds the world without running it, and returns the argument of the scenario's `faults` and `checks`. */
function builtWith(scenario: Scenario, given: Params): object {
  const params = readParams(scenario.params, given);
  const duration = guarded('duration', () => scenario.duration(params));
  const built = withIdleWorld(scenario.seed, (world) =>
    guarded('build', () => scenario.build({ world, params, duration })),
  );
  return { ...(built as object), params, duration };
}

/** Returns the scenario's own faults for these parameters, as JSON. */
function faultsText(scenario: Scenario, given: Params): string {
  const built = builtWith(scenario, given);
  return canonicalJson(scheduleJson(schedule(guarded('faults', () => scenario.faults(built)))));
}

/** Stability is about goodput, so it says nothing about a scenario that checks only correctness. */
function isAboutLoad(scenario: Scenario, given: Params): boolean {
  const built = builtWith(scenario, given);
  const checks = guarded('checks', () => scenario.checks(built));
  return checks.length === 0 || checks.some(({ kind }) => kind === 'slo');
}
