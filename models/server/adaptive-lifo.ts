/**
 * Adaptive LIFO, as in Facebook's servers (B. Maurer, "Fail at Scale", ACM Queue 2015). The queue is FIFO while it is
 * short, and LIFO while more than `threshold` requests wait. It is fair under normal load, and under overload it serves
 * the requests whose callers are still waiting.
 *
 * The oldest requests can starve, so combine it with a queue timeout: `controlledDelay({ order: adaptiveLifo() })`.
 */
import { checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { EMPTY_QUEUE, copied, removeTicket, type QueueDiscipline, type QueuedRequest } from './discipline.ts';

export interface AdaptiveLifoOptions {
  /**
   * The queue length above which the order switches to LIFO, at least 0.
   * @defaultValue `10`
   */
  readonly threshold?: number;
}

const ADAPTIVE_LIFO_OPTIONS: OptionFields<AdaptiveLifoOptions> = { threshold: true };

/**
 * Creates an adaptive LIFO queue discipline, which switches from FIFO to LIFO when the queue is long.
 * @throws ConfigError if an option is invalid.
 */
export function adaptiveLifo(options: AdaptiveLifoOptions = {}): QueueDiscipline<QueuedRequest[]> {
  checkOptions(options, ADAPTIVE_LIFO_OPTIONS, 'adaptiveLifo');
  const { threshold = 10 } = options;
  wholeNumber(threshold, 'adaptiveLifo.threshold', { min: 0 });
  return {
    name: 'adaptive-lifo',
    init: () => [],
    enter: (queue, item) => void queue.push(item),
    next(queue) {
      const serve = queue.length > threshold ? queue.pop() : queue.shift();
      return serve === undefined ? EMPTY_QUEUE : { serve: copied(serve), drop: [] };
    },
    leave: removeTicket,
    length: (queue) => queue.length,
  };
}
