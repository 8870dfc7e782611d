/**
 * A work queue, in the terms of Amazon SQS. Producers publish messages, and consumers pull, process and acknowledge
 * them.
 *
 * **At-least-once.** An acknowledged publish is delivered until a consumer acknowledges it. After `maxAttempts`
 * deliveries it moves to the dead-letter queue. A delivery that is not acknowledged within the visibility timeout goes
 * to the next consumer that asks. The first consumer may only be slow, and then both process the message. Its late
 * acknowledgement still counts until the redelivery, except in a message group. Consumers can extend the timeout, and
 * can deduplicate by message id (queue-consumer.ts).
 *
 * **Order.** Messages are ordered by priority, then arrival, but redelivery breaks this order. A message group is FIFO:
 * while one message is in flight the rest of its group waits, and a redelivered message goes first. A poison message
 * therefore blocks its group until it is dead-lettered.
 *
 * **At-most-once.** A message is finished as soon as it is delivered. It is lost if its consumer crashes or the
 * response is lost.
 *
 * Duplicated requests have no effect. This includes `receive`, which would otherwise hand out a second message that no
 * consumer sees (like SQS's receive request attempt ids). The last request of each session is only kept in memory, so a
 * duplicate after a broker crash costs one visibility timeout.
 *
 * A generic `ask` request is enqueued with its idempotency key as the message id, for a worker to process
 * (queue-worker.ts). Without `deduplication`, the id is derived from the key and differs for each request.
 *
 * These guarantees hold across broker crashes as far as the journal is synced before each response (`fsync`).
 * Simplifications: there is one broker with one queue, the journal is never compacted, and a broker crash ends all
 * deliveries in flight.
 */
import { copyOf, defineModel, ms, reject, type Actor, type Flow, type Micros } from '../../sim/internal.ts';
import type { ClockName } from '../base/clock-option.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { signalBefore } from '../base/wait-for-signal.ts';
import { deadLetter, forwardDeadLetters } from './dead-letters.ts';
import { indexOf, resetIndex } from './queue-index.ts';
import { settingsOf, type Settings, type WorkQueueOptions } from './queue-options.ts';
import type {
  MessageBody,
  PublishRequest,
  QueueDepthProtocol,
  QueueProtocol,
  ReceiveRequest,
} from './queue-protocol.ts';
import {
  dequeue,
  emptyQueue,
  enqueue,
  finishedWith,
  journal,
  mostPreferred,
  recoveredQueue,
  type Delivered,
  type LastReceive,
  type QueueContext,
  type QueuedMessage,
  type QueueState,
} from './queue-state.ts';

export type { MessageBody, PublishRequest, QueueProtocol, ReceiveRequest, WorkQueueOptions };

const ARRIVED = 'arrived';
const FLUSHED = 'flushed';
const ROOM = 'room';
const DUPLICATE = 'duplicate delivery';
const WALL_CLOCK_POLL = ms(100);

/**
 * Creates a message queue broker with visibility timeouts, a dead-letter queue, priorities, FIFO message groups and
 * backpressure.
 *
 * Other names: job queue, task queue, messageQueue.
 *
 * Metrics: the counters `queue.enqueued`, `queue.rejected` and `queue.dead-lettered`,
 * the histogram `queue.delay` (µs from enqueue to first delivery), and the
 * gauges `waiting` (the queue length), `queue.undelivered` (messages that were never delivered) and `queue.oldestAt`
 * (when the oldest of those was enqueued, in µs).
 *
 * @throws ConfigError if an option is invalid.
 */
