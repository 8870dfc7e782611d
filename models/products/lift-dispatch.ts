/**
 * Lift (elevator) dispatch for a building, built on a work queue.
 *
 * ```text
 * buttons → calls ⇠ lifts
 * ```
 *
 * Pressing a button enqueues a call, and the lifts consume the calls. A call stays in the queue until a lift has
 * arrived, so another lift takes over if one fails on the way. If a call is acknowledged as soon as a lift takes it, it
 * is lost when that lift fails.
 */
import { checkOptions, oneOf, parsePeriod, s, wholeNumber } from '../../sim/index.ts';
import type { Duration, Micros, NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { workQueue } from '../queue/work-queue.ts';
import { lift, type LiftOptions } from './lift.ts';

export interface LiftDispatchOptions extends Omit<LiftOptions, 'calls' | 'floors'> {
  /**
   * The number of floors, at least 2.
   * @defaultValue `10`
   */
  readonly floors?: number;
  /**
   * The number of lifts, at least 1.
   * @defaultValue `3`
   */
  readonly lifts?: number;
  /**
   * When a call is acknowledged: after a lift has `arrived` (at least once), or when it is `taken` (at most once).
   * @defaultValue `'arrived'`
   */
  readonly answered?: 'arrived' | 'taken';
}

const OPTIONS: OptionFields<LiftDispatchOptions> = {
  floors: true,
  lifts: true,
  answered: true,
  order: true,
  perFloor: true,
  stop: true,
};

export interface LiftDispatch {
  /** The queue that buttons send calls to. The key of a call is its floor, starting at `0`. */
  readonly calls: NodeRef<ComponentProtocol>;
  readonly lifts: readonly NodeRef[];
}

/**
 * Creates a lift dispatch system in which lifts consume calls from a work queue, so that no call is lost. See the
 * `lift-dispatch*` scenarios.
 * @throws ConfigError if an option is invalid.
 */
export function liftDispatch(
  world: Pick<WorldBuilder, 'refs' | 'node'>,
  options: LiftDispatchOptions = {},
): LiftDispatch {
  checkOptions(options, OPTIONS, 'liftDispatch');
  const { floors = 10, lifts: count = 3, answered = 'arrived', ...own } = options;
  oneOf(answered, ['arrived', 'taken'], 'liftDispatch.answered');
  wholeNumber(count, 'liftDispatch.lifts');
  const delivery = answered === 'arrived' ? 'at-least-once' : 'at-most-once';
  // A lift extends its call's visibility timeout at each floor, so the timeout must outlast one floor's travel or one
  // stop.
  const longest = Math.max(...(['perFloor', 'stop'] as const).map((field) => timeOf(own[field], field)));
  const visibilityTimeout = Math.max(s(10), 2 * longest);
  const calls = world.node('calls', { actor: workQueue({ delivery, visibilityTimeout, maxAttempts: Infinity }) });
  const lifts = world.refs<Record<never, never>>('lift', count);
  for (const node of lifts) world.node(node, { actor: lift({ calls, floors, ...own }) });
  return { calls, lifts };
}

const timeOf = (time: Duration | undefined, field: string): Micros =>
  time === undefined ? 0 : parsePeriod(time, `liftDispatch.${field}`);
