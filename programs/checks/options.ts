/** The option `defaultChecks` of `machines()`. */
import {
  checkOptions,
  ConfigError,
  parseDuration,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';

/** The default checks apply beside those that a scenario lists. `false` turns one off. */
export interface DefaultChecksOptions {
  /**
   * No program dies of an uncaught error, even if a supervisor restarts it. None exits
   * with a code other than 0 between its start-up and the first fault.
   * @defaultValue `true`
   */
  readonly crashes?: boolean;
  /**
   * No call waits forever on a half-open connection.
   * @defaultValue `true`
   */
  readonly hangs?: boolean;
  /**
   * No transaction or lock is left behind, and connections do not keep growing.
   * @defaultValue `true`
   */
  readonly leaks?: boolean;
  /**
   * Programs and clients that worked before the faults work again.
   * @defaultValue `true`
   */
  readonly progress?: boolean;
  /**
   * Each route that worked for sessions before the faults works again.
   * @defaultValue `true`
   */
  readonly routes?: boolean;
  /**
   * Each resource that a session created can still be read, unless it was deleted.
   * @defaultValue `true`
   */
  readonly resources?: boolean;
  /**
   * A fault neither loses nor repeats an effect of a request or of its job. The experiments of a search check it.
   * @defaultValue `true`
   */
  readonly partialWrites?: boolean;
  /**
   * Concurrent requests behave as if one came first. The experiments of a search check it.
   * @defaultValue `true`
   */
  readonly races?: boolean;
  /**
   * A cache agrees with its source once all is quiet. The experiments of a search check it.
   * @defaultValue `true`
   */
  readonly caches?: boolean;
  /**
   * The tables, columns and patterns of keys that experiments do not compare, such as `['audit', 'products.views']`.
   * @defaultValue `[]`
   */
  readonly ignore?: readonly string[];
  /**
   * No request of an `httpLoad` gets a 5xx response before the first fault.
   * @defaultValue `true`
   */
  readonly serverErrors?: boolean;
  /**
   * How long a hang, a leak or an outage must last after the faults to count.
   * @defaultValue `'10s'`
   */
  readonly within?: Duration;
}

const OPTIONS: OptionFields<DefaultChecksOptions> = {
  crashes: true,
  hangs: true,
  leaks: true,
  progress: true,
  routes: true,
  resources: true,
  partialWrites: true,
  races: true,
  caches: true,
  ignore: true,
  serverErrors: true,
  within: true,
};
const WHERE = 'machines.options.defaultChecks';

export type CheckSettings = Omit<DefaultChecksOptions, 'within'> & { readonly within: Micros };

export function checkSettingsFrom(given: boolean | DefaultChecksOptions = {}): CheckSettings {
  if (typeof given === 'boolean')
    return checkSettingsFrom({
      crashes: given,
      hangs: given,
      leaks: given,
      progress: given,
      routes: given,
      resources: given,
      partialWrites: given,
      races: given,
      caches: given,
      ...(!given && { serverErrors: false }),
    });
  if (typeof given !== 'object' || given === null)
    throw new ConfigError(WHERE, given, 'true, false, or an object such as { leaks: false }');
  const { within = '10s', ignore = [], ...switches } = checkOptions(given, OPTIONS, WHERE);
  if (!Array.isArray(ignore) || ignore.some((name) => typeof name !== 'string' || name === ''))
    throw new ConfigError(
      `${WHERE}.ignore`,
      ignore,
      "a list of tables or columns, such as ['audit', 'products.views']",
    );
  for (const [name, value] of Object.entries(switches))
    if (value !== undefined && typeof value !== 'boolean')
      throw new ConfigError(`${WHERE}.${name}`, value, 'true or false');
  const limit = parseDuration(within, `${WHERE}.within`);
  if (limit === 0) throw new ConfigError(`${WHERE}.within`, within, "a positive duration, such as '10s'");
  return { ...switches, ignore, within: limit };
}