export function workQueue(given: WorkQueueOptions = {}): Actor<QueueState, QueueProtocol> {
  const settings = settingsOf(given);
  return defineModel<QueueState, QueueProtocol & QueueDepthProtocol>({
    role: 'broker',
    ...(settings.mayDuplicate && { faultPoints: [DUPLICATE] }),
    vocabulary: {
      state: ['ready', 'inFlight', 'dead', 'finished', 'broken'],
      hidden: ['asks', 'sequence'],
      messages: {
        publish: 'message[ {id}]',
        receive: 'poll for messages',
        acknowledge: 'acknowledgement[ of {id}]',
        extend: 'visibility extension[ of {id}]',
      },
    },
    init(ctx) {
      resetIndex(ctx.self);
      return emptyQueue();
    },
    recover(disk, ctx) {
      resetIndex(ctx.self);
      const state = recoveredQueue(disk, settings.dedupeWindow, ctx);
      settings.delay.recovered(state.known, ctx);
      ctx.gauge('waiting', state.ready.length);
      measureLength(state, settings.capacity, ctx);
      return state;
    },
    start(_state, ctx) {
      if (settings.fsync === 'group') ctx.setTimer('flush', settings.groupEvery);
      if (settings.deadLetterQueue !== undefined)
        ctx.spawn(forwardDeadLetters(settings.deadLetterQueue, () => durable(settings, ctx), ctx));
    },
    flows: {
      publish: (request, ctx) =>
        publish(request.isRequest === true ? asMessage(request, settings, ctx) : request, settings, ctx),
      receive: (request, ctx) => receive(request, settings, ctx),
      *acknowledge({ id, receipt }, ctx) {
        yield* handled(settings, ctx);
        ctx.update((state) => finish(state, id, receipt, settings, ctx));
        yield* durable(settings, ctx);
      },
    },
    optionalFlows: { ask: (asked, ctx) => ask(asked, settings, ctx), depth: (_request, ctx) => depth(settings, ctx) },
    controlMessages: ['health', 'depth'],
    on: {
      extend: (state, request, ctx) => extend(state, request, settings, ctx),
    },
    timers: {
      visibility: (state, ctx) => redeliver(state, settings, ctx),
      flush(_state, ctx) {
        ctx.setTimer('flush', settings.groupEvery);
        if (ctx.disk.unsynced > 0) ctx.spawn(flush(ctx));
      },
    },
    phase: (state) => (state.broken ? 'broken' : 'broker'),
  });
}

const stop = (state: QueueState): void => {
  state.broken = true;
};

/** Waits until all writes so far are durable, if the fsync policy requires it. */
function* durable({ fsync }: Settings, ctx: QueueContext): Flow {
  if (fsync === 'always') yield* syncOrStop(ctx, stop);
  if (fsync === 'group') {
    const mine = ctx.state.written;
    while (ctx.state.synced < mine && !ctx.state.broken) yield* ctx.wait(FLUSHED);
  }
  if (ctx.state.broken) throw reject('disk-failed', 'the disk of the broker has failed', undefined, false);
}

/** Syncs the records written so far. Records written during the fsync wait for the next one. */
function* flush(ctx: QueueContext): Flow {
  const { written } = ctx.state;
  try {
    yield* syncOrStop(ctx, stop);
    ctx.update((state) => {
      state.synced = Math.max(state.synced, written);
    });
  } finally {
    ctx.signal(FLUSHED);
  }
}

/** Spends the broker's CPU time for one message. */
function* handled({ serviceTime }: Settings, ctx: QueueContext): Flow {
  if (serviceTime !== undefined) yield* ctx.work(serviceTime.sample(ctx.random));
}

function* depth(settings: Settings, ctx: QueueContext): Flow<number> {
  yield* handled(settings, ctx);
  return lengthOf(ctx.state, ctx);
}

function* publish(given: PublishRequest, settings: Settings, ctx: QueueContext): Flow {
  yield* handled(settings, ctx);
  const group = settings.ordered ? (given.body as Partial<MessageBody> | undefined)?.key : undefined;
  const request = group === undefined ? given : { ...given, group, priority: 0 };
  yield* accepted(request, settings, ctx);
  yield* durable(settings, ctx);
  ctx.announceMessage('stored', request.id);
  if (settings.fsync === 'never') ctx.narrator?.say(`acknowledges ${nameOf(request)} without fsync`);
  wakeConsumers(ctx);
}

/**
 * Enqueues a generic request; a read enqueues nothing. Request priorities are negated, because 0 is the most urgent
 * request priority while the queue delivers higher values first.
 */
