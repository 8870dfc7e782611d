/**
 * Load shedding by priority: as the load grows, only more important calls are admitted.
 *
 * Priority p may use `shares[p]` of the limit, so the most important calls still get through when all others are
 * rejected. This is criticality in Google's "Site Reliability Engineering" (ch. 21), and Netflix's prioritised load
 * shedding. A rejection costs no work.
 */
import { ConfigError, checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { nodeContext, refused, type Policy } from './policy.ts';

export interface LoadShedderOptions {
  /** The maximum number of concurrent calls, at least 1. */
  readonly limit: number;
  /**
   * The fraction of the limit that each priority (0, 1, …) may use, from 0 to 1 and not increasing. The last value
   * applies to all lower priorities.
   * @defaultValue `[1, 0.9, 0.75, 0.5]`
   */
  readonly shares?: readonly number[];
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'shedder'`
   */
  readonly name?: string;
}

const LOAD_SHEDDER_OPTIONS: OptionFields<LoadShedderOptions> = {
  limit: 'an integer of at least 1',
  shares: true,
  name: true,
};

/**
 * Creates a load shedding policy that rejects low-priority calls first as concurrency approaches a limit. Counters:
 * `<name> refused`, and `<name> refused <p>` for each priority. Error code: `shed`.
 * @throws ConfigError if an option is invalid.
 */
export function loadShedder(options: LoadShedderOptions): Policy<{ inFlight: number }> {
  checkOptions(options, LOAD_SHEDDER_OPTIONS, 'shedder');
  const { limit, shares = [1, 0.9, 0.75, 0.5], name = 'shedder' } = options;
  wholeNumber(limit, `${name}.limit`, { max: Infinity });
  if (shares.length === 0 || shares.some((share, p) => !(share >= 0 && share <= (shares[p - 1] ?? 1))))
    throw new ConfigError(`${name}.shares`, shares, 'a non-empty list of fractions from 0 to 1 that do not increase');
  const levels = shares.map((share) => Math.floor(share * limit + 1e-9));
  return {
    name,
    init: () => ({ inFlight: 0 }),
    *around(call, scope, { ctx, read, update, named }) {
      const level = levels[Math.min(scope.priority, levels.length - 1)] as number;
      const meter = nodeContext(ctx).resource(named(''), limit);
      if (read().inFlight >= level) {
        meter.countRejection();
        ctx.count(named('refused'));
        ctx.count(named(`refused ${scope.priority}`));
        throw refused(
          'shed',
          `${ctx.self.id} has ${read().inFlight} calls in progress, and the limit for priority ${scope.priority} is ${level}`,
        );
      }
      ctx.gauge(
        named(''),
        update((state) => ++state.inFlight),
      );
      meter.addBusy(1);
      try {
        return yield* call(scope);
      } finally {
        meter.addBusy(-1);
        ctx.gauge(
          named(''),
          update((state) => --state.inFlight),
        );
      }
    },
  };
}
