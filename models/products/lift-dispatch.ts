/**
 * The lifts of a building.
 *
 *     buttons → calls ⇠ lifts
 *
 * Who presses a button leaves a call, and lifts take calls. A call stays in the queue until a lift has been there: when one stops on its way, another one goes. Handed over
 * for good, a call is forgotten with its lift.
 */
import { checkOptions, oneOf, parsePeriod, s, wholeNumber } from '../../sim/index.ts';
import type { Duration, Micros, NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { workQueue } from '../queue/work-queue.ts';
import { lift, type LiftOptions } from './lift.ts';

export interface LiftDispatchOptions extends Omit<LiftOptions, 'calls' | 'floors'> {
  /** At least 2. Default 10. */
  readonly floors?: number;
  /** At least 1. Default 3. */
  readonly lifts?: number;
  /** When a call counts as answered: when a lift has been there, or when one has taken it. Default `arrived`. */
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
  /** What buttons ask: the key of a call is its floor, from `0` on. */
  readonly calls: NodeRef<ComponentProtocol>;
  readonly lifts: readonly NodeRef[];
}

/** Places its nodes. Throws ConfigError. */
export function liftDispatch(
  world: Pick<WorldBuilder, 'refs' | 'node'>,
  options: LiftDispatchOptions = {},
): LiftDispatch {
  checkOptions(options, OPTIONS, 'liftDispatch');
  const { floors = 10, lifts: count = 3, answered = 'arrived', ...own } = options;
  oneOf(answered, ['arrived', 'taken'], 'liftDispatch.answered');
  wholeNumber(count, 'liftDispatch.lifts');
  const delivery = answered === 'arrived' ? 'at-least-once' : 'at-most-once';
  // A lift says at each floor that it is still on its way. Between two floors, or with open doors, it has not lost its call.
  const longest = Math.max(...(['perFloor', 'stop'] as const).map((field) => timeOf(own[field], field)));
  const visibilityTimeout = Math.max(s(10), 2 * longest);
  const calls = world.node('calls', { actor: workQueue({ delivery, visibilityTimeout, maxAttempts: Infinity }) });
  const lifts = world.refs<Record<never, never>>('lift', count);
  for (const node of lifts) world.node(node, { actor: lift({ calls, floors, ...own }) });
  return { calls, lifts };
}

const timeOf = (time: Duration | undefined, field: string): Micros =>
  time === undefined ? 0 : parsePeriod(time, `liftDispatch.${field}`);