function* ask(asked: ComponentRequest, settings: Settings, ctx: QueueContext): Flow<ComponentResponse> {
  const { op, operation = newIdempotencyKey(ctx), key, value, endpoint, priority = 0 } = asked;
  if (op === 'read') return { by: ctx.self.id };
  const body: MessageBody = {
    op,
    ...(key === undefined ? {} : { key }),
    ...(value === undefined ? {} : { value }),
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(priority === 0 ? {} : { priority }),
  };
  const request = { id: operation, body, priority: priority === 0 ? 0 : -priority };
  yield* publish(asMessage(request, settings, ctx), settings, ctx);
  return { by: ctx.self.id };
}

/** Without deduplication, the message of a request gets its own id, and its body keeps the idempotency key. */
function asMessage(request: PublishRequest, { deduplication }: Settings, ctx: QueueContext): PublishRequest {
  if (deduplication) return request;
  const { id: operation } = request;
  const { op, ...rest } = request.body as Partial<MessageBody>;
  const body = { ...(op === undefined ? {} : { op }), operation, ...rest };
  return { ...request, id: `${operation}/${ctx.random.int(2 ** 32)}`, body };
}

/** Enqueues a message, waiting up to `fullWait` for space. */
function* accepted(request: PublishRequest, settings: Settings, ctx: QueueContext): Flow {
  const deadline = ctx.clock.monotonic + settings.fullWait;
  for (;;) {
    if (ctx.update((state) => accept(state, request, settings, ctx))) return;
    if (yield* signalBefore(ROOM, deadline, ctx)) continue;
    ctx.count('queue.rejected');
    throw reject('queue-full', 'the queue is full');
  }
}

/** Enqueues a message unless it is a duplicate. Returns false if the queue is full. */
function accept(
  state: QueueState,
  { id, body, priority = 0, group = '' }: PublishRequest,
  { capacity, priorities, delay }: Settings,
  ctx: QueueContext,
): boolean {
  if (state.broken) throw reject('disk-failed');
  if (group !== '' && priority !== 0)
    throw reject('group-priority', `${id} is in the FIFO group ${group}, so it cannot have a priority`);
  if (state.known.has(id) || state.finished.has(id)) {
    ctx.narrator?.say(`drops a duplicate of ${id}`);
    return true;
  }
  if (lengthOf(state, ctx) >= capacity) return false;
  const message: QueuedMessage = {
    id,
    body,
    priority: priorities ? priority : 0,
    group,
    sequence: state.arrivals + 1,
    attempts: 0,
  };
  journal(state, { event: 'published', message }, ctx);
  state.known.add(id);
  state.arrivals++;
  enqueue(state.ready, message);
  ctx.narrator?.say(`enqueues ${nameOf(message)}`);
  ctx.gauge('waiting', state.ready.length);
  measureLength(state, capacity, ctx);
  delay.enqueued(id, ctx);
  ctx.announceMessage('enqueued', id);
  return true;
}

/** Returns the id that the producer knows. Without deduplication, the queue's own id has a random suffix. */
const nameOf = ({ id, body }: Pick<PublishRequest, 'id' | 'body'>): string =>
  (body as Partial<MessageBody> | undefined)?.operation ?? id;

const lengthOf = ({ ready }: QueueState, ctx: QueueContext): number => ready.length + indexOf(ctx.self).inFlight;

function measureLength(state: QueueState, capacity: number, ctx: QueueContext): void {
  if (capacity < Infinity) ctx.resource('queue limit', capacity).setBusy(lengthOf(state, ctx));
}

/**
 * Wakes only as many waiting receives as there are messages to deliver. All wake if one of them may be a duplicate, which
 * gets the response of its twin.
 */
function wakeConsumers(ctx: QueueContext): void {
  const index = indexOf(ctx.self);
  if (ctx.clock.monotonic <= index.overlapsUntil) return ctx.signal(ARRIVED);
  ctx.signalWhile(ARRIVED, () => {
    const { ready, broken } = ctx.state;
    return broken || index.firstFree(ready) < ready.length;
  });
}

