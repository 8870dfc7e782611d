/** Turns a survey into batches of jobs, the most promising first. Each batch is one run, and so pays for one start. */
import type { ExperimentBatch, Oracle } from '../../sim/world/clients/experiment.ts';
import { isWriteStep } from '../clients/sessions/step-resources.ts';
import type { Batch } from './batch.ts';
import { conflicts, intersects } from './calls.ts';
import { ORACLE_OF, type Case, type Job, type Operation } from './plan.ts';
import type { CachedRead } from './read-survey.ts';
import { SHORT_LIFE } from './rules.ts';
import { fills, prepares, sharedSteps } from './scripts.ts';
import type { Profile, Survey } from './survey.ts';

/** For each kind of job, the number in a batch, and how rarely its batches take a turn. */
const KINDS: Readonly<Record<Job['kind'], { readonly size: number; readonly stride: number }>> = {
  same: { size: 12, stride: 0.3 },
  twice: { size: 4, stride: 1.5 },
  cache: { size: 10, stride: 1.2 },
  faults: { size: 4, stride: 1.4 },
  pair: { size: 14, stride: 1.6 },
  kills: { size: 3, stride: 3 },
};
/** The number of pairs is at most this many times that of the writes, and a cached read meets this many writes. */
const PAIRS_PER_WRITE = 4;
const WRITES_PER_READ = { usual: 16, few: 3 };

/**
 * Two writes are likely to race if they change the same rows, or if one changes what the other's resource depends on.
 * Nearly every request reads the `common` tables, such as those of its user.
 */
function promiseOf(a: Profile, b: Profile, common: ReadonlySet<string>): number {
  const isPrepared = prepares(a.operation, b.operation);
  const isJobs = a.hasJob && isPrepared;
  const isSameRoute = a.operation.route === b.operation.route;
  if (b.operation.step.isTimed || (isSameRoute && (a.isVariant || b.isVariant || a.operation.step.isTimed))) return 0;
  if (a.operation.step.isTimed) return isPrepared && !b.isVariant ? 8 : 0;
  const isFilling = fills(a.operation, b.operation) && intersects(a.writes, b.reads);
  if (isPrepared && !isJobs && a.updates.size === 0 && !isFilling) return 0;
  const affects = (x: Profile, y: Profile): boolean =>
    [...x.updates].some((one) => y.reads.has(one) && !common.has(one));
  const isMutual = intersects(a.writes, b.reads) && intersects(b.writes, a.reads);
  const shared = Math.min(sharedSteps(a.operation, b.operation), 2);
  const variants = Number(a.isVariant) + Number(b.isVariant);
  const related = 2 * shared + Number(affects(a, b) || affects(b, a) || isMutual || isFilling);
  return 3 * Number(intersects(a.updates, b.updates)) + 3 * Number(isJobs) + related - 2.5 * variants;
}

function pairsOf(batch: Batch, writes: readonly Profile[]): Job[] {
  const tables = [...new Set(writes.flatMap(({ reads }) => [...reads]))];
  const isCommon = (table: string): boolean =>
    writes.filter(({ reads }) => reads.has(table)).length > Math.max(4, 0.8 * writes.length);
  const common = new Set(tables.filter(isCommon));
  const pairs = writes.flatMap((first, at) =>
    writes.slice(at + 1).flatMap((second) => {
      const [a, b] = prepares(second.operation, first.operation) ? [second, first] : [first, second];
      return conflicts(a, b) ? [{ a, b, promise: promiseOf(a, b, common) }] : [];
    }),
  );
  const ranked = pairs.filter(({ promise }) => promise > 0).sort((x, y) => y.promise - x.promise);
  const omitted = ranked.splice(PAIRS_PER_WRITE * new Set(writes.map(({ operation }) => operation.route)).size);
  for (const { a } of omitted)
    batch.skip('limit-reached', a.operation.route, 'it was not raced with every route that uses its data');
  return ranked.map(({ a, b }) => ({ kind: 'pair', x: a.operation, y: b.operation }));
}

const duringJobs = (writes: readonly Profile[], rejected: readonly Operation[]): Job[] =>
  writes.flatMap(({ operation: x, hasJob }) =>
    rejected.flatMap((y) => (hasJob && prepares(x, y) ? { kind: 'pair', x, y } : [])),
  );

/** The job whose `x` is the read itself sends it as two users. */
function cacheJobsOf(
  batch: Batch,
  { operation: y, sources, isOpaque, cachedIn, lifetime }: CachedRead,
  writes: readonly Profile[],
): Job[] {
  const all = writes
    .filter((write) => (isOpaque || intersects(write.writes, sources)) && (!write.isVariant || write.hasJob))
    .sort((a, b) => Number(intersects(b.updates, sources)) - Number(intersects(a.updates, sources)))
    .map(({ operation }) => operation);
  // An entry that expires soon can only give a warning.
  const isBrief = cachedIn === undefined && lifetime <= SHORT_LIFE;
  const most = WRITES_PER_READ[cachedIn === undefined && !isBrief ? 'usual' : 'few'];
  const changing = isBrief ? all.slice(0, most) : batch.limited(all, most, y.route, "sources' writes");
  if (cachedIn !== undefined) return changing.map((x) => ({ kind: 'cache', x, y, cachedIn }));
  return [...changing, y].map((x) => ({ kind: 'cache', x, y }));
}

/** Returns the writes that a job tests. */
export function routesOf(job: Job): string[] {
  if (job.kind === 'pair') return [job.x.route, job.y.route];
  return job.kind === 'cache' && job.x.route === job.y.route ? [] : [job.x.route];
}

/** Returns whether a job tests the check and the routes of an earlier case. */
export function repeats(job: Job, { oracle, script }: Case): boolean {
  return (
    ORACLE_OF[job.kind] === oracle && [job.x.route, ...routesOf(job)].every((route) => script.routes.includes(route))
  );
}

/** With `cases`, it plans only the jobs that can find those again. */
export function batchesOf(
  batch: Batch,
  { writes: all, rejected, reads: { cachedReads } }: Survey,
  oracles: readonly Oracle[],
  cases?: readonly Case[],
): ExperimentBatch[] {
  const { habits } = batch.lab;
  // A read that only counts can go wrong only at a limit.
  const writes = all.filter(
    ({ operation, data }) => isWriteStep(operation.step) || data.some((name) => !habits.counters?.includes(name)),
  );
  const reads = oracles.includes('cache') ? cachedReads : [];
  const byEffects = writes.toSorted((a, b) => Number(b.effects > 1) - Number(a.effects > 1));
  const byUpdates = all.toSorted((a, b) => Number(b.updates.size > 0) - Number(a.updates.size > 0));
  const untimed = byUpdates.map(({ operation }) => operation).filter(({ step }) => !step.isTimed);
  const lists: readonly (readonly Job[])[] = [
    untimed.map((x) => ({ kind: 'same', x })),
    untimed.map((x) => ({ kind: 'twice', x })),
    reads.toSorted((a, b) => b.lifetime - a.lifetime).flatMap((read) => cacheJobsOf(batch, read, writes)),
    byEffects.map(({ operation: x }) => ({ kind: 'faults', x })),
    [...duringJobs(writes, rejected), ...(oracles.includes('race') ? pairsOf(batch, writes) : [])],
    byEffects.filter(({ effects }) => effects > 1).map(({ operation: x }) => ({ kind: 'kills', x })),
  ];
  const batches = lists.flatMap((whole) => {
    const list = whole.filter((job) => cases?.some((one) => repeats(job, one)) ?? true);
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
  return batches.sort((a, b) => a.turn - b.turn).map((one) => one.batch);
}
