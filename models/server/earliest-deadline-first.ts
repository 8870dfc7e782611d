import { NEVER, type Micros } from '../../sim/index.ts';
import { EMPTY_QUEUE, copied, type QueueDiscipline, type QueuedRequest } from './discipline.ts';
import { inOrder } from './in-order.ts';

/**
 * Creates an earliest-deadline-first (EDF) queue discipline (Liu and Layland 1973). It is optimal while all deadlines
 * can be met. Under overload it serves requests that are about to expire and may miss every deadline, so it drops the
 * expired ones. Requests send their deadline as `within`, and those without one are served last.
 */
export function earliestDeadlineFirst(): QueueDiscipline<QueuedRequest[]> {
  return {
    ...inOrder('earliest-deadline-first', ({ expires }) => expires),
    next(queue, now: Micros) {
      const drop: QueuedRequest[] = [];
      for (;;) {
        const item = queue.shift();
        if (item === undefined) return drop.length === 0 ? EMPTY_QUEUE : { serve: undefined, drop };
        if (item.expires > now || item.expires === NEVER) return { serve: copied(item), drop };
        drop.push(copied(item));
      }
    },
  };
}
