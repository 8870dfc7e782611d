/**
 * An operator who follows a runbook: at given times it sends orders to other nodes, such as a new rate limit or a cache
 * flush.
 *
 * Each order is retried until it is acknowledged, so it can arrive more than once. The orders for one node are sent one
 * at a time, in the order of their times. A restarted operator continues with the orders that are still open.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  copyOf,
  defineModel,
  parseDuration,
  parsePeriod,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { readDurable, writeDurableWithRetry } from './durable-value.ts';

/** One call that carries out an action. */
export interface OperatorOrder {
  readonly target: NodeRef;
  readonly message: string;
  /**
   * The payload of the call.
   * @defaultValue `{}`
   */
  readonly payload?: unknown;
  /**
   * The timeout for each attempt. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
}

export interface OperatorAction {
  /** The time of the action, on the operator's clock. */
  readonly at: Duration;
  /** A short description for reports, such as `scale api to 8`. */
  readonly label: string;
  readonly orders: readonly OperatorOrder[];
}

export interface ScheduledOperatorOptions {
  /** The actions, in any order. */
  readonly actions: readonly OperatorAction[];
  /**
   * The pause after an attempt that failed. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly retryEvery?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'runbook'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<ScheduledOperatorOptions> = { actions: 'a list of actions', retryEvery: true, role: true };
const ACTION: OptionFields<OperatorAction> = {
  at: 'a duration such as "30s"',
  label: 'a string',
  orders: 'a list of orders',
};
const ORDER: OptionFields<OperatorOrder> = { target: 'a node', message: 'a string', payload: true, timeout: true };

export interface ScheduledOperatorState {
  /** The number of acknowledged orders for each target, in the order of the targets' first orders. */
  readonly done: number[];
}

interface TimedOrder extends OperatorOrder {
  readonly at: Micros;
  readonly timeout: Micros;
}

type OperatorContext = Context<ScheduledOperatorState>;

const PROGRESS = 'progress';

/**
 * Creates an operator that carries out actions at given times. The n-th action sets the mark `action n` to its label.
 * Counters: `orders` that were acknowledged, and `retries`.
 * @throws ConfigError if an option is invalid.
 */
export function scheduledOperator(
  options: ScheduledOperatorOptions,
): Actor<ScheduledOperatorState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'scheduledOperator');
  const pause = parsePeriod(options.retryEvery ?? '200ms', 'scheduledOperator.retryEvery');
  const actions = options.actions
    .map((action, i) => timedAction(action, `scheduledOperator.actions[${i}]`))
    .toSorted((a, b) => a.at - b.at);
  const byTarget = Map.groupBy(
    actions.flatMap(({ orders }) => orders),
    (order) => order.target.id,
  );
  const lanes = [...byTarget.values()];

  function* announce(since: Micros, ctx: OperatorContext): Flow {
    for (const [i, { at, label }] of actions.entries()) {
      if (at < since) continue;
      yield* ctx.sleep(Math.max(0, at - ctx.clock.monotonic));
      ctx.mark(`action ${i + 1}`, label);
      ctx.note(label);
    }
  }

  function* follow(lane: number, ctx: OperatorContext): Flow {
    for (const order of (lanes[lane] as TimedOrder[]).slice(ctx.state.done[lane])) {
      yield* ctx.sleep(Math.max(0, order.at - ctx.clock.monotonic));
      while (!(yield* attempt(order, ctx))) yield* ctx.sleep(pause);
      ctx.update(({ done }) => void (done[lane] = (done[lane] ?? 0) + 1));
      ctx.spawn(writeDurableWithRetry(ctx, PROGRESS, copyOf(ctx.state.done)));
    }
  }

  return defineModel<ScheduledOperatorState, Record<never, never>>({
    role: options.role ?? 'runbook',
    init: () => ({ done: lanes.map(() => 0) }),
    recover: (_disk, ctx) => ({ done: copyOf(readDurable<number[]>(ctx, PROGRESS)) ?? lanes.map(() => 0) }),
    start(_state, ctx) {
      ctx.spawn(announce(ctx.clock.monotonic, ctx));
      for (const lane of lanes.keys()) ctx.spawn(follow(lane, ctx));
    },
  });
}

function timedAction(action: OperatorAction, field: string): { at: Micros; label: string; orders: TimedOrder[] } {
  const { label } = checkOptions(action, ACTION, field);
  const at = parseDuration(action.at, `${field}.at`);
  const orders = action.orders.map((order, i) => {
    const where = `${field}.orders[${i}]`;
    const { target, timeout = '1s' } = checkOptions(order, ORDER, where);
    if (typeof target.id !== 'string') throw new ConfigError(`${where}.target`, target, 'a node');
    return { ...order, at, timeout: parsePeriod(timeout, `${where}.timeout`) };
  });
  return { at, label, orders };
}

/** Returns whether the order was acknowledged. */
function* attempt({ target, message, payload = {}, timeout }: TimedOrder, ctx: OperatorContext): Flow<boolean> {
  try {
    yield* ctx.forward(target, message, copyOf(payload), { timeout });
    ctx.count('orders');
    return true;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    ctx.count('retries');
    return false;
  }
}
