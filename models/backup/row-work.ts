import type { Context, Flow, Micros } from '../../sim/index.ts';

/** The number of rows that are processed without yielding the CPU. */
const AT_ONCE = 100;

/** Spends CPU time on many rows in batches, so that other work can run between them. */
export function* rowWork(rows: number, rowTime: Micros, ctx: Pick<Context, 'work'>): Flow {
  if (rowTime === 0) return;
  for (let left = rows; left > 0; left -= AT_ONCE) yield* ctx.work(Math.min(left, AT_ONCE) * rowTime);
}
