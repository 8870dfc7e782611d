/**
 * Simulates queues under a balancing policy as a jump chain. Only the policy runs, so thousands of queues can be
 * simulated for a long time.
 */
import { RandomStream } from '../../../sim/index.ts';
import type { BalancerPolicy } from '../../../models/index.ts';

export interface QueuesRun {
  readonly seed: string;
  /** The arrivals per queue per mean service time. */
  readonly load: number;
  readonly n: number;
  /** The measured duration in mean service times. A warm-up of a third of that comes first. */
  readonly time: number;
  /**
   * The fraction of queues that start with at least i jobs.
   * @defaultValue All start empty.
   */
  readonly from?: readonly number[];
}

export interface QueuesMeasured {
  /** The mean time in the system, in mean service times, by Little's law. */
  readonly response: number;
  /** The time-averaged fraction of queues with at least i jobs. */
  readonly atLeast: readonly number[];
}

/**
 * Simulates n exponential servers of rate 1 with Poisson arrivals, by uniformisation. Each step is an arrival, which
 * the policy places, or a departure from a random queue, which has no effect if that is empty. Steps have the same mean
 * length, so averages over steps are averages over time.
 */
export function queuesUnder<S>(
  policy: BalancerPolicy<S>,
  { seed, load, n, time, from = [1] }: QueuesRun,
): QueuesMeasured {
  const lengthOf = (rank: number): number => from.filter((share) => (rank + 0.5) / n < share).length - 1;
  const queues = Array.from({ length: n }, (_, index) => ({ index, id: '', weight: 1, inFlight: lengthOf(index) }));
  const state = policy.init(queues);
  const random = new RandomStream(seed, 'policy');
  const steps = new RandomStream(seed, 'steps');
  const placing = { key: '', now: 0, random };
  const arrives = load / (1 + load);
  const perTime = n * (1 + load);
  /** For each length, the number of queues that are at least that long. */
  const longer = new Int32Array(1_000);
  const sums = new Float64Array(12);
  for (const { inFlight } of queues) for (let i = 1; i <= inFlight; i++) longer[i] = (longer[i] as number) + 1;
  let present = queues.reduce((sum, { inFlight }) => sum + inFlight, 0);
  let total = 0;
  const quiet = Math.round((time / 3) * perTime);
  const measured = Math.round(time * perTime);
  for (let step = -quiet; step < measured; step++) {
    const drawn = steps.next();
    if (drawn < arrives) {
      const queue = queues[policy.pick(state, queues, placing)] as { inFlight: number };
      queue.inFlight++;
      longer[queue.inFlight] = (longer[queue.inFlight] as number) + 1;
      present++;
    } else {
      const queue = queues[Math.floor(((drawn - arrives) / (1 - arrives)) * n)] as { inFlight: number };
      if (queue.inFlight > 0) {
        longer[queue.inFlight] = (longer[queue.inFlight] as number) - 1;
        queue.inFlight--;
        present--;
      }
    }
    if (step < 0) continue;
    total += present;
    // Queue lengths change slowly, so sampling once every n steps is enough.
    if (step % n === 0) for (let i = 1; i < sums.length; i++) sums[i] = (sums[i] as number) + (longer[i] as number);
  }
  const looks = Math.ceil(measured / n);
  return { response: total / measured / (load * n), atLeast: Array.from(sums, (sum) => sum / looks / n) };
}
