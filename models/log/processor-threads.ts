/**
 * Processes a partition with the threads of its member. A partition keeps a thread for a whole batch, including the calls
 * for its messages. A failing message blocks only its own partition: the thread serves the others between its attempts,
 * like a consumer that seeks back and polls again.
 */
import { CallError, hours, reject, type Flow } from '../../sim/index.ts';
import type { ComponentRequest } from '../base/component-request.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { succeeds } from '../base/attempt.ts';
import { isPoison } from '../queue/job-work.ts';
import { sentKeyOf } from '../storage/without-deduplication.ts';
import { committed, noteCommittedAhead, owns } from './group-member.ts';
import { ATTEMPT_TIMEOUT, type NewMessage } from './idempotent-writer.ts';
import { newInstance } from './log-transaction.ts';
import { RETRY_BACKOFF } from './partition-leaders.ts';
import { cursorIn, poll, type Batch } from './partition-reader.ts';
import { Sender } from './processor-sender.ts';
import { endOf, measureThreads, placed, positionAfter, type Task } from './processor-task.ts';

/** The error of the job after which a message is skipped. Its dead letter, if any, has been acknowledged. */
export const OUT_OF_ATTEMPTS = 'out-of-attempts';

/** @throws CallError if an output is rejected permanently. The next call continues after the last written output. */
export function* processWithThreads(task: Task): Flow {
  const { partition, settings, ctx } = task;
  const { transactions, group } = settings;
  const name = transactions && (yield* newInstance(`${group}/${partition}`, { transactions }, ctx));
  if (name !== undefined) yield* placed(task);
  ctx.update((state) => {
    const cursor = cursorIn(state, partition);
    cursor.written ??= { offset: cursor.processed, epoch: cursor.epoch };
    cursor.processed = cursor.written.offset;
    cursor.epoch = cursor.written.epoch;
  });
  const sender = new Sender(task);
  try {
    const sending = transactions && name ? sender.sendInTransactions(name, transactions) : sender.sendSeparately();
    yield* ctx.all([consume(sender, task), sending]);
  } catch (error) {
    releaseThread(task);
    throw error;
  }
}

function* consume(sender: Sender, task: Task): Flow {
  const { partition, generation, settings, ctx } = task;
  while (owns(ctx.state, generation)) {
    yield* sender.untilReady();
    const batch = yield* poll(partition, settings, ctx);
    if (batch.records.length === 0) continue;
    yield* acquireThread(task);
    if (owns(ctx.state, generation)) yield* processBatch(batch, sender, task);
    releaseThread(task);
  }
  sender.close();
}

const turnOf = (partition: string): string => `thread/${partition}`;

function* acquireThread({ partition, settings, ctx }: Task): Flow {
  ctx.update((state) => (state.turns ??= []).push(partition));
  while ((ctx.state.turns ?? []).indexOf(partition) >= settings.threads)
    yield* signalWithin(turnOf(partition), hours(1_000), ctx);
  ctx.update((state) => void (cursorIn(state, partition).busySince = ctx.clock.monotonic));
}

function releaseThread({ partition, settings, ctx }: Task): void {
  const next = ctx.update((state) => {
    cursorIn(state, partition).busySince = null;
    state.turns = (state.turns ?? []).filter((one) => one !== partition);
    return state.turns[settings.threads - 1];
  });
  if (next !== undefined) ctx.signal(turnOf(next));
}

/** No other member will process committed records, so they are finished even if the partition was revoked. */
const mayContinue = ({ generation, settings, ctx }: Task): boolean =>
  settings.commit === 'before' || owns(ctx.state, generation);

function* processBatch(batch: Batch, sender: Sender, task: Task): Flow {
  const { partition, generation, settings, ctx } = task;
  const { records, passed } = batch;
  if (settings.commit === 'before') {
    if (!(yield* committed(partition, generation, endOf(batch), settings, ctx))) return;
    noteCommittedAhead(partition, records, ctx);
  }
  for (const record of records) {
    const { offset, message } = record;
    const outcome = passed.includes(offset) ? 'skipped' : yield* processMessage(message, task);
    if (outcome === 'revoked') return;
    if (!passed.includes(offset)) ctx.announceMessage(outcome === 'done' ? 'finished' : 'dropped', message.id);
    const position = positionAfter(record);
    const id = ctx.update((state) => {
      Object.assign(cursorIn(state, partition), { processed: position.offset, epoch: position.epoch });
      return `${state.session}/${++state.handled}`;
    });
    const hasOutput = outcome === 'done' && settings.via === undefined;
    const output = hasOutput ? { id, key: message.key, body: message.id } : undefined;
    sender.add({ position, output, endsBatch: record === records.at(-1) });
  }
}

/** Each attempt that makes calls or fails is a job in the history. */
function* processMessage({ id, key, body }: NewMessage, task: Task): Flow<'done' | 'skipped' | 'revoked'> {
  const { partition, settings, ctx } = task;
  const { group, via, poison, maxAttempts } = settings;
  const operation = sentKeyOf(id);
  const request: ComponentRequest = { op: 'do', key, value: body as string, operation };
  const isPoisoned = isPoison(operation, poison);
  for (let attempts = 1; mayContinue(task); attempts++) {
    ctx.announceMessage('taken', id);
    yield* whileBusy(work(task), task);
    ctx.narrator?.say(`processes ${sentKeyOf(id)} from ${partition}${attempts > 1 ? ` (attempt ${attempts})` : ''}`);
    if (via === undefined && !isPoisoned) return 'done';
    const job = ctx.invoked({ f: 'process', key: group, input: operation, background: true }, partition);
    try {
      if (via === undefined || isPoisoned) throw reject('poison-message', `${operation} cannot be processed`);
      yield* whileBusy(via.ask(request, ctx), task);
      ctx.completed(job, 'ok');
      return 'done';
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      const isSkipped = attempts >= maxAttempts && (yield* deadLetter(request, task));
      ctx.completed(job, error.definite ? 'fail' : 'info', isSkipped ? OUT_OF_ATTEMPTS : error.code);
      if (isSkipped) return 'skipped';
    }
    if (isPoisoned && maxAttempts === Infinity)
      ctx.update((state) => void (cursorIn(state, partition).blockedBy = operation));
    releaseThread(task);
    yield* ctx.sleep(RETRY_BACKOFF);
    yield* acquireThread(task);
  }
  return 'revoked';
}

function* work({ settings, ctx }: Task): Flow {
  const time = settings.work.sample(ctx.random);
  yield* settings.usesCpu ? ctx.work(time) : ctx.sleep(time);
}

function* whileBusy(step: Flow<unknown>, task: Task): Flow {
  const threads = measureThreads(task);
  threads.addBusy(1);
  try {
    yield* step;
  } finally {
    threads.addBusy(-1);
  }
}

/** Returns false if the dead-letter queue has not accepted the message, which then gets another attempt. */
function* deadLetter(request: ComponentRequest, { settings: { deadLetters }, ctx }: Task): Flow<boolean> {
  if (
    deadLetters !== undefined &&
    !(yield* succeeds(ctx.call(deadLetters, 'ask', request, { timeout: ATTEMPT_TIMEOUT })))
  )
    return false;
  ctx.note(`${request.operation} is ${deadLetters === undefined ? 'dropped' : 'dead-lettered'} after its last attempt`);
  ctx.count(OUT_OF_ATTEMPTS);
  return true;
}
