/** The election timeout and heartbeat interval of leader-based consensus. They affect liveness only, not safety. */
import {
  ConfigError,
  ms,
  parseDuration,
  type Context,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';

export interface ElectionTimingOptions {
  /**
   * The minimum time without contact from a leader before a server starts an election. A random delay of up to
   * `electionSpread` is added.
   * @defaultValue `'300ms'`
   */
  readonly electionTimeout?: Duration;
  /**
   * The random part of the election timeout, which is uniform in [electionTimeout, electionTimeout + electionSpread).
   * @defaultValue The value of `electionTimeout`.
   */
  readonly electionSpread?: Duration;
  /**
   * The interval between heartbeats, which also resend unacknowledged messages. It should be well below
   * `electionTimeout`.
   * @defaultValue `'50ms'`
   */
  readonly heartbeat?: Duration;
}

export const ELECTION_TIMING_OPTIONS: OptionFields<ElectionTimingOptions> = {
  electionTimeout: true,
  electionSpread: true,
  heartbeat: true,
};

export interface ElectionTiming {
  readonly electionTimeout: Micros;
  readonly electionSpread: Micros;
  readonly heartbeat: Micros;
}

/**
 * Validates the timing options and applies the defaults. `where` is the prefix of field names in errors.
 * @throws ConfigError if an option is invalid.
 */
export function electionTiming(options: ElectionTimingOptions, where: string): ElectionTiming {
  const electionTimeout = parseDuration(options.electionTimeout ?? ms(300), `${where}.electionTimeout`);
  const heartbeat = parseDuration(options.heartbeat ?? ms(50), `${where}.heartbeat`);
  if (!(heartbeat > 0 && heartbeat < electionTimeout))
    throw new ConfigError(`${where}.heartbeat`, heartbeat, `above 0 and below electionTimeout (${electionTimeout})`);
  const electionSpread = parseDuration(options.electionSpread ?? electionTimeout, `${where}.electionSpread`);
  return { electionTimeout, electionSpread, heartbeat };
}

/**
 * Resets the `election` timer to a random timeout, so that split votes are rare (Raft paper §5.2; end of "Paxos made
 * simple" §2.4).
 */
export function awaitLeader<S>({ electionTimeout, electionSpread }: ElectionTiming, ctx: Context<S>): void {
  const more = electionSpread === 0 ? 0 : ctx.random.int(electionSpread);
  ctx.setTimer('election', electionTimeout + more);
}
