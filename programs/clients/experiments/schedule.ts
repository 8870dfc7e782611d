/** Turns a survey into batches of jobs, the most promising first. Each batch is one run, and so pays for one start. */
import type { ExperimentBatch, Oracle } from '../../../sim/world/experiment.ts';
import { conflicts, intersects } from './calls.ts';
import { ORACLE_OF, type Habits, type Job, type Operation } from './plan.ts';
import { shapeOf } from './scripts.ts';
import type { CachedRead, Profile } from './survey.ts';

/** For each kind of job, the number in a batch, and how rarely its batches take a turn. */
const KINDS: Readonly<Record<Job['kind'], { readonly size: number; readonly stride: number }>> = {
  twice: { size: 4, stride: 1 },
  cache: { size: 10, stride: 1.2 },
  faults: { size: 4, stride: 1.4 },
  pair: { size: 14, stride: 1.6 },
  kills: { size: 3, stride: 3 },
};
/** The number of pairs is at most this many times that of the writes, and a cached read meets this many writes. */
const PAIRS_PER_WRITE = 4;
const WRITES_PER_READ = { keys: 8, memory: 3 };

const prepares = (x: Operation, y: Operation): boolean => y.setup.some((step) => shapeOf(step) === shapeOf(x.step));

const sharedSteps = (x: Operation, y: Operation): number =>
  x.setup.filter((step) => step.capture !== undefined && prepares({ ...x, step }, y)).length;

/** Two writes are likely to race if they change the same rows, or if one changes what the other's resource depends on. */
function promiseOf(a: Profile, b: Profile): number {
  const shared = Math.min(sharedSteps(a.operation, b.operation), 2);
  const isJobs = a.hasJob && prepares(a.operation, b.operation);
  const isChecked = intersects(a.updates, b.reads) || intersects(b.updates, a.reads);
  if (prepares(a.operation, b.operation) && !isJobs && a.updates.size === 0) return 0;
  return 3 * Number(intersects(a.updates, b.updates)) + 2 * shared + 3 * Number(isJobs) + Number(isChecked) + 0.5;
}

function pairsOf(writes: readonly Profile[]): Job[] {
  const pairs = writes.flatMap((first, at) =>
    writes.slice(at + 1).flatMap((second) => {
      const [a, b] = prepares(second.operation, first.operation) ? [second, first] : [first, second];
      return conflicts(a, b) ? [{ a, b, promise: promiseOf(a, b) }] : [];
    }),
  );
  return pairs
    .filter(({ promise }) => promise > 0)
    .sort((x, y) => y.promise - x.promise)
    .slice(0, PAIRS_PER_WRITE * writes.length)
    .map(({ a, b }) => ({ kind: 'pair', x: a.operation, y: b.operation }));
}

function cacheJobsOf({ operation: y, sources, cachedIn }: CachedRead, writes: readonly Profile[]): Job[] {
  return writes
    .filter((write) => intersects(write.writes, sources))
    .map(({ operation }) => operation)
    .sort((a, b) => sharedSteps(b, y) - sharedSteps(a, y))
    .slice(0, WRITES_PER_READ[cachedIn === undefined ? 'keys' : 'memory'])
    .map((x) => ({ kind: 'cache', x, y, ...(cachedIn !== undefined && { cachedIn }) }));
}

export const routesOf = (job: Job): string[] => (job.kind === 'pair' ? [job.x.route, job.y.route] : [job.x.route]);

export function batchesOf(
  writes: readonly Profile[],
  reads: readonly CachedRead[],
  habits: Habits,
  oracles: readonly Oracle[],
): ExperimentBatch[] {
  const byEffects = writes.toSorted((a, b) => Number(b.effects > 1) - Number(a.effects > 1));
  const byUpdates = writes.toSorted((a, b) => Number(b.updates.size > 0) - Number(a.updates.size > 0));
  const lists: readonly (readonly Job[])[] = [
    byUpdates.map(({ operation: x }) => ({ kind: 'twice', x })),
    reads.flatMap((read) => cacheJobsOf(read, writes)),
    byEffects.map(({ operation: x }) => ({ kind: 'faults', x })),
    pairsOf(writes),
    byEffects.filter(({ effects }) => effects > 1).map(({ operation: x }) => ({ kind: 'kills', x })),
  ];
  const batches = lists.flatMap((list) => {
    const { kind } = list[0] ?? {};
    if (kind === undefined || !oracles.includes(ORACLE_OF[kind])) return [];
    const { size, stride } = KINDS[kind];
    return Array.from({ length: Math.ceil(list.length / size) }, (_, n) => {
      const jobs = list.slice(n * size, (n + 1) * size);
      const task = { stage: 'batch' as const, plan: { jobs, habits } };
      return {
        turn: (n + 1) * stride,
        batch: { oracle: ORACLE_OF[kind], routes: [...new Set(jobs.flatMap(routesOf))], task },
      };
    });
  });
  return batches.sort((a, b) => a.turn - b.turn).map(({ batch }) => batch);
}
