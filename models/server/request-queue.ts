/**
 * A server's request queue when it is kept in the actor's state, which supports any discipline, queue timeouts and
 * cancellation. Each request leaves exactly once: served, dropped, rejected, cancelled or timed out.
 *
 * Metrics for the run summary: the gauges `threads.size`, `threads.busy` and `threads.queue`, and the histogram
 * `threads.wait` (µs).
 */
import { CallError, NEVER, reject, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import { removeTicket, type QueueDiscipline, type QueuedRequest } from './discipline.ts';
import { firstComeFirstServed } from './first-come-first-served.ts';
import { SharedProcessor } from './shared-processor.ts';
import type { RequestCost, ServerSettings } from './server-options.ts';
import type { RequestNames, ServerState } from './server-state.ts';
import type { ServiceProtocol, ServiceRequest } from '../base/service-protocol.ts';

type ServerContext = Context<ServerState>;

/** A request to be served. */
export interface Job {
  readonly payload: ServiceRequest;
  readonly amount: Micros;
  readonly cost: RequestCost;
  /** The caller's deadline on the node's clock, or `Infinity`. */
  readonly expires: number;
  /** Whether the request was an `ask`. */
  readonly asked: boolean;
  /** The response of the last downstream call, once it has finished. */
  answer?: unknown;
}

/** Returns whether a request stops at its deadline, even if its work has started. */
export const isAbortable = ({ expires }: Job, { abortsAtDeadline }: ServerSettings): boolean =>
  abortsAtDeadline && expires !== Infinity;

/** The timeout for waits that have no limit. */
const WITHOUT_END = NEVER / 16;
const REMEMBERED = 1_000;
const UNTICKETED = -1;
const SERVED = -1;

/** Holds configuration only, no simulation state. */
export class RequestQueue {
  readonly discipline: QueueDiscipline;
  private readonly settings: ServerSettings;
  private readonly processor: SharedProcessor | undefined;

  constructor(settings: ServerSettings) {
    this.settings = settings;
    this.discipline = settings.discipline ?? (firstComeFirstServed() as QueueDiscipline);
    this.processor = this.discipline.shares === true ? new SharedProcessor(settings.servers) : undefined;
  }

  /** Returns the state of a server with an empty queue. */
  init(): ServerState {
    return {
      inFlight: 0,
      busy: 0,
      queue: this.discipline.init(),
      nextTicket: 0,
      ...(this.discipline.preempts === undefined ? {} : { running: [] }),
      ...(this.processor === undefined ? {} : { shared: this.processor.init() }),
      ...(this.settings.cancellable ? { names: { tickets: new Map<string, number>(), cancelled: [] } } : {}),
    };
  }

  /** Queues a request, does its work and then runs `rest`. With a thread pool, it holds its thread during `rest`. */
  *serve(job: Job, rest: () => Flow, ctx: ServerContext): Flow {
    const { id } = job.payload;
    if (id !== undefined && this.settings.cancellable) this.refuseCancelled(id, ctx);
    const maxWait = this.maxWait(job, ctx);
    if (this.processor !== undefined) {
      yield* this.share(this.processor, job, maxWait, ctx);
      yield* rest();
      return;
    }
    const item = ctx.update((state) => this.itemOf(state, job, ctx));
    const ticket = ctx.update((state) => this.enter(state, item, id, false, ctx));
    if (ticket !== SERVED) yield* this.turn(ticket, maxWait, id, ctx);
    ctx.observe('threads.wait', ctx.clock.monotonic - item.arrived);
    this.begun(job.payload, ctx);
    yield* this.work(item, isAbortable(job, this.settings), rest, ctx);
  }

  private maxWait({ expires, cost, payload }: Job, ctx: ServerContext): Micros {
    const { maxQueueTime, maxWait } = this.settings;
    const now = ctx.clock.monotonic;
    const needed = this.settings.dropsLateRequests ? Math.round(cost.service.mean + (cost.latency?.mean ?? 0)) : 0;
    let wait = Math.min(maxQueueTime, expires - needed - now, WITHOUT_END);
    if (maxWait !== undefined) wait = Math.min(wait, maxWait.sample(ctx.random));
    if (this.discipline.patience !== undefined) {
      wait = Math.min(
        wait,
        ctx.update((state) => this.discipline.patience?.(state.queue, now, payload.priority) ?? WITHOUT_END),
      );
    }
    return Math.max(0, wait);
  }

  private itemOf(state: ServerState, { payload, amount, expires }: Job, ctx: ServerContext): QueuedRequest {
    return {
      // Without pre-emption, only requests that queue need a ticket.
      ticket: this.discipline.preempts === undefined ? UNTICKETED : state.nextTicket++,
      arrived: ctx.clock.monotonic,
      work: amount,
      priority: payload.priority ?? 0,
      flow: payload.key ?? '',
      expires: Math.min(expires, NEVER),
    };
  }

  /** Waits until a worker is free for a queued request. */
  private *turn(ticket: number, maxWait: Micros, id: string | undefined, ctx: ServerContext): Flow {
    let ended: unknown = 'given up';
    const endWait = ctx.beginWait('threads.wait', ticket);
    try {
      ended = yield* ctx.wait(`turn ${ticket}`, maxWait);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    } finally {
      endWait();
      ctx.update((state) => {
        if (id !== undefined) state.names?.tickets.delete(id);
        if (ended === 'given up') this.giveUp(state, ticket, ctx);
      });
    }
    if (ended === 'given up' || ended === 'dropped') {
      ctx.count('shed');
      throw reject('queue-timeout', `queued at ${ctx.self.id} for too long`);
    }
    if (ended === 'cancelled') throw reject('cancelled', `${id} was cancelled`);
  }

  /**
   * Returns SERVED if a worker is available, and otherwise queues the request and returns its ticket. A pre-empted
   * request keeps its position.
   */
  private enter(
    state: ServerState,
    item: QueuedRequest,
    id: string | undefined,
    isBack: boolean,
    ctx: ServerContext,
  ): number {
    const { capacity, places } = this.settings;
    if (state.busy < capacity) {
      state.busy++;
      this.runs(state, item);
      this.measureThreads(state, ctx);
      return SERVED;
    }
    const victim = this.victim(state, item);
    if (victim !== undefined) {
      removeTicket(state.running ?? [], victim.ticket);
      this.runs(state, item);
      ctx.signal(`stop ${victim.ticket}`);
      return SERVED;
    }
    const length = this.discipline.length(state.queue);
    if (length >= places && !isBack && !this.displaceFor(state, item, ctx)) {
      ctx.count('shed');
      ctx.resource('queue limit', places).countRejection();
      throw new CallError('overloaded', 'queue-full', `${ctx.self.id} has ${length} requests queued`, true);
    }
    const ticket = item.ticket === UNTICKETED ? state.nextTicket++ : item.ticket;
    this.discipline.enter(state.queue, { ...item, ticket }, ctx.clock.monotonic);
    ctx.narrator?.say(`queues a request, because all ${capacity} threads are in use`);
    if (id !== undefined) state.names?.tickets.set(id, ticket);
    this.measure(state, ctx);
    return ticket;
  }

  /** Returns whether the discipline has dropped a request to make room for this one. */
  private displaceFor(state: ServerState, item: QueuedRequest, ctx: ServerContext): boolean {
    const displaced = this.discipline.displace?.(state.queue, item, ctx.clock.monotonic) ?? [];
    for (const { ticket } of displaced) ctx.signal(`turn ${ticket}`, 'dropped');
    return displaced.length > 0;
  }

  private runs(state: ServerState, item: QueuedRequest): void {
    state.running?.push(item);
  }

  /** Selects the running request to pre-empt: the most recent among the least important. */
  private victim(state: ServerState, item: QueuedRequest): QueuedRequest | undefined {
    const { discipline } = this;
    const weaker = (one: QueuedRequest, other: QueuedRequest): boolean =>
      discipline.preempts?.(other, one) === true ||
      (discipline.preempts?.(one, other) === false && one.ticket > other.ticket);
    let victim: QueuedRequest | undefined;
    for (const running of state.running ?? []) {
      if (discipline.preempts?.(item, running) !== true) continue;
      if (victim === undefined || weaker(running, victim)) victim = running;
    }
    return victim;
  }

  /**
   * Removes a request whose wait timed out. If it was granted a worker at the same instant, the worker goes to the next
   * request.
   */
  private giveUp(state: ServerState, ticket: number, ctx: ServerContext): void {
    if (this.discipline.leave(state.queue, ticket)) this.measure(state, ctx);
    else this.release(state, ticket, ctx);
  }

  /** Cancels the other copy of a tied request. */
  private begun({ id, tie }: ServiceRequest, ctx: ServerContext): void {
    if (id !== undefined && tie !== undefined) ctx.send(tie as NodeRef<ServiceProtocol>, 'cancel', { id });
  }

  private *work(item: QueuedRequest, mayStop: boolean, rest: () => Flow, ctx: ServerContext): Flow {
    const { holdsThread } = this.settings;
    try {
      if (this.discipline.preempts === undefined)
        yield* mayStop ? ctx.interruptibleWork(item.work) : ctx.work(item.work);
      else yield* this.workInPieces(item, ctx);
      if (holdsThread) yield* rest();
    } finally {
      ctx.update((state) => this.release(state, item.ticket, ctx));
    }
    if (!holdsThread) yield* rest();
  }

  /** Does pre-emptible work, which resumes where it stopped when the request gets a worker again. */
  private *workInPieces(item: QueuedRequest, ctx: ServerContext): Flow {
    let left = item.work;
    for (;;) {
      if (ctx.state.running?.some((one) => one.ticket === item.ticket) === true) {
        const work = ctx.interruptibleWork(left);
        yield* ctx.race<unknown>([work, ctx.wait(`stop ${item.ticket}`, WITHOUT_END)]);
        left = work.left;
        if (left === 0) return;
      }
      const remainder = { ...item, work: left };
      const ticket = ctx.update((state) => this.enter(state, remainder, undefined, true, ctx));
      if (ticket !== SERVED) yield* this.turn(ticket, WITHOUT_END, undefined, ctx);
    }
  }

  /** Frees a worker and starts the next request. */
  release(state: ServerState, ticket: number, ctx: ServerContext): void {
    // A more important request has already taken this worker.
    if (state.running !== undefined && !removeTicket(state.running, ticket)) return;
    state.busy--;
    while (state.busy < this.settings.capacity) {
      const { serve, drop } = this.discipline.next(state.queue, ctx.clock.monotonic);
      for (const dropped of drop) ctx.signal(`turn ${dropped.ticket}`, 'dropped');
      if (serve === undefined) break;
      state.busy++;
      this.runs(state, serve);
      ctx.signal(`turn ${serve.ticket}`);
    }
    this.measure(state, ctx);
  }

  private measure(state: ServerState, ctx: ServerContext): void {
    const length = this.discipline.length(state.queue);
    ctx.gauge('queue', length);
    ctx.gauge('threads.queue', length);
    this.measureThreads(state, ctx);
  }

  /** Reports the thread pool's gauges. Without a pool, the workers are cores, which the CPU measures itself. */
  private measureThreads(state: ServerState, ctx: ServerContext): void {
    const { holdsThread, capacity } = this.settings;
    if (!holdsThread || capacity === Infinity) return;
    ctx.gauge('threads.size', capacity);
    ctx.gauge('threads.busy', state.busy);
  }

  private refuseCancelled(id: string, ctx: ServerContext): void {
    const known = ctx.update((state) => {
      const { cancelled } = state.names as RequestNames;
      const at = cancelled.indexOf(id);
      if (at >= 0) cancelled.splice(at, 1);
      return at >= 0;
    });
    if (known) throw reject('cancelled', `${id} was cancelled`);
  }

  /** Cancels a queued request. If it has not arrived yet, it will be rejected on arrival. */
  cancel(state: ServerState, id: string, ctx: ServerContext): void {
    const { tickets, cancelled } = state.names as RequestNames;
    const ticket = tickets.get(id);
    if (ticket === undefined) {
      cancelled.push(id);
      if (cancelled.length > REMEMBERED) cancelled.shift();
    } else if (this.discipline.leave(state.queue, ticket)) {
      ctx.count('cancelled');
      this.measure(state, ctx);
      ctx.signal(`turn ${ticket}`, 'cancelled');
    }
  }

  private *share(processor: SharedProcessor, job: Job, maxWait: Micros, ctx: ServerContext): Flow {
    const ticket = ctx.update((state) => {
      const present = processor.present(state);
      if (present >= this.settings.places + this.settings.servers) {
        ctx.count('shed');
        ctx.resource('queue limit', this.settings.places).countRejection();
        throw new CallError('overloaded', 'queue-full', `${ctx.self.id} has ${present} requests in service`, true);
      }
      return processor.join(state, job.amount, ctx);
    });
    let done = false;
    try {
      yield* ctx.wait(`turn ${ticket}`, maxWait);
      done = true;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('shed');
      throw reject('queue-timeout', `in service at ${ctx.self.id} for too long`);
    } finally {
      if (!done) ctx.update((state) => processor.leave(state, ticket, ctx));
    }
  }
}
