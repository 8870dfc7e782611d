/**
 * A separate queue for each priority, like the bands of Linux's `prio` queueing discipline. The most important queue
 * that is not empty is served first. Each has its own state, so with `controlledDelay` a standing queue of unimportant
 * requests does not shorten the timeout of important ones. If the server's queue is full, an arriving request
 * displaces a less important one. No request is pre-empted.
 */
import { checkMethods } from '../../sim/index.ts';
import type { DequeueResult, QueueDiscipline, QueuedRequest } from './discipline.ts';

/** The queue of one priority. */
export interface PriorityClass<S> {
  readonly priority: number;
  readonly queue: S;
}

/**
 * Creates a queue discipline that applies `inner` to each priority separately.
 * @throws ConfigError if `inner` is not a queue discipline.
 */
export function perPriority<S>(inner: QueueDiscipline<S>): QueueDiscipline<PriorityClass<S>[]> {
  checkMethods(inner, ['init', 'enter', 'next'], 'perPriority', 'a queue discipline, such as controlledDelay()');
  function queueOf(classes: PriorityClass<S>[], priority: number): S {
    const at = classes.findLastIndex((one) => one.priority < priority) + 1;
    if (classes[at]?.priority !== priority) classes.splice(at, 0, { priority, queue: inner.init() });
    return (classes[at] as PriorityClass<S>).queue;
  }
  return {
    name: `${inner.name}, per priority`,
    init: () => [],
    patience: (classes, now, priority = 0) => inner.patience?.(queueOf(classes, priority), now) ?? Infinity,
    enter: (classes, item, now) => inner.enter(queueOf(classes, item.priority), item, now),
    next(classes, now): DequeueResult {
      const dropped: QueuedRequest[] = [];
      for (const { queue } of classes) {
        const { serve, drop } = inner.next(queue, now);
        dropped.push(...drop);
        if (serve !== undefined) return { serve, drop: dropped };
      }
      return { serve: undefined, drop: dropped };
    },
    displace(classes, arriving, now) {
      const last = classes.findLast(({ priority, queue }) => priority > arriving.priority && inner.length(queue) > 0);
      if (last === undefined) return [];
      const { serve, drop } = inner.next(last.queue, now);
      return serve === undefined ? drop : [...drop, serve];
    },
    leave: (classes, ticket) => classes.some(({ queue }) => inner.leave(queue, ticket)),
    length: (classes) => classes.reduce((sum, { queue }) => sum + inner.length(queue), 0),
  };
}
