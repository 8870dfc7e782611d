/** Names of files for a run. */
import {
  canonicalJson,
  orderRules,
  scheduleJson,
  textDigest,
  type FaultSchedule,
  type OrderRules,
  type RunResult,
} from '../../sim/index.ts';
import type { StrategyChoice } from '../args/order-options.ts';

/** A seed as part of a file name. */
export const safe = (seed: string): string => seed.replace(/[^A-Za-z0-9._-]+/g, '_').slice(0, 40);

/** `scenario-seed`; with parameters or faults of its own also what tells them apart, so that no run overwrites another. */
export function nameOfRun(result: RunResult, varied: boolean): string {
  const name = `${result.scenario}-${safe(result.seed)}`;
  return varied ? `${name}-${textDigest(canonicalJson([result.params, result.schedule])).slice(0, 6)}` : name;
}

const digest = (value: unknown): string => textDigest(canonicalJson(value)).slice(0, 6);

/**
 * Name of a search's files without their endings. `profiles`: where they are not those of the scenario; `changed`: parameters that are not as
 * by default. Another search has another name.
 */
export function nameOfSearch(
  scenario: string,
  seed: string,
  profiles: readonly string[],
  changed: Readonly<Record<string, string>>,
): string {
  const params = Object.entries(changed).map(([name, value]) => `${name}_${value}`);
  return [
    scenario,
    safe(seed),
    ...(safe(seed) === seed ? [] : [digest(seed)]),
    ...profiles,
    ...(params.length === 0 ? [] : [safe(params.join('-')), digest(changed)]),
  ].join('-');
}

/** Which orders are searched, and what is judged of them. */
export interface SearchedOrders {
  readonly strategy: StrategyChoice;
  readonly rules: OrderRules;
  /** In place of the scenario's own. */
  readonly faults?: FaultSchedule | undefined;
  readonly liveness: boolean;
}

/** The same for a search of orders, which is named after its strategy. How many runs it may make is no difference. */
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
  const told = canonicalJson(all) === canonicalJson(usual) ? [kind] : [kind, digest(all)];
  return `${nameOfSearch(scenario, seed, told, changed)}.orders`;
}
