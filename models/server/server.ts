/**
 * A server: requests queue for a pool of workers, take a service time, and may make downstream calls.
 *
 * With Poisson arrivals and exponential service times it is an M/M/c/K queue, with c workers and K − c queue slots. The
 * default discipline is FIFO. Under overload, a FIFO queue fills with requests whose callers have already timed out,
 * and all the work is wasted. The server can therefore shed load. `maxInFlight` rejects requests on arrival, and
 * `maxQueueTime` rejects those that have waited too long. The latter needs no tuning to the load, and is the measure
 * that Nichols and Jacobson's CoDel also uses.
 *
 * A request that carries `within` (its caller's remaining time) leaves the queue when that has elapsed. This is
 * deadline propagation as in gRPC. It sends durations instead of timestamps, so clocks need not agree.
 *
 * Rejections are definite and cost no work. A crash loses the queue and the work in progress.
 */
import { CallError, checkOptions, defineActor, reject } from '../../sim/index.ts';
import type { Actor, Context, Flow, Micros, NodeOptions, Sampler } from '../../sim/index.ts';
import type { ComponentResponse, ComponentProtocol } from '../base/component-request.ts';
import { PolicyChain, type PolicyStates } from '../resilience/chain.ts';
import { Downstream } from './downstream.ts';
import { RequestQueue, type Job } from './request-queue.ts';
import { SERVER_OPTIONS, settingsOf, type ServerOptions, type ServerSettings } from './server-options.ts';
import type { Guard, ServerState } from './server-state.ts';
import type { ServiceProtocol, ServiceRequest } from '../base/service-protocol.ts';

export type { ServiceProtocol } from '../base/service-protocol.ts';

/** A server accepts `request` and `ask`. Only `ask` returns the downstream response to the caller. */
export interface ServerProtocol extends ServiceProtocol, ComponentProtocol {}

type ServerContext = Context<ServerState>;

/**
 * Returns the node options for a server, including a CPU of the right size: `world.node('s1', serverNode({ servers: 2,
 * queue: 10, serviceTime: exponential({ mean: '10ms' }) }))`.
 * @throws ConfigError if an option is invalid.
 */
export function serverNode(given: ServerOptions = {}): Pick<NodeOptions<ServerState, ServerProtocol>, 'actor' | 'cpu'> {
  const options = checkOptions(given, SERVER_OPTIONS, 'server');
  const { servers, places, queuesInState, discipline } = settingsOf(options);
  // Processor sharing uses one CPU, which runs at the combined speed of all workers.
  const cpus = discipline?.shares === true ? 1 : servers;
  return { actor: server(options), cpu: { servers: cpus, ...(queuesInState ? {} : { queue: places }) } };
}

/**
 * Creates a server with workers, downstream calls and a queue that can be bounded for backpressure and load shedding.
 * Use `serverNode` to also size its CPU. Counters: `served`, `failed`, `shed`, `expired`, `cancelled`, `async-failed`.
 * @throws ConfigError if an option is invalid.
 */
export function server(given: ServerOptions = {}): Actor<ServerState, ServerProtocol> {
  const options = checkOptions(given, SERVER_OPTIONS, 'server');
  const desk = new ServiceDesk(options);
  return defineActor<ServerState, ServerProtocol>({
    role: options.role ?? 'server',
    init: (ctx) => desk.initial(ctx.clock.monotonic),
    on: {
      health: () => ({ ok: true }),
      ...(options.cancellable === true && { cancel: (state, { id }, ctx) => desk.queue.cancel(state, id, ctx) }),
    },
    flows: { request: (payload, ctx) => desk.request(payload, false, ctx) },
    optionalFlows: { ask: (payload, ctx) => desk.request(payload, true, ctx) },
    phase: (state) => (state.inFlight > 0 ? 'serving' : 'idle'),
  });
}

/** Returns the states of the admission policies. */
const admitted = (state: ServerState): PolicyStates => (state.guard as Guard).states[0] as PolicyStates;

/** Builds the response, including any value that was read downstream. */
function answered(by: string, answer: unknown): ComponentResponse {
  const { value } = (answer ?? {}) as Partial<ComponentResponse>;
  return value === undefined ? { by } : { by, value };
}

const begun = (state: ServerState): number => state.inFlight++;
const ended = (state: ServerState): number => state.inFlight--;

/** Implements the server's flows. Holds configuration only, no simulation state. */
class ServiceDesk {
  readonly queue: RequestQueue;
  private readonly service: Sampler;
  private readonly maxInFlight: number;
  private readonly settings: ServerSettings;
  private readonly downstream: Downstream<ServerState>;
  private readonly admission: PolicyChain | undefined;
  /** True if the server uses the CPU's FIFO queue and has no admission policies. */
  private readonly isPlain: boolean;
  private readonly countsKeys: boolean;

