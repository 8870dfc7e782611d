/**
 * Capacity search: finds the highest load that meets every objective, by bisection. It assumes that more load never
 * makes an objective easier to meet, and the list of probes shows whether that was true. If the load has no bounds, as
 * in a YAML design, the search starts at the configured value and doubles or halves it until the result is bracketed.
 */
import { CHECK_METRIC } from '../metrics/check-metric.ts';
import { numberWithin, wholeNumber } from '../base/numbers.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { ConfigError } from '../base/errors.ts';
import { hasOpenParams } from '../run/params.ts';
import type { RunResult } from '../run/result.ts';
import type { Scenario } from '../run/scenario.ts';
import type { Estimate } from './estimate.ts';
import { KnownMetrics } from './known-metrics.ts';
import { loadAxis, type LoadAxis } from './load-axis.ts';
import { isMet, type Objective } from './objective.ts';
import { Saturation } from './saturation.ts';
import { replicate, type ConfigurationOptions, type Replicated, type ReplicationOptions } from './replications.ts';

/** The options of `capacity`. */
export interface CapacityOptions extends Omit<ReplicationOptions, 'metrics'> {
  /**
   * The name of the parameter that sets the load: a `count`, a `number`, or a rate, count or duration in a YAML design.
   */
  readonly load: string;
  /**
   * The lowest load to try. It must be below `to`. A string may have a unit: `20/s`, `5ms`.
   * @defaultValue The parameter's minimum.
   */
  readonly from?: number | string;
  /**
   * The highest load to try.
   * @defaultValue The parameter's maximum.
   */
  readonly to?: number | string;
  /**
   * The maximum number of replications for a load whose result is too close to a limit to decide.
   * @defaultValue The value of `replications`.
   */
  readonly maxReplications?: number;
  /** The service level objectives (SLOs) that must all be met. At least one is required. */
  readonly objectives: readonly Objective[];
  /**
   * The relative precision at which the search stops, above 0 and below 1. A `count` parameter is searched in integer
   * steps.
   * @defaultValue `0.02`
   */
  readonly precision?: number;
  /**
   * The values of the parameters other than the load.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
}

const CAPACITY_OPTIONS: OptionFields<CapacityOptions> = {
  seed: 'a string that seeds all randomness',
  replications: true,
  faults: true,
  warmUp: true,
  timeSeries: true,
  load: 'the name of a parameter',
  from: true,
  to: true,
  maxReplications: true,
  objectives: 'a list of objectives',
  precision: true,
  params: true,
};

/** The results at one load that a capacity search tried. */
export interface Probe extends Replicated {
  readonly load: number;
  /** The parameter's value for this load, if it is a string such as `70/s`. */
  readonly value?: string;
  readonly met: boolean;
  /** The objectives that were not met. */
  readonly missed: readonly Objective[];
  /** The node that cannot sustain this load. The load is then missed, even if the runs were short enough to meet every objective. */
  readonly overloaded?: string;
}

/** The result of a capacity search. */
export interface Capacity {
  /** The highest load that met all objectives, or undefined if even the lowest load did not. */
  readonly highest: number | undefined;
  /** The lowest load that missed an objective, or undefined if even the highest load met them all. */
  readonly lowestMissed: number | undefined;
  /** The unit of the loads, if they have one: `/s`, `us`, `%` or `x`. */
  readonly unit?: string;
}

/**
 * Finds the highest load at which a scenario meets its service level objectives and no backlog keeps growing. Yields each load that it tries, and
 * returns the result.
 * @throws ConfigError if an option is invalid.
 */
export function* capacity(scenario: Scenario, options: CapacityOptions): Generator<Probe, Capacity, void> {
  checkOptions(options, CAPACITY_OPTIONS, 'capacity');
  const { objectives, precision = 0.02, maxReplications } = options;
  const axis = loadAxis(scenario, options);
  if (objectives.length === 0) throw new ConfigError('objectives', objectives, 'at least one objective');
  numberWithin(precision, 'precision', { above: 0, below: 1 }, 'a fraction');
  if (maxReplications !== undefined) wholeNumber(maxReplications, 'maxReplications', { max: 100_000 });
  const known = new KnownMetrics();
  // A YAML design names its client groups. Client nodes in code are often one population, and the worst of them would only measure chance.
  const forObjectives = hasOpenParams(scenario.params);
  // Only the lowest load must produce every metric. Under overload there may be no latency samples at all.
  const probe = (load: number): Probe =>
    probeAt(scenario, options, { axis, load }, { known, overloaded: load !== axis.from, forObjectives });
  const answer = yield* bisect(yield* bracket(axis, probe), { axis, precision }, probe);
  known.check(objectives.map(({ figure }) => figure));
  return axis.unit === '' ? answer : { ...answer, unit: axis.unit };
}

/** A search without a bound ends at 1,024 times its start, or that fraction of it. */
const MAX_DOUBLINGS = 10;

/** Finds one load that meets the objectives and a higher one that does not, as far as they exist. */
function* bracket(axis: LoadAxis, probe: (load: number) => Probe): Generator<Probe, Capacity, void> {
  const { from, to, start } = axis;
  const first = probe(start);
  yield first;
  const goesUp = first.met;
  let last = start;
  for (let step = 0; step < MAX_DOUBLINGS && last !== (goesUp ? to : from); step++) {
    const load = goesUp ? (to ?? axis.towards(last, last * 2)) : axis.towards(last, last / 2);
    if (load === last) break;
    const next = probe(load);
    yield next;
    if (next.met !== goesUp) return { highest: Math.min(last, load), lowestMissed: Math.max(last, load) };
    last = load;
  }
  return goesUp ? { highest: last, lowestMissed: undefined } : { highest: undefined, lowestMissed: last };
}

function* bisect(
  bracketed: Capacity,
  { axis, precision }: { readonly axis: LoadAxis; readonly precision: number },
  probe: (load: number) => Probe,
): Generator<Probe, Capacity, void> {
  let { highest: good, lowestMissed: bad } = bracketed;
  if (good === undefined || bad === undefined) return bracketed;
  while (bad - good > precision * bad) {
    const middle = axis.rounded((good + bad) / 2, precision);
    if (middle <= good || middle >= bad) break;
    const next = probe(middle);
    yield next;
    if (next.met) good = middle;
    else bad = middle;
  }
  return { highest: good, lowestMissed: bad };
}

/** Fewer runs than this decide a load only by metrics that are far from their limits. */
const USUAL_REPLICATIONS = 5;

function probeAt(
  scenario: Scenario,
  options: CapacityOptions,
  { axis, load }: { readonly axis: LoadAxis; readonly load: number },
  place: ConfigurationOptions,
): Probe {
  const { objectives, replications: fewest = USUAL_REPLICATIONS, maxReplications: most = fewest } = options;
  const metrics = [...new Set(objectives.map(({ figure }) => figure))];
  const value = axis.valueAt(load);
  const params = { ...options.params, [axis.name]: value };
  // An objective for one client group allows a full server to shed the requests of the others.
  const isRate = axis.unit === '/s' && !metrics.some((name) => name.includes('/'));
  const rate = isRate ? { client: axis.name.split('.')[0] as string, perSecond: load } : undefined;
  const saturation = new Saturation(rate);
  const missedIn = ({ figures }: Replicated): Objective[] =>
    objectives.filter((one) => !isMet(one, figures[one.figure] as Estimate));
  const extend = (soFar: Replicated, count: number): number => {
    const close = objectives.filter((one) => isClose(one, soFar.figures[one.figure] as Estimate));
    const isOverloaded = saturation.node !== undefined;
    // A check has no interval, and the test for overload has a wide margin in few runs.
    const hasTooFew =
      count < USUAL_REPLICATIONS && (isOverloaded || metrics.some((name) => name.startsWith(CHECK_METRIC)));
    const isMissed = missedIn(soFar).some((one) => !close.includes(one));
    const isDecided = isMissed || (!hasTooFew && (close.length === 0 || isOverloaded));
    return isDecided ? count : Math.min(most, count < USUAL_REPLICATIONS ? USUAL_REPLICATIONS : 2 * count);
  };
  const observe = (result: RunResult): void => saturation.add(result);
  const replicated = replicate(scenario, params, { ...options, metrics }, { ...place, observe, extend });
  const overloaded = saturation.node;
  const missed = missedIn(replicated);
  if (saturation.isTooShort && overloaded === undefined && missed.length === 0)
    throw new ConfigError(
      'scenario',
      scenario.name,
      'a longer duration: the run is too short for most of its jobs to finish',
    );
  return {
    ...replicated,
    load,
    ...(typeof value === 'string' ? { value } : {}),
    met: missed.length === 0 && overloaded === undefined,
    missed,
    ...(overloaded === undefined ? {} : { overloaded }),
  };
}

/** Twice the half-width, because intervals of a few runs are too narrow near saturation and one wrong step misleads the bisection. */
const isClose = ({ figure, limit }: Objective, { mean, halfWidth }: Estimate): boolean =>
  !figure.startsWith(CHECK_METRIC) && Math.abs(mean - limit) < 2 * halfWidth;
