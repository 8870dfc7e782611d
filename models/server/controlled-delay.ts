/**
 * Facebook's variant of CoDel for servers (B. Maurer, "Fail at Scale", ACM Queue 2015). A request may wait for
 * `interval` if the queue was empty within the last `interval`, and otherwise only for `target`. Bursts can queue, a
 * standing queue is cut short, and no constant depends on the load. It has no control law.
 *
 * It only sets queue timeouts, and `order` decides which request is served next. Facebook combined it with
 * `adaptiveLifo()`.
 */
import { ConfigError, checkOptions, ms, parseDuration, parsePeriod, type OptionFields } from '../../sim/index.ts';
import type { Duration, Micros } from '../../sim/index.ts';
import type { QueueDiscipline } from './discipline.ts';
import { firstComeFirstServed } from './first-come-first-served.ts';

export interface ControlledDelayOptions<S> {
  /**
   * The queue timeout while there is a standing queue. Must be positive.
   * @defaultValue `'5ms'`
   */
  readonly target?: Duration;
  /**
   * The normal queue timeout, and the time without emptying after which a queue counts as standing. Must be longer than
   * `target`.
   * @defaultValue `'100ms'`
   */
  readonly interval?: Duration;
  /**
   * The discipline that orders the queue.
   * @defaultValue FIFO.
   */
  readonly order?: QueueDiscipline<S>;
}

const CONTROLLED_DELAY_OPTIONS: OptionFields<ControlledDelayOptions<never>> = {
  target: true,
  interval: true,
  order: true,
};

export interface ControlledDelayState<S> {
  order: S;
  lastEmpty: Micros;
}

/**
 * Creates a queue discipline that shortens the queue timeout while there is a standing queue (Facebook's controlled
 * delay).
 * @throws ConfigError if an option is invalid.
 */
export function controlledDelay<S>(options: ControlledDelayOptions<S> = {}): QueueDiscipline<ControlledDelayState<S>> {
  checkOptions(options, CONTROLLED_DELAY_OPTIONS, 'controlledDelay');
  const target = parsePeriod(options.target ?? ms(5), 'controlledDelay.target');
  const interval = parseDuration(options.interval ?? ms(100), 'controlledDelay.interval');
  if (interval <= target)
    throw new ConfigError('controlledDelay.interval', options.interval, 'a duration above controlledDelay.target');
  const order = options.order ?? (firstComeFirstServed() as unknown as QueueDiscipline<S>);
  const { preempts } = order;
  return {
    name: `controlled-delay, ${order.name}`,
    init: () => ({ order: order.init(), lastEmpty: 0 }),
    patience(state, now) {
      if (order.length(state.order) === 0) state.lastEmpty = now;
      return state.lastEmpty < now - interval ? target : interval;
    },
    enter: (state, item, now) => order.enter(state.order, item, now),
    next(state, now) {
      const next = order.next(state.order, now);
      if (order.length(state.order) === 0) state.lastEmpty = now;
      return next;
    },
    leave: (state, ticket) => order.leave(state.order, ticket),
    length: (state) => order.length(state.order),
    ...(preempts === undefined ? {} : { preempts }),
  };
}
