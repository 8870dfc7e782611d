/**
 * Directors: schedulers that control the order of events.
 *
 * In a normal run, sampled latencies determine the order in which messages arrive. In a directed run, the director
 * picks each next event from a list of alternatives. `OrderRules` defines which orders are possible:
 *
 * - *Messages.* Any message in flight may arrive next, except that a stream keeps its order. It arrives at the current
 *   time, but no earlier than `latency.atLeast` and no later than `latency.atMost` after it was sent. A message is
 *   treated as a timer if it goes to its own sender, is held by a paused or slow node, or uses a link without latency.
 * - *Timers* (including timeouts, sleeps, CPU work, flushes and faults) advance the clock to max(now, due time). With
 *   `timers: 'clock'`, each fires exactly when due, so only the earliest may come next (any node's in a tie), and
 *   earlier messages arrive no later than that. Each such order is a normal run with suitable latencies. With `'node'`,
 *   only the timers of one node keep their order: a node may be arbitrarily slow, and its timers late but never early.
 *   With `'any'`, even one node's timers may fire in any order, including physically impossible ones. Simplification: a
 *   message arrives as early as its position in the order allows. The timers that it sets are due correspondingly
 *   early, so `'clock'` misses some races between timers of different nodes.
 * - *Drops and duplicates.* A limited number of datagrams per run may be lost on arrival, or leave a copy in flight.
 * - *Random choices.* A draw of `ctx.random` from at most `randomValues` values may have any of them. So may the choice of
 *   the unsynced writes that survive a crash. The seed determines all other draws.
 * - *Exemptions.* A scenario can exempt links, nodes and periods with `Topology.mayDelay`, such as the setup of a test.
 *
 * After `choices` decisions, the run continues undirected with its sampled latencies.
 */
import { wholeNumber } from '../../base/numbers.ts';
import { oneOf } from '../../base/one-of.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { ConfigError, SimulationError } from '../../base/errors.ts';
import type { Micros } from '../../base/time.ts';

/** The constraints on the event orders that a director can choose. */
export interface OrderRules {
  /**
   * The ordering constraint on timers: all in time order (`clock`), in order on each node (`node`), or none (`any`).
   * @defaultValue `'clock'`
   */
  readonly timers: 'clock' | 'node' | 'any';
  /**
   * The bounds on a message's time in flight, in µs.
   * @defaultValue At least 0, with no upper bound.
   */
  readonly latency: { readonly atLeast: Micros; readonly atMost?: Micros };
  /**
   * The maximum number of datagrams that the director may drop, in addition to losses from links and faults.
   * @defaultValue `0`
   */
  readonly drops: number;
  /**
   * The maximum number of datagrams that the director may duplicate, in addition to those from links and faults.
   * @defaultValue `0`
   */
  readonly duplicates: number;
  /**
   * The maximum number of decisions in a run, at least 0. A step with a single alternative is not a decision.
   * @defaultValue `1_000`
   */
  readonly choices: number;
  /**
   * The largest number of values for which a draw of `ctx.random` is a decision, as in `int(8)`, `chance` or `pick`. The
   * seed determines larger draws. It is at most 10,000.
   * @defaultValue 16 for `exhaustive`, otherwise 0.
   */
  readonly randomValues?: number;
}

/** Ordering rules in which every field is optional. */
export type OrderOptions = Partial<Omit<OrderRules, 'latency'>> & { readonly latency?: Partial<OrderRules['latency']> };

const ORDER_OPTIONS: OptionFields<OrderOptions> = {
  timers: true,
  drops: true,
  duplicates: true,
  choices: true,
  randomValues: true,
  latency: true,
};

/** Each value of a draw is an alternative, so this bounds the memory of one decision. */
const MAX_RANDOM_VALUES = 10_000;

