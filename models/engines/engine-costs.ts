/**
 * Measures the cost of an engine over a whole run. The engine's own counts reset at a restart, but node counters
 * survive crashes.
 *
 * As in `EngineMetrics`, write and space amplification count rows, and read amplification counts blocks or pages.
 */
import { CallError, type Context, type EndOfRun, type Micros } from '../../sim/index.ts';
import type { EngineDisk, EngineState, StorageEngine } from './engine.ts';

const PUT = 'rows put';
const WRITTEN = 'rows written';
const LOOKUPS = 'reads';
const READS = 'blocks or pages read';
const STALLED = 'write stall, µs';

/** Updates the engine's state, and adds the cost of the update to the node's counters. */
export function counting<S extends EngineState, R>(ctx: Context<{ engine: S }>, recipe: (state: S) => R): R {
  const { reads, work } = ctx.state.engine;
  const { put, written, gets } = work;
  const result = ctx.update((state) => recipe(state.engine as S));
  const now = ctx.state.engine;
  if (now.work.put > put) ctx.count(PUT, now.work.put - put);
  if (now.work.written > written) ctx.count(WRITTEN, now.work.written - written);
  if (now.work.gets === gets) return result;
  ctx.count(LOOKUPS, now.work.gets - gets);
  // Writes also read pages, but those reads do not count towards read amplification.
  if (now.reads > reads) ctx.count(READS, now.reads - reads);
  return result;
}

/** Adds the time from `since` until now to the write stall counter, and returns the current time. */
export function countStall(ctx: Pick<Context, 'count' | 'clock'>, since: Micros): Micros {
  const now = ctx.clock.monotonic;
  if (now > since) ctx.count(STALLED, now - since);
  return now;
}

/** Returns the engine's metrics for the run summary. `state` is undefined if the node is down. */
export function costsOf<S extends EngineState>(
  engine: StorageEngine<S>,
  state: S | undefined,
  { total, disk }: EndOfRun,
): Readonly<Record<string, number | undefined>> {
  return {
    'write amplification': total(WRITTEN) / Math.max(1, total(PUT)),
    'read amplification': total(READS) / Math.max(1, total(LOOKUPS)),
    'space amplification': spaceOf(engine, state ?? engine.recovered(disk), disk),
    'seconds of write stall': total(STALLED) / 1e6,
  };
}

/** Returns the space amplification, or undefined if the disk cannot be read. */
function spaceOf<S extends EngineState>(
  engine: StorageEngine<S>,
  state: S,
  disk: EndOfRun['disk'],
): number | undefined {
  if (state.refused !== undefined) return undefined;
  try {
    return engine.figures({ state, disk: disk as EngineDisk, now: 0, update: (recipe) => recipe(state) })
      .spaceAmplification;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return undefined;
  }
}
