/** The names of the output files of runs and searches. */
import {
  canonicalJson,
  orderRules,
  scheduleJson,
  textDigest,
  type FaultSchedule,
  type OrderRules,
  type RunResult,
  type ExhaustiveOptions,
  type PctOptions,
  type RandomOrderOptions,
} from '../../sim/internal.ts';

/** Makes a seed safe to use in a file name. */
export const safeFileName = (seed: string): string => seed.replace(/[^A-Za-z0-9._-]+/g, '_').slice(0, 40);

/** Returns `scenario-seed`. */
export const plainName = (scenario: string, seed: string): string => `${scenario}-${safeFileName(seed)}`;

/**
 * Returns `scenario-seed`. A run with custom parameters or faults also gets a digest of them, so that runs do not
 * overwrite each other. So does a proof of its experiment, because all proofs of a search have one seed.
 */
export function nameOfRun(result: RunResult, varied: boolean): string {
  const name = plainName(result.scenario, result.seed);
  if (result.experiment !== undefined) return `${name}-${digest([result.params, result.schedule, result.experiment])}`;
  return varied ? `${name}-${digest([result.params, result.schedule])}` : name;
}

const digest = (value: unknown): string => textDigest(canonicalJson(value)).slice(0, 6);

/**
 * Returns the base name of a search's files, which is different for different searches. `choices` names the profiles
 * and the strategy unless they are the defaults, and `changed` holds the non-default parameters.
 */
export function nameOfSearch(
  scenario: string,
  seed: string,
  choices: readonly string[],
  changed: Readonly<Record<string, string>>,
): string {
  const params = Object.entries(changed).map(([name, value]) => `${name}_${value}`);
  return [
    scenario,
    safeFileName(seed),
    ...(safeFileName(seed) === seed ? [] : [digest(seed)]),
    ...choices,
    ...(params.length === 0 ? [] : [safeFileName(params.join('-')), digest(changed)]),
  ].join('-');
}

/** The strategy that an order search uses to choose the next event. */
export type StrategyChoice =
  | { readonly kind: 'random'; readonly options: RandomOrderOptions }
  | { readonly kind: 'pct'; readonly options: PctOptions }
  | { readonly kind: 'exhaustive'; readonly options: ExhaustiveOptions };

/** The settings that determine which orders are searched and which checks are evaluated. */
export interface SearchedOrders {
  readonly strategy: StrategyChoice;
  readonly rules: OrderRules;
  /** Faults that replace the scenario's own. */
  readonly faults?: FaultSchedule | undefined;
  readonly liveness: boolean;
}

/** Returns the base name of an order search's files. It includes the strategy, but not the number of runs. */
export function nameOfOrders(
  scenario: string,
  seed: string,
  { strategy: { kind, options }, rules, faults, liveness }: SearchedOrders,
  changed: Readonly<Record<string, string>>,
): string {
  const { runs: _, ...bounds } = options;
  const all = { bounds, rules, faults: faults === undefined ? 'own' : scheduleJson(faults), liveness };
  const usual = {
    bounds: kind === 'exhaustive' ? { prune: true } : {},
    rules: orderRules(),
    faults: 'own',
    liveness: false,
  };
  const nameParts = canonicalJson(all) === canonicalJson(usual) ? [kind] : [kind, digest(all)];
  return `${nameOfSearch(scenario, seed, nameParts, changed)}.orders`;
}
