/** The options of SWIM, with validation and defaults. */
import {
  ConfigError,
  maths,
  numberWithin,
  oneOf,
  parseDuration,
  wholeNumber,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import type { SwimRef } from './swim-protocol.ts';

export interface SwimOptions {
  /** The seed members, which every node knows from the start. Any other member joins through one of them. */
  readonly nodes: readonly SwimRef[];
  /**
   * The protocol period T′. Each member sends one probe per period.
   * @defaultValue `'1s'`
   */
  readonly period?: Duration;
  /**
   * The time to wait for an ack before starting indirect probes. It must be below `period` and should exceed the
   * round-trip time.
   * @defaultValue A quarter of `period`.
   */
  readonly pingTimeout?: Duration;
  /**
   * The number of members K that are asked to probe indirectly. With 0, only a direct ack counts.
   * @defaultValue `3`
   */
  readonly indirect?: number;
  /**
   * The number of the observer's periods in which a suspect can refute the suspicion. With 0, a failed probe declares
   * the member dead immediately.
   * @defaultValue 3⌈ln(n + 1)⌉ for n members, which is how long the update is disseminated.
   */
  readonly suspicion?: number;
  /**
   * The retransmit multiplier λ, above 0: each member sends an update λ⌈ln(n + 1)⌉ times. The default is from the
   * paper's experiments.
   * @defaultValue `3`
   */
  readonly retransmit?: number;
  /**
   * The maximum number of updates piggybacked on one message, at least 1.
   * @defaultValue `8`
   */
  readonly piggyback?: number;
  /**
   * How probe targets are chosen. `random` is the paper's basic version, which has no bound on detection time.
   * @defaultValue `'round-robin'`
   */
  readonly probing?: 'round-robin' | 'random';
  /**
   * Whether to accept another member's report of a death, as in the paper. If false, the report only causes suspicion,
   * and each member confirms the death itself.
   * @defaultValue `true`
   */
  readonly trustDeaths?: boolean;
  /**
   * The number of periods between full state exchanges with a random member, including dead ones, or 0 to disable them.
   * This extension to the paper reunites the sides of a healed partition and brings back restarted members.
   * @defaultValue `10`
   */
  readonly syncEvery?: number;
  /**
   * The upper limit of the local health multiplier, which lengthens the periods of a member that seems unhealthy
   * (Lifeguard, Dadgar et al. 2018). 0 disables it.
   * @defaultValue `0`
   */
  readonly maxHealth?: number;
  /**
   * Whether members start their periods at random offsets instead of simultaneously.
   * @defaultValue `true`
   */
  readonly stagger?: boolean;
}

export const SWIM_OPTIONS: OptionFields<SwimOptions> = {
  nodes: 'a list of nodes',
  period: true,
  pingTimeout: true,
  indirect: true,
  suspicion: true,
  retransmit: true,
  piggyback: true,
  probing: true,
  trustDeaths: true,
  syncEvery: true,
  maxHealth: true,
  stagger: true,
};

export interface SwimSettings extends Required<Omit<SwimOptions, 'period' | 'pingTimeout' | 'suspicion'>> {
  readonly period: Micros;
  readonly pingTimeout: Micros;
  readonly suspicion: number | undefined;
}

function whole(value: number, least: number, field: string): number {
  return wholeNumber(value, `swim.${field}`, { min: least });
}

/**
 * Validates the options and applies defaults.
 * @throws ConfigError if an option is invalid.
 */
export function readSwimOptions(options: SwimOptions): SwimSettings {
  const { nodes, suspicion, retransmit = 3, probing = 'round-robin' } = options;
  if (nodes.length === 0) throw new ConfigError('swim.nodes', nodes, 'at least one node');
  const period = parseDuration(options.period ?? '1s', 'swim.period');
  if (period < 4) throw new ConfigError('swim.period', options.period, 'a duration of at least 4 µs');
  const pingTimeout = parseDuration(options.pingTimeout ?? Math.floor(period / 4), 'swim.pingTimeout');
  if (pingTimeout < 1 || pingTimeout >= period)
    throw new ConfigError('swim.pingTimeout', options.pingTimeout, `above 0 and below the period, ${period} µs`);
  numberWithin(retransmit, 'swim.retransmit', { above: 0 });
  oneOf(probing, ['round-robin', 'random'], 'swim.probing');
  return {
    nodes,
    period,
    pingTimeout,
    retransmit,
    probing,
    indirect: whole(options.indirect ?? 3, 0, 'indirect'),
    suspicion: suspicion === undefined ? undefined : whole(suspicion, 0, 'suspicion'),
    piggyback: whole(options.piggyback ?? 8, 1, 'piggyback'),
    trustDeaths: options.trustDeaths ?? true,
    syncEvery: whole(options.syncEvery ?? 10, 0, 'syncEvery'),
    maxHealth: whole(options.maxHealth ?? 0, 0, 'maxHealth'),
    stagger: options.stagger ?? true,
  };
}

/** Returns ⌈ln(n + 1)⌉, which is proportional to the number of rounds that an update needs to reach n members. */
export const spreadTime = (members: number): number => Math.max(1, Math.ceil(maths.ln(members + 1)));
