import { EMPTY_QUEUE, copied, removeTicket, type QueueDiscipline, type QueuedRequest } from './discipline.ts';

/**
 * Creates a non-pre-emptive LIFO queue discipline. It has the same mean wait as FIFO but a much heavier tail. Under
 * overload it serves new requests, whose callers are still waiting. Old requests starve, so combine it with a queue
 * timeout.
 */
export const lastComeFirstServed = (): QueueDiscipline<QueuedRequest[]> => ({
  name: 'last-come-first-served',
  init: () => [],
  enter: (queue, item) => void queue.push(item),
  next(queue) {
    const serve = queue.pop();
    return serve === undefined ? EMPTY_QUEUE : { serve: copied(serve), drop: [] };
  },
  leave: removeTicket,
  length: (queue) => queue.length,
});
