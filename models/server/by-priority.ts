/**
 * Priority queueing, with FIFO order within each priority (Cobham 1954). A request waits for a less important one only
 * if that is already in service. With *pre-emption* it does not wait at all, and the interrupted request resumes later.
 * Under overload, the lowest priorities starve.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import type { QueueDiscipline, QueuedRequest } from './discipline.ts';
import { inOrder } from './in-order.ts';

export interface ByPriorityOptions {
  /**
   * Whether a more important request interrupts a less important one that is in service.
   * @defaultValue `false`
   */
  readonly preemptive?: boolean;
}

const BY_PRIORITY_OPTIONS: OptionFields<ByPriorityOptions> = { preemptive: true };

/** Creates a priority queue discipline, optionally with pre-emption. */
export function byPriority(options: ByPriorityOptions = {}): QueueDiscipline<QueuedRequest[]> {
  checkOptions(options, BY_PRIORITY_OPTIONS, 'byPriority');
  const { preemptive = false } = options;
  const order = inOrder(preemptive ? 'priority, pre-emptive' : 'priority', ({ priority }) => priority);
  if (!preemptive) return order;
  return { ...order, preempts: (arriving, running) => arriving.priority < running.priority };
}
