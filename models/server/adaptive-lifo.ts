/**
 * Adaptive LIFO: first come, first served while the queue is short, last come, first served while more than `threshold` wait (B. Maurer,
 * "Fail at Scale", ACM Queue 2015: Facebook's servers). In normal times it is fair; in overload it serves those who still wait.
 * Give it a limit of patience, as `controlledDelay({ order: adaptiveLifo() })`, since the oldest are served last.
 */
import { checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { NOBODY, copied, removeTicket, type QueueDiscipline, type Waiting } from './discipline.ts';

export interface AdaptiveLifoOptions {
  /** Most that wait in normal times, at least 0. Default 10. */
  readonly threshold?: number;
}

const ADAPTIVE_LIFO_OPTIONS: OptionFields<AdaptiveLifoOptions> = { threshold: true };

/** Throws ConfigError. */
export function adaptiveLifo(options: AdaptiveLifoOptions = {}): QueueDiscipline<Waiting[]> {
  checkOptions(options, ADAPTIVE_LIFO_OPTIONS, 'adaptiveLifo');
  const { threshold = 10 } = options;
  wholeNumber(threshold, 'adaptiveLifo.threshold', { least: 0 });
  return {
    name: 'adaptive-lifo',
    init: () => [],
    enter: (queue, item) => void queue.push(item),
    next(queue) {
      const serve = queue.length > threshold ? queue.pop() : queue.shift();
      return serve === undefined ? NOBODY : { serve: copied(serve), drop: [] };
    },
    leave: removeTicket,
    length: (queue) => queue.length,
  };
}
