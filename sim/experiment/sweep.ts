/** Parameter sweeps: every point of a grid is replicated with the same seeds. */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { ConfigError } from '../base/errors.ts';
import { canonicalJson } from '../base/values/json.ts';
import { warningKey, type Warning } from '../base/diagnostics/warning.ts';
import { findParam, readParams } from '../run/params.ts';
import type { Scenario } from '../run/scenario.ts';
import { scenarioWarnings } from '../run/warnings.ts';
import { KnownMetrics } from './known-metrics.ts';
import { commonWarnings } from './run-notes.ts';
import { REPLICATION_OPTIONS, replicate, type Replicated, type ReplicationOptions } from './replications.ts';

/** The options of `sweep`. */
export interface SweepOptions extends ReplicationOptions {
  /**
   * The values of each parameter to vary. Every combination is run, up to 10,000. The first parameter varies slowest.
   */
  readonly grid: Readonly<Record<string, readonly unknown[]>>;
  /**
   * The values of the parameters that do not vary.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
}

export const SWEEP_OPTIONS: OptionFields<SweepOptions> = {
  ...REPLICATION_OPTIONS,
  grid: 'values by parameter',
  params: true,
};
/** Accepts all options of a sweep, but does not require the seed. */
const POINT_OPTIONS = { ...SWEEP_OPTIONS, seed: true } as const;

/** The results for one combination of parameter values. */
export interface SweepPoint extends Replicated {
  /** The values of the varied parameters at this point. */
  readonly at: Readonly<Record<string, unknown>>;
}

const MAX_POINTS = 10_000;

/**
 * Runs a scenario for every combination of parameter values, and yields the results one by one.
 * @throws ConfigError before the first run if any combination is invalid.
 */
export function* sweep(scenario: Scenario, options: SweepOptions): Generator<SweepPoint, void, void> {
  checkOptions(options, SWEEP_OPTIONS, 'sweep');
  const known = new KnownMetrics();
  const points = sweepPoints(scenario, options);
  const swept = withOptionsOfAll(scenario, options, points);
  for (const at of points) yield { ...replicate(swept, { ...options.params, ...at }, options, { known }), at };
  known.check(options.metrics ?? []);
}

/** An option that takes effect at one point of the grid may be idle at the others, as `backoff` is without `retries`. */
export function withOptionsOfAll(
  scenario: Scenario,
  { params: fixed }: SweepOptions,
  points: readonly SweepPoint['at'][],
): Scenario {
  const configurations = points.map((at) => ({ ...fixed, ...at }));
  const common = new Set(commonWarnings(scenario, configurations).map(warningKey));
  const matters = (one: Warning): boolean => one.code !== 'ineffective-setting' || common.has(warningKey(one));
  return { ...scenario, warnings: (params) => scenarioWarnings(scenario, params).filter(matters) };
}

/**
 * Returns every combination of the grid's values, parsed by the scenario's parameters.
 * @throws ConfigError if the grid is invalid.
 */
export function sweepPoints(scenario: Scenario, options: Pick<SweepOptions, 'grid' | 'params'>): SweepPoint['at'][] {
  checkOptions(options, POINT_OPTIONS, 'sweepPoints');
  const { grid, params = {} } = options;
  const canonical = (name: string, value: unknown, field: string): string =>
    findParam(scenario.params, name, value, field).name;
  const varied = Object.entries(grid).map(
    ([name, values]) => [canonical(name, values, `grid.${name}`), values] as const,
  );
  const names = varied.map(([name]) => name);
  for (const [i, [name, values]] of varied.entries()) {
    if (names.indexOf(name) < i) throw new ConfigError(`grid.${name}`, values, 'one list of values for each parameter');
    if (values.length === 0) throw new ConfigError(`grid.${name}`, values, 'at least one value');
    if (Object.hasOwn(params, name))
      throw new ConfigError(`params.${name}`, params[name], 'a parameter that the grid does not vary');
  }
  const count = varied.reduce((product, [, values]) => product * values.length, 1);
  if (count > MAX_POINTS) throw new ConfigError('grid', count, `at most ${MAX_POINTS} combinations`);
  const places = varied.reduce<Readonly<Record<string, unknown>>[]>(
    (list, [name, values]) => list.flatMap((place) => values.map((value) => ({ ...place, [name]: value }))),
    [{}],
  );
  const all = places.map((place) => {
    const read: Readonly<Record<string, unknown>> = readParams(scenario.params, { ...params, ...place });
    return Object.fromEntries(Object.keys(place).map((name) => [name, read[name]]));
  });
  const texts = new Set<string>();
  for (const place of all) {
    const { size } = texts;
    if (texts.add(canonicalJson(place)).size === size)
      throw new ConfigError('grid', place, 'no duplicate combinations');
  }
  return all;
}
