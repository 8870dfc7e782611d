/**
 * An online schema migration: a sequence of steps that add, backfill and drop columns, interleaved with releases. Each
 * step starts when the previous one is complete on every server. The migration stops after a rollback or a rejected
 * backfill.
 *
 * Safety depends on the steps. The *expand and contract* pattern is: add the new column, release a version that writes
 * both, backfill, release one that reads the new column, release one that writes only the new column, and drop the old
 * column.
 */
import { CallError, checkOptions, ConfigError, defineModel, parseDuration } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, NodeRef, OptionFields } from '../../sim/index.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import type { ColumnTableProtocol } from './column-table.ts';
import { Fleet, PAUSE, type VersionedRef } from './fleet.ts';
import { writeDurableWithRetry, readDurable } from './durable-value.ts';
import { rolling } from './rolling.ts';
import { checkStrategy, type RolloutStrategy } from './strategy.ts';

export type SchemaStep =
  | { readonly add: string }
  | { readonly copy: { readonly from: string; readonly to: string } }
  | { readonly release: string }
  | { readonly drop: string };

export interface SchemaChangeOptions {
  /** The `columnTable` node to migrate. */
  readonly table: NodeRef<ColumnTableProtocol>;
  /** The `versionedServer` nodes that use the table. */
  readonly servers: readonly VersionedRef[];
  /** The version that the servers run initially. */
  readonly from: string;
  /** The time at which the migration starts. */
  readonly at: Duration;
  /** The steps of the migration, in order. */
  readonly steps: readonly SchemaStep[];
  /**
   * The deployment strategy for `release` steps.
   * @defaultValue `rolling()`
   */
  readonly strategy?: RolloutStrategy;
}

const OPTIONS: OptionFields<SchemaChangeOptions> = {
  table: 'a column table',
  servers: 'a list of versioned servers',
  from: 'the current version',
  at: 'the start time',
  steps: 'a list of steps, such as { add: "column" }',
  strategy: true,
};

const COPY: OptionFields<Extract<SchemaStep, { copy: unknown }>['copy']> = { from: 'a column', to: 'a column' };
const KINDS = ['add', 'copy', 'release', 'drop'] as const;
/** The number of rows per backfill batch, so that other requests can run in between. */
const BATCH = 100;
const FILE = 'done';

export interface SchemaChangeState {
  /** The number of completed steps. */
  done: number;
}

/**
 * Creates a controller for an online schema migration that interleaves column changes with releases. Its phase is the
 * current step, which it resumes after a crash.
 * @throws ConfigError if an option is invalid.
 */
export function schemaChange(options: SchemaChangeOptions): Actor<SchemaChangeState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'schemaChange');
  const { steps, servers, strategy = rolling() } = options;
  const at = parseDuration(options.at, 'schemaChange.at');
  checkStrategy(strategy, 'schemaChange.strategy').fits(servers.length, servers.length);
  for (const [i, step] of steps.entries()) {
    if (KINDS.filter((kind) => Object.hasOwn(step, kind)).length !== 1 || Object.keys(step).length !== 1)
      throw new ConfigError(`schemaChange.steps[${i}]`, step, `one of ${KINDS.join(', ')}`);
    if ('copy' in step) checkOptions(step.copy, COPY, `schemaChange.steps[${i}].copy`);
  }
  const versionAt = (i: number): string =>
    steps.slice(0, i).reduce((version, step) => ('release' in step ? step.release : version), options.from);
  const run = function* (ctx: Context<SchemaChangeState>): Flow {
    yield* ctx.sleep(Math.max(1, at - ctx.clock.monotonic));
    for (let i = ctx.state.done; i < steps.length; i++) {
      const step = steps[i] as SchemaStep;
      if ('release' in step) {
        const fleet = new Fleet(servers, ctx);
        const release = { fleet, from: versionAt(i), to: step.release, replicas: servers.length };
        const end = yield* strategy.release(release);
        if (end === 'bad') yield* strategy.takeBack(release);
        if (end !== 'done') return;
      } else if (!(yield* changeTable(options.table, step, ctx))) return;
      ctx.update((state) => void state.done++);
      // Persist the progress, or a crash would repeat steps and redeploy outdated versions.
      yield* writeDurableWithRetry(ctx, FILE, i + 1);
    }
  };
  return defineModel<SchemaChangeState, Record<never, never>>({
    role: 'schema change',
    init: () => ({ done: 0 }),
    recover: (_disk, ctx) => ({ done: readDurable<number>(ctx, FILE) ?? 0 }),
    start: (_state, ctx) => void ctx.spawn(run(ctx)),
    phase: ({ done }) => Object.keys(steps[done] ?? { done: true })[0] as string,
  });
}

/** Applies a step to the table. Returns false if the table rejects it permanently. */
function* changeTable(
  table: NodeRef<ColumnTableProtocol>,
  step: Exclude<SchemaStep, { release: string }>,
  ctx: Context<SchemaChangeState>,
): Flow<boolean> {
  if ('add' in step) yield* retryUntilResponse(ctx, table, 'addColumn', { column: step.add }, PAUSE);
  else if ('drop' in step) yield* retryUntilResponse(ctx, table, 'dropColumn', { column: step.drop }, PAUSE);
  else {
    for (let left = 1; left > 0;) {
      try {
        ({ left } = yield* ctx.call(table, 'copyColumn', { ...step.copy, rows: BATCH }, { timeout: PAUSE }));
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        if (error.code === 'no-such-column') {
          ctx.note(`copies nothing: ${error.message}`);
          return false;
        }
        yield* ctx.sleep(PAUSE);
      }
    }
  }
  return true;
}
