/** A queue that is sorted by a rank. */
import { removeTicket, shifted, type QueueDiscipline, type QueuedRequest } from './discipline.ts';

/** Creates a discipline that serves by ascending `rank`, with FIFO order among equals. */
export const inOrder = (name: string, rank: (item: QueuedRequest) => number): QueueDiscipline<QueuedRequest[]> => ({
  name,
  init: () => [],
  enter(queue, item) {
    // Search from the back, where most requests belong. A pre-empted request has an old ticket, so it goes before its
    // equals.
    let at = queue.length;
    const own = rank(item);
    while (at > 0) {
      const before = queue[at - 1] as QueuedRequest;
      const its = rank(before);
      if (its < own || (its === own && before.ticket < item.ticket)) break;
      at--;
    }
    queue.splice(at, 0, item);
  },
  next: (queue) => shifted(queue),
  leave: removeTicket,
  length: (queue) => queue.length,
});