  constructor(options: ServerOptions) {
    this.settings = settingsOf(options);
    this.service = this.settings.service;
    this.maxInFlight = this.settings.maxInFlight;
    this.queue = new RequestQueue(this.settings);
    this.downstream = new Downstream(options.calls ?? [], options.parallel ?? false, 1);
    this.admission = options.admission && new PolicyChain(options.admission, 'server.admission');
    this.countsKeys = options.countsKeys === true;
    this.isPlain = !this.settings.queuesInState && this.admission === undefined;
  }

  initial(now: Micros): ServerState {
    const state = this.queue.init();
    if (this.admission === undefined && !this.downstream.isGuarded) return state;
    const { states, ...rest } = this.downstream.init();
    return {
      ...state,
      guard: { booted: now, nextCall: 0, states: [this.admission?.init(now) ?? [], ...states], ...rest },
    };
  }

  /**
   * Handles a request. If `asked` is set, it was an `ask` and returns the response of the last required downstream
   * call.
   */
  *request(payload: ServiceRequest, asked: boolean, ctx: ServerContext): Flow<ComponentResponse> {
    const expires = payload.within === undefined ? Infinity : ctx.clock.monotonic + payload.within;
    if (ctx.state.inFlight >= this.maxInFlight) {
      ctx.count('shed');
      throw reject('overloaded', `${ctx.self.id} has ${ctx.state.inFlight} requests in progress`);
    }
    ctx.update(begun);
    try {
      const amount = this.workFor(ctx);
      let answer: unknown;
      if (this.isPlain && expires === Infinity) {
        // Fast path for the common case, because nested flows would double the cost.
        yield* ctx.work(amount);
        this.failAtTimes(ctx);
        const calls = this.downstream.make({ payload, expires, asked }, ctx);
        if (calls !== undefined) answer = yield* calls;
      } else {
        const job: Job = { amount, payload, expires, asked };
        yield* this.admission === undefined ? this.serve(job, ctx) : this.admit(this.admission, job, ctx);
        ({ answer } = job);
      }
      ctx.count('served');
      if (this.countsKeys) ctx.count(`served by key{key=${JSON.stringify(payload.key ?? '')}}`);
      return asked ? answered(ctx.self.id, answer) : { by: ctx.self.id };
    } catch (error) {
      ctx.count('failed');
      throw error;
    } finally {
      ctx.update(ended);
    }
  }

  /** Samples the service time, including the slowdown from concurrent work. */
  private workFor(ctx: ServerContext): Micros {
    const amount = this.service.sample(ctx.random);
    const { slowdown, capacity } = this.settings;
    if (slowdown === undefined) return amount;
    return Math.round(amount * slowdown(Math.min(capacity, ctx.state.inFlight)));
  }

  private *admit(admission: PolicyChain, job: Job, ctx: ServerContext): Flow {
    const { payload, expires } = job;
    const scope = { expires, attempt: 0, priority: payload.priority ?? 0, key: payload.key ?? '' };
    yield* admission.run((now) => this.serveWithin(now.expires, job, ctx), scope, ctx, admitted);
  }

  private *serveWithin(expires: number, job: Job, ctx: ServerContext): Flow {
    const served: Job = { ...job, expires };
    yield* this.serve(served, ctx);
    job.answer = served.answer;
  }

  private *serve(job: Job, ctx: ServerContext): Flow {
    if (this.settings.queuesInState) {
      yield* this.queue.serve(job, () => this.afterWork(job, ctx), ctx);
      return;
    }
    if (job.expires === Infinity) yield* ctx.work(job.amount);
    else yield* this.workWithin(job.amount, job.expires, ctx);
    yield* this.afterWork(job, ctx);
  }

  private *afterWork(job: Job, ctx: ServerContext): Flow {
    this.failAtTimes(ctx);
    const calls = this.downstream.make(job, ctx);
    if (calls !== undefined) job.answer = yield* calls;
  }

  private failAtTimes(ctx: ServerContext): void {
    const { errorRate } = this.settings;
    if (errorRate > 0 && ctx.random.chance(errorRate)) throw reject('error', `${ctx.self.id} failed`);
  }

  /**
   * Does the work, but leaves the queue at the caller's deadline. Work that has started runs to completion and is
   * wasted.
   */
  private *workWithin(amount: Micros, expires: number, ctx: ServerContext): Flow {
    const left = expires - ctx.clock.monotonic;
    const inTime = left > 0 && (yield* ctx.race<boolean>([this.worked(amount, ctx), this.expired(left, ctx)]));
    if (inTime) return;
    ctx.count('expired');
    throw new CallError('timeout', 'expired', `the caller of ${ctx.self.id} has given up`, true);
  }

  private *worked(amount: Micros, ctx: ServerContext): Flow<boolean> {
    yield* ctx.work(amount);
    return true;
  }

  private *expired(left: Micros, ctx: ServerContext): Flow<boolean> {
    yield* ctx.sleep(left);
    return false;
  }
}