function* receive(request: ReceiveRequest, settings: Settings, ctx: QueueContext): Flow<Delivered | undefined> {
  const deadline = ctx.clock.monotonic + request.wait;
  const last = request.asks && ctx.state.sessions[request.asks.session];
  indexOf(ctx.self).received(deadline, last?.answer === 'waits');
  let otherwise: 'waits' | 'none' = 'waits';
  for (;;) {
    const answer = ctx.update((state) => answerNow(state, request, settings, ctx) ?? noted(state, request, otherwise));
    if (answer === 'none') return undefined;
    if (answer !== 'waits') {
      yield* handled(settings, ctx);
      if (settings.delivery === 'at-most-once') yield* durable(settings, ctx);
      return answer;
    }
    if (!(yield* signalBefore(ARRIVED, deadline, ctx))) otherwise = 'none';
  }
}

/** Returns the earlier response to a duplicate request, or else the next message if there is one. */
function answerNow(
  state: QueueState,
  request: ReceiveRequest,
  settings: Settings,
  ctx: QueueContext,
): Exclude<LastReceive['answer'], 'waits'> | undefined {
  const { asks } = request;
  const last = asks === undefined ? undefined : state.sessions[asks.session];
  if (asks !== undefined && last !== undefined && asks.seq <= last.seq) {
    if (asks.seq < last.seq) return 'none';
    if (last.answer !== 'waits') return copyOf(last.answer) as Delivered | 'none';
  }
  const delivered = deliver(state, request, settings, ctx);
  measureLength(state, settings.capacity, ctx);
  return delivered === undefined ? undefined : noted(state, request, delivered);
}

function noted<A extends LastReceive['answer']>({ sessions }: QueueState, { asks }: ReceiveRequest, answer: A): A {
  if (asks !== undefined) sessions[asks.session] = { seq: asks.seq, answer: copyOf(answer) as A };
  return answer;
}

/** Returns the index of the next message to deliver, after dead-lettering messages that have used up their attempts. */
function nextPlace(state: QueueState, maxAttempts: number, prefers: readonly string[], ctx: QueueContext): number {
  for (;;) {
    const at = mostPreferred(state.ready, prefers) ?? indexOf(ctx.self).firstFree(state.ready);
    const next = state.ready[at];
    if (next === undefined || next.attempts < maxAttempts || !deadLetter(state, copyOf(next), ctx)) return at;
    ctx.narrator?.say(`dead-letters ${nameOf(next)} after attempt ${next.attempts}`);
    dequeue(state.ready, at);
    ctx.gauge('waiting', state.ready.length);
    delete state.lapsed[next.id];
    ctx.signal(ROOM);
  }
}

function deliver(
  state: QueueState,
  { consumer, prefers = [] }: ReceiveRequest,
  { visibilityTimeout, clock, delivery, dedupeWindow, maxAttempts, delay }: Settings,
  ctx: QueueContext,
): Delivered | undefined {
  if (state.broken) throw reject('disk-failed');
  const at = nextPlace(state, maxAttempts, prefers, ctx);
  const next = state.ready[at];
  if (next === undefined) return undefined;
  if (delivery === 'at-most-once') {
    journal(state, { event: 'finished', id: next.id }, ctx);
    ctx.narrator?.say(`delivers ${nameOf(next)} to ${consumer} and deletes it at once`);
    dequeue(state.ready, at);
    ctx.gauge('waiting', state.ready.length);
    delay.delivered(next.id, ctx);
    finishedWith(state, next.id, dedupeWindow);
    ctx.signal(ROOM);
    return { id: next.id, body: copyOf(next.body), receipt: ++state.receipts, attempt: 1 };
  }
  // This record is not synced, because losing it in a crash only allows one extra delivery.
  journal(state, { event: 'delivered', id: next.id }, ctx);
  dequeue(state.ready, at);
  ctx.gauge('waiting', state.ready.length);
  delay.delivered(next.id, ctx);
  ctx.announceMessage('taken', next.id);
  const message: QueuedMessage = { ...copyOf(next), attempts: next.attempts + 1 };
  ctx.narrator?.say(
    `delivers ${nameOf(next)} to ${consumer}${message.attempts > 1 ? ` again (attempt ${message.attempts})` : ''}`,
  );
  const receipt = ++state.receipts;
  delete state.lapsed[next.id];
  state.inFlight[message.id] = { message, consumer, receipt, visibleAt: ctx.clock[clock] + visibilityTimeout };
  indexOf(ctx.self).delivered(message);
  if (!ctx.timerArmed('visibility')) checkVisibilityIn(visibilityTimeout, clock, ctx);
  return { id: message.id, body: copyOf(message.body), receipt, attempt: message.attempts };
}

