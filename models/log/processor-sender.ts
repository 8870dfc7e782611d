/**
 * Writes the outputs of one partition and commits its offsets, while the next messages are processed. This is the I/O
 * thread of a Kafka client. An offset is only committed once the outputs before it are written.
 */
import { hours, type Flow } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { committed } from './group-member.ts';
import { IdempotentWriter, type NewMessage } from './idempotent-writer.ts';
import { LogTransaction } from './log-transaction.ts';
import { cursorIn, type Position } from './partition-reader.ts';
import type { TransactionName } from './partition-transactions.ts';
import { outputFor, type Task } from './processor-task.ts';
import type { TransactionCoordinatorRef } from './transaction-coordinator.ts';

/** A record that has been processed or skipped. */
interface Result {
  readonly position: Position;
  readonly output: NewMessage | undefined;
  readonly endsBatch: boolean;
}

/** Outputs are written one by one, so a larger transaction could time out. */
const MAX_TRANSACTION = 20;

export class Sender {
  readonly #task: Task;
  readonly #results: Result[] = [];
  readonly #changed: string;
  #isClosed = false;

  constructor(task: Task) {
    this.#task = task;
    this.#changed = `results/${task.partition}`;
  }

  add(result: Result): void {
    this.#results.push(result);
    this.#task.ctx.signal(this.#changed);
  }

  /** Makes the sender commit what it has, and stop. */
  close(): void {
    this.#isClosed = true;
    this.#task.ctx.signal(this.#changed);
  }

  /** Waits until less than a batch is unsent. */
  *untilReady(): Flow {
    while (this.#results.length >= this.#task.settings.maxPoll) yield* this.#wait();
  }

  *sendSeparately(): Flow {
    const { partition, generation, settings, ctx } = this.#task;
    const writer = new IdempotentWriter(`${ctx.state.session}/${ctx.random.uint32()}`, settings.brokers, ctx);
    let commitAt = ctx.clock.monotonic + settings.commitEvery;
    let uncommitted: Position | undefined;
    while (!this.#isDone) {
      const results = yield* this.#take(Infinity, uncommitted && commitAt - ctx.clock.monotonic);
      for (const { position, output, endsBatch } of results) {
        if (output !== undefined) yield* writer.write(outputFor(output.key, this.#task), output);
        this.#noteWritten(position);
        if (endsBatch && settings.commit === 'after') uncommitted = position;
      }
      if (uncommitted === undefined || ctx.clock.monotonic < commitAt) continue;
      commitAt = ctx.clock.monotonic + settings.commitEvery;
      if (yield* committed(partition, generation, uncommitted, settings, ctx)) uncommitted = undefined;
    }
    const { written, committed: offset } = cursorIn(ctx.state, partition);
    if (written !== undefined && written.offset !== offset)
      yield* committed(partition, generation, written, settings, ctx);
  }

  /** @throws CallError if the transactional id is fenced. */
  *sendInTransactions(first: TransactionName, transactions: TransactionCoordinatorRef): Flow {
    const { partition, settings, ctx } = this.#task;
    const { brokers, group, coordinator } = settings;
    let name = first;
    while (!this.#isDone) {
      const results = yield* this.#take(MAX_TRANSACTION);
      const end = results.at(-1)?.position;
      if (end === undefined) continue;
      const transaction = new LogTransaction(name, { brokers, transactions }, ctx);
      for (const { output } of results)
        if (output !== undefined) yield* transaction.write(outputFor(output.key, this.#task), output);
      const offsets = { group, offsets: { [partition]: end.offset }, epochs: { [partition]: end.epoch } };
      yield* transaction.commitOffsets(offsets, coordinator);
      name = yield* transaction.end('commit');
      this.#noteWritten(end);
      ctx.update((state) => void (cursorIn(state, partition).committed = end.offset));
    }
  }

  get #isDone(): boolean {
    return this.#isClosed && this.#results.length === 0;
  }

  *#take(count: number, maxWait?: number): Flow<readonly Result[]> {
    if (this.#results.length === 0) yield* this.#wait(maxWait);
    this.#task.ctx.signal(this.#changed);
    return this.#results.splice(0, count);
  }

  *#wait(maxWait: number = hours(1_000)): Flow {
    if (maxWait > 0) yield* signalWithin(this.#changed, maxWait, this.#task.ctx);
  }

  #noteWritten(position: Position): void {
    const { partition, ctx } = this.#task;
    ctx.update((state) => void (cursorIn(state, partition).written = { ...position }));
  }
}
