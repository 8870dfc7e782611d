import type { QueueDiscipline, QueuedRequest } from './discipline.ts';
import { firstComeFirstServed } from './first-come-first-served.ts';

/**
 * Creates a processor sharing discipline: all requests are served at once, each with an equal share of the workers and
 * at most one worker. This models a time-sliced CPU or a shared link with infinitely small slices. M/G/1-PS has the
 * mean response time of M/M/1 for any service time distribution (it is *insensitive*), and short requests do not wait
 * for long ones.
 *
 * No request queues, so `queue` limits how many share the workers. Their combined work runs as one job on the node's
 * CPU, which shows one busy worker. A slow or paused node therefore slows it too.
 */
export const processorSharing = (): QueueDiscipline<QueuedRequest[]> => ({
  ...firstComeFirstServed(),
  name: 'processor-sharing',
  shares: true,
});
