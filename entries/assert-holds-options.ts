/** The options of `assertHolds`. They are checked before a search starts, so that an error names the option and not a flag. */
import { fileURLToPath } from 'node:url';
import { checkOptionLimit } from '../harness/host/option-limits.ts';
import { parseWallTime, requireInteger, seedFrom } from '../harness/host/parse-values.ts';
import { profilesNamed, schedulesFrom } from '../harness/search/plan-search.ts';
import { checkOptions, ConfigError, oneOf, type OptionFields, type SearchStrategy } from '../sim/internal.ts';
import { SEARCH_STRATEGIES } from '../sim/search/strategies/strategy.ts';

/** The options of `assertHolds`. Except for `scenario` and `params`, each is the flag of `orrery search` with that name. */
export interface AssertHoldsOptions {
  /**
   * The name of the scenario, if the file exports several.
   * @defaultValue The file's only scenario.
   */
  readonly scenario?: string;
  /**
   * The scenario's parameter values.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, string | number | boolean>>;
  /**
   * Saved repros, or folders of them. They and their neighbours run before the usual search: 200 schedules for each, or 30 with
   * programs. `schedules` and `time` limit only the usual search.
   * @defaultValue None.
   */
  readonly from?: string | URL | readonly (string | URL)[];
  /**
   * The seed from which all schedules derive.
   * @defaultValue A random one, which a failure shows.
   */
  readonly seed?: string;
  /**
   * The number of fault schedules.
   * @defaultValue `1000`, or no limit with `time`.
   */
  readonly schedules?: number;
  /**
   * The wall-clock time after which no more schedules start, such as `'30s'`. A failure is still shrunk.
   * @defaultValue `'5m'` for programs without `schedules`, and otherwise no limit.
   */
  readonly time?: string;
  /**
   * The name of a fault profile, or a list of names.
   * @defaultValue The scenario's profiles.
   */
  readonly profile?: string | readonly string[];
  /**
   * How schedules are generated.
   * @defaultValue `'alternate'`
   */
  readonly strategy?: SearchStrategy;
  /**
   * The largest number of worker threads. The result does not depend on it. A scenario object uses the test's thread.
   * @defaultValue The project's configuration, or the number of cores.
   */
  readonly jobs?: number;
  /**
   * The wall-clock limit of one run, such as `'30s'`. For a scenario object, it is the limit of one event.
   * @defaultValue `'1m'`, or for an object `limits.eventTimeout`.
   */
  readonly timeout?: string;
  /**
   * The folder for repros and reports.
   * @defaultValue `'orrery-report'`, or for a file the project's configuration.
   */
  readonly out?: string;
}

const OPTIONS: OptionFields<AssertHoldsOptions> = {
  scenario: true,
  params: true,
  from: true,
  seed: true,
  schedules: true,
  time: true,
  profile: true,
  strategy: true,
  jobs: true,
  timeout: true,
  out: true,
};

/** The checked options of one search. */
export interface Settings extends Omit<AssertHoldsOptions, 'from' | 'profile' | 'params'> {
  readonly from?: readonly string[];
  readonly profile?: readonly string[];
  readonly params?: Readonly<Record<string, string>>;
}

function pathOf(value: unknown, option: string): string {
  if (typeof value === 'string' && value !== '') return value;
  throw new ConfigError(option, value, 'a path');
}

/** A number may be a string, as from an environment variable. */
const numberOf = (value: unknown): number =>
  typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : (value as number);

function durationOf(value: unknown, option: string): string {
  parseWallTime(option, String(value));
  return String(value);
}

const READERS: { readonly [K in keyof Settings]-?: (value: unknown, option: string) => Settings[K] } = {
  scenario: String,
  params(value, option) {
    const entries = typeof value === 'object' && value !== null && !Array.isArray(value) && Object.entries(value);
    if (entries === false || entries.some(([name]) => name === '' || name.includes('=')))
      throw new ConfigError(option, value, 'an object such as { replicas: 5 }');
    return Object.fromEntries(entries.map(([name, one]) => [name, String(one)]));
  },
  from: (value, option) =>
    [value].flat().map((one) => {
      const { href } = (one ?? {}) as Partial<URL>;
      return href === undefined ? pathOf(one, option) : fileURLToPath(href);
    }),
  seed: (value, option) => seedFrom(String(value), option),
  schedules: (value) => schedulesFrom({ schedules: numberOf(value), isForTest: true }),
  time: durationOf,
  profile(value, option) {
    const names = [value].flat().map(String);
    if (names.length === 0) throw new ConfigError(option, value, 'at least one value');
    return profilesNamed(names, option).map(({ name }) => name);
  },
  strategy: (value, option) => oneOf(value as SearchStrategy, SEARCH_STRATEGIES, option),
  jobs(value, option) {
    checkOptionLimit('jobs', numberOf(value), option);
    return requireInteger(option, numberOf(value));
  },
  timeout: durationOf,
  out: pathOf,
};

/**
 * Returns the searches that the options ask for: one around the repros, if there are any, and the usual one.
 * @throws ConfigError if an option is invalid.
 */
export function searchesOf(options: AssertHoldsOptions): readonly Settings[] {
  const given = Object.entries(checkOptions(options, OPTIONS, 'assertHolds')).filter(
    ([, value]) => value !== undefined,
  );
  const { from = [], ...usual }: Settings = Object.fromEntries(
    given.map(([name, value]) => [name, READERS[name as keyof Settings](value, `assertHolds.${name}`)]),
  );
  const { schedules: _, time: __, profile: ___, strategy: ____, ...shared } = usual;
  return from.length === 0 ? [usual] : [{ ...shared, from }, usual];
}
