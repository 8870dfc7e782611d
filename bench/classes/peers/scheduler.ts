/** Searches the cache with fast-check's scheduler, which reorders promises and has no faults. Its arguments are those of hand-made.ts. */
import { assert, property, scheduler, type Scheduler } from 'fast-check';
import { Refill, type Store } from '../refill.ts';
import { watchStaleReads } from './stale-reads.ts';

const [seed, runs, variant] = process.argv.slice(3);
let hasFailed = false;

async function holds(order: Scheduler): Promise<boolean> {
  let failure: string | undefined;
  const hop = (): Promise<void> => order.schedule(Promise.resolve());
  const remotely = async <T>(work: () => T): Promise<T> => {
    await hop();
    const result = work();
    await hop();
    return result;
  };
  const data = new Map<string, unknown>();
  const store: Store = {
    get: (key) => remotely(() => data.get(key)),
    put: (key, value) => remotely(() => void data.set(key, value)),
  };
  const cache = new Refill(store, variant === 'fixed');
  const operation = watchStaleReads((text) => void (failure ??= text));
  const client = async (id: string): Promise<void> => {
    for (let n = 1; n <= 20; n++) {
      await hop();
      const input = n % 2 === 0 ? undefined : `${id}${n}`;
      await operation(input, () => (input === undefined ? cache.read('x') : cache.write('x', input)));
    }
  };
  await order.waitFor(Promise.all(['ann', 'bob'].map(client)));
  if (failure !== undefined && !hasFailed) process.stderr.write(`found ${failure}\n`);
  hasFailed ||= failure !== undefined;
  return failure === undefined;
}

await assert(property(scheduler(), holds), { seed: Number(seed), numRuns: Number(runs), noDefaultPlugins: true });
process.exitCode = hasFailed ? 1 : 0;