/** One possible next step of a directed run. */
export interface Alternative {
  /**
   * The action: deliver or fire the event, drop the message, or deliver it and leave a copy in flight. With `draw`, all
   * alternatives are values of one random draw, and the first is the seed's.
   */
  readonly act: 'happen' | 'drop' | 'duplicate' | 'draw';
  /**
   * The event's name, such as `a→b#3` or `n2@7`. It is the same in every run in which the nodes involved have the same
   * history.
   */
  readonly event: string;
  /** Returns a description, such as `write reply a→b` or `timer election of n2`. */
  text(): string;
  /**
   * The number of the event's causal chain. An event shares a chain with the first message that it sent, and so do
   * timers with a fixed order.
   */
  readonly chain: number;
}

/** The state of a run at a decision point. */
export interface Position {
  /** The number of decisions so far. */
  readonly choices: number;
  /** The number of causal chains so far. */
  readonly chains: number;
  /**
   * Returns a fingerprint of everything that determines the rest of the run: the events that each node has handled with
   * their order and times, the lost messages, and the overlap of client operations.
   */
  state(): string;
}

/** A scheduler that chooses the next event of a run. */
export interface Director {
  readonly rules: OrderRules;
  /**
   * Returns the index of one of two or more alternatives. The first is the event that the sampled latencies would put
   * next. A message that has been passed over moves behind all other messages, to just before the clock advances.
   */
  choose(alternatives: readonly Alternative[], position: Position): number;
  /** Called with the name of a random stream, such as `node/n1`, if the seed and not a decision determines a draw. */
  fixedBySeed?(stream: string): void;
}

/** The decisions of a directed run, as plain data that can be replayed. */
export interface ChosenOrder extends OrderRules {
  /** The index chosen at each decision. Trailing zeros are omitted. */
  readonly taken: readonly number[];
}

/**
 * Validates ordering rules and fills in the defaults.
 * @throws ConfigError if an option is invalid.
 */
export function orderRules(options: OrderOptions = {}): OrderRules {
  checkOptions(options, ORDER_OPTIONS, 'orderRules');
  const { timers = 'clock', latency = {}, drops = 0, duplicates = 0, choices = 1_000, randomValues } = options;
  const { atLeast = 0, atMost } = latency;
  oneOf(timers, ['clock', 'node', 'any'], 'order.timers');
  wholeNumber(atLeast, 'order.latency.atLeast', { min: 0 });
  if (atMost !== undefined && wholeNumber(atMost, 'order.latency.atMost', { min: 0 }) < atLeast)
    throw new ConfigError('order.latency.atMost', atMost, `at least latency.atLeast (${atLeast})`);
  wholeNumber(drops, 'order.drops', { min: 0 });
  wholeNumber(duplicates, 'order.duplicates', { min: 0 });
  return {
    timers,
    latency: { atLeast, ...(atMost === undefined ? {} : { atMost }) },
    drops,
    duplicates,
    choices: wholeNumber(choices, 'order.choices', { min: 0 }),
    ...(randomValues === undefined
      ? {}
      : { randomValues: wholeNumber(randomValues, 'order.randomValues', { min: 0, max: MAX_RANDOM_VALUES }) }),
  };
}

/**
 * Creates a director that replays a recorded order. If a recorded choice is not available because the design has
 * changed, the run throws SimulationError `order`. With `lenient`, it takes the first alternative instead.
 */
export function replayOrder(order: ChosenOrder, options: { readonly lenient?: boolean } = {}): Director {
  checkOptions(options, { lenient: true }, 'replayOrder');
  const { taken, ...rules } = order;
  const { lenient = false } = options;
  return {
    rules,
    choose(alternatives, position) {
      const index = taken[position.choices] ?? 0;
      if (index < alternatives.length) return index;
      if (lenient) return 0;
      const message = `decision ${position.choices} of the order takes alternative ${index}, and there are only ${alternatives.length}`;
      throw new SimulationError('order', `${message}: the order was recorded for a different design`);
    },
  };
}
