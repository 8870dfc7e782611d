/**
 * CoDel, or controlled delay (K. Nichols, V. Jacobson; RFC 8289). If the queueing delay stays above `target` for a
 * whole `interval`, it drops a request. It then drops at shrinking intervals of interval / √count until the delay is
 * below the target. It lets bursts through but removes a standing queue, for any load and server speed.
 *
 * It follows the RFC's pseudocode, with requests instead of packets. The exemption for the last MTU applies to the last
 * request.
 */
import { ConfigError, checkOptions, ms, parseDuration, parsePeriod, type OptionFields } from '../../sim/index.ts';
import type { Duration, Micros } from '../../sim/index.ts';
import { EMPTY_QUEUE, copied, removeTicket, type QueueDiscipline, type QueuedRequest } from './discipline.ts';

export interface CodelOptions {
  /**
   * The acceptable queueing delay. Must be positive.
   * @defaultValue `'5ms'`
   */
  readonly target?: Duration;
  /**
   * How long the delay may exceed the target before dropping starts. Must be longer than `target`.
   * @defaultValue `'100ms'`
   */
  readonly interval?: Duration;
}

const CODEL_OPTIONS: OptionFields<CodelOptions> = { target: true, interval: true };

export interface CodelState {
  queue: QueuedRequest[];
  /** The time at which the delay will have exceeded the target for an interval, or 0 if it is below the target. */
  firstAbove: Micros;
  dropNext: Micros;
  count: number;
  lastCount: number;
  dropping: boolean;
}

/**
 * Creates a CoDel queue discipline (active queue management), which drops requests to remove a standing queue.
 * @throws ConfigError if an option is invalid.
 */
export function codel(options: CodelOptions = {}): QueueDiscipline<CodelState> {
  checkOptions(options, CODEL_OPTIONS, 'codel');
  const target = parsePeriod(options.target ?? ms(5), 'codel.target');
  const interval = parseDuration(options.interval ?? ms(100), 'codel.interval');
  if (interval <= target) throw new ConfigError('codel.interval', options.interval, 'a duration above codel.target');
  const law = new ControlLaw(target, interval);
  return {
    name: 'codel',
    init: () => ({ queue: [], firstAbove: 0, dropNext: 0, count: 0, lastCount: 0, dropping: false }),
    enter: ({ queue }, item) => void queue.push(item),
    next: (state, now) => law.dequeue(state, now),
    leave: ({ queue }, ticket) => removeTicket(queue, ticket),
    length: ({ queue }) => queue.length,
  };
}

/** The control law of RFC 8289, section 5. */
class ControlLaw {
  private readonly target: Micros;
  private readonly interval: Micros;

  constructor(target: Micros, interval: Micros) {
    this.target = target;
    this.interval = interval;
  }

  /** The RFC's `dodequeue`: removes the head of the queue and returns whether it may be dropped. */
  private take(state: CodelState, now: Micros): { item: QueuedRequest | undefined; mayDrop: boolean } {
    const first = state.queue.shift();
    if (first === undefined) {
      state.firstAbove = 0;
      return { item: undefined, mayDrop: false };
    }
    const item = copied(first);
    if (now - item.arrived < this.target || state.queue.length <= 1) {
      state.firstAbove = 0;
      return { item, mayDrop: false };
    }
    if (state.firstAbove === 0) {
      state.firstAbove = now + this.interval;
      return { item, mayDrop: false };
    }
    return { item, mayDrop: now >= state.firstAbove };
  }

  private later(at: Micros, count: number): Micros {
    return at + Math.round(this.interval / Math.sqrt(count));
  }

  dequeue(state: CodelState, now: Micros): { serve: QueuedRequest | undefined; drop: readonly QueuedRequest[] } {
    const drop: QueuedRequest[] = [];
    let taken = this.take(state, now);
    if (taken.item === undefined) {
      state.dropping = false;
      return EMPTY_QUEUE;
    }
    if (state.dropping) {
      if (!taken.mayDrop) state.dropping = false;
      while (state.dropping && now >= state.dropNext && taken.item !== undefined) {
        drop.push(taken.item);
        state.count++;
        taken = this.take(state, now);
        if (taken.mayDrop) state.dropNext = this.later(state.dropNext, state.count);
        else state.dropping = false;
      }
    } else if (taken.mayDrop) {
      drop.push(taken.item);
      taken = this.take(state, now);
      state.dropping = true;
      // If dropping stopped only recently, resume at the rate that controlled the queue then.
      const delta = state.count - state.lastCount;
      state.count = delta > 1 && now - state.dropNext < 16 * this.interval ? delta : 1;
      state.dropNext = this.later(now, state.count);
      state.lastCount = state.count;
    }
    return { serve: taken.item, drop };
  }
}
