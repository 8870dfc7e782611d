import { removeTicket, shifted, type QueueDiscipline, type QueuedRequest } from './discipline.ts';

/**
 * Creates a FIFO queue discipline. Under overload, every request waits for the whole queue, so the server works on the
 * oldest requests.
 */
export const firstComeFirstServed = (): QueueDiscipline<QueuedRequest[]> => ({
  name: 'first-come-first-served',
  init: () => [],
  enter: (queue, item) => void queue.push(item),
  next: (queue) => shifted(queue),
  leave: removeTicket,
  length: (queue) => queue.length,
});