function finish(
  state: QueueState,
  id: string,
  receipt: number,
  { dedupeWindow, capacity, mayDuplicate, maxAttempts, clock }: Settings,
  ctx: QueueContext,
): void {
  if (state.broken) throw reject('disk-failed');
  if (state.finished.has(id)) return;
  const delivery = state.inFlight[id];
  const valid = delivery?.receipt ?? state.lapsed[id];
  if (valid !== receipt) throw reject('expired', `receipt ${receipt} of ${id} is not valid any more`);
  if (mayDuplicate && delivery?.message.attempts === 1 && maxAttempts > 1 && ctx.faultPoint(DUPLICATE)) {
    ctx.narrator?.say(`fails to delete a copy of ${nameOf(delivery.message)}, which its consumer has acknowledged`);
    state.inFlight[id] = { ...delivery, visibleAt: ctx.clock[clock] };
    return checkVisibilityIn(0, clock, ctx);
  }
  journal(state, { event: 'finished', id }, ctx);
  ctx.narrator?.say(`deletes ${delivery ? nameOf(delivery.message) : id}, which its consumer has acknowledged`);
  const group = delivery?.message.group ?? '';
  if (delivery === undefined) {
    state.ready = state.ready.filter((message) => message.id !== id);
    ctx.gauge('waiting', state.ready.length);
  } else indexOf(ctx.self).ended(delivery.message);
  delete state.inFlight[id];
  delete state.lapsed[id];
  finishedWith(state, id, dedupeWindow);
  measureLength(state, capacity, ctx);
  ctx.signal(ROOM);
  // The next message of the group can now be delivered.
  if (group !== '' && state.ready.length > 0) wakeConsumers(ctx);
}

function extend(
  state: QueueState,
  { id, receipt }: { readonly id: string; readonly receipt: number },
  { visibilityTimeout, clock }: Settings,
  ctx: QueueContext,
): void {
  const delivery = state.inFlight[id];
  if (delivery?.receipt !== receipt) return;
  state.inFlight[id] = { ...delivery, visibleAt: ctx.clock[clock] + visibilityTimeout };
}

/** Timers do not follow a jump of the wall clock, so a broker on that clock polls its deadlines. */
function checkVisibilityIn(delay: Micros, clock: ClockName, ctx: QueueContext): void {
  ctx.setTimer('visibility', clock === 'wall' ? Math.min(delay, WALL_CLOCK_POLL) : delay);
}

/** Requeues the messages whose visibility timeout has expired. */
function redeliver(state: QueueState, { clock }: Settings, ctx: QueueContext): void {
  const now = ctx.clock[clock];
  let next = Infinity;
  for (const [id, { message, receipt, visibleAt }] of Object.entries(state.inFlight)) {
    if (visibleAt > now) {
      next = Math.min(next, visibleAt);
      continue;
    }
    delete state.inFlight[id];
    indexOf(ctx.self).requeued(message);
    if (message.group === '') state.lapsed[id] = receipt;
    ctx.narrator?.say(`requeues ${nameOf(message)}, which was not acknowledged within the visibility timeout`);
    enqueue(state.ready, message);
  }
  ctx.gauge('waiting', state.ready.length);
  if (next < Infinity) checkVisibilityIn(next - now, clock, ctx);
  if (state.ready.length > 0) wakeConsumers(ctx);
}
