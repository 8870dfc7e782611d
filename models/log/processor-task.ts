/** The settings of a log processor, and the steps that all its ways of processing a partition share. */
import type { Flow, Micros, NodeRef } from '../../sim/index.ts';
import type { ComponentProtocol, RequestCalls } from '../base/component-request.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import type { MemberSettings } from './group-member.ts';
import { ATTEMPT_TIMEOUT, retryUntilFinal } from './idempotent-writer.ts';
import type { LogRecord } from './log-record.ts';
import { cursorAt, type Batch, type ConsumerContext, type Position } from './partition-reader.ts';
import type { TransactionCoordinatorRef } from './transaction-coordinator.ts';

export interface ThreadSettings {
  readonly threads: number;
  readonly commitEvery: Micros;
  readonly poison: number;
  readonly maxAttempts: number;
  readonly deadLetters: NodeRef<ComponentProtocol> | undefined;
}

export interface Settings extends MemberSettings, ThreadSettings {
  readonly output: readonly string[];
  readonly commit: 'before' | 'after';
  readonly transactions: TransactionCoordinatorRef | undefined;
  readonly usesCpu: boolean;
  readonly via: RequestCalls | undefined;
}

/** The processing of one partition in one generation. */
export interface Task {
  readonly partition: string;
  readonly generation: number;
  readonly settings: Settings;
  readonly ctx: ConsumerContext;
}

/** Returns the meter of a member's concurrency. It can use at most one thread for each partition that it owns. */
export function measureThreads({ settings, ctx }: Task): ReturnType<ConsumerContext['resource']> {
  const usable = Math.min(settings.threads, Object.keys(ctx.state.partitions).length);
  const threads = ctx.resource('concurrency', usable);
  threads.resize(usable);
  threads.addBusy(0);
  return threads;
}

export const positionAfter = ({ offset, epoch }: LogRecord): Position => ({ offset: offset + 1, epoch });

/** Returns the position to commit after a batch. */
export const endOf = ({ records }: Batch): Position => positionAfter(records.at(-1) as LogRecord);

/** Returns the output partition of a key. */
export const outputFor = (key: string, { settings: { output } }: Task): string =>
  output[murmur3(key) % output.length] as string;

/** Seeks to the group's committed offset, because the one from the join response may be stale. */
export function* placed({ partition, settings, ctx }: Task): Flow {
  const { coordinator, group } = settings;
  const request = { group, partitions: [partition] };
  const known = yield* retryUntilFinal(
    () => ctx.call(coordinator, 'committed', request, { timeout: ATTEMPT_TIMEOUT }),
    ctx,
  );
  const cursor = cursorAt(known.offsets[partition] ?? 0, known.epochs[partition] ?? 0, settings);
  ctx.update((state) => void (state.partitions[partition] = cursor));
}
