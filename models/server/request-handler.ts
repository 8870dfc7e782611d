/** The path of a request through a server: admission, queue, CPU work, waiting and downstream calls. */
import {
  CallError,
  reject,
  type Context,
  type Flow,
  type Micros,
  type NodeRef,
  type Op,
  type Sampler,
} from '../../sim/index.ts';
import { declinedBy, isDeclined, type ComponentRequest, type ComponentResponse } from '../base/component-request.ts';
import { isOp, resultOf } from '../base/result-of.ts';
import type { ServiceRequest } from '../base/service-protocol.ts';
import { PolicyChain, type PolicyStates } from '../resilience/chain.ts';
import { Downstream } from './downstream.ts';
import { isAbortable, RequestQueue, type Job } from './request-queue.ts';
import { settingsOf, type RequestCost, type ServerOptions, type ServerSettings } from './server-options.ts';
import type { Guard, ServerState } from './server-state.ts';

type ServerContext = Context<ServerState>;

/** The differences of the software version that handles a request. */
export interface VersionCost {
  /** Replaces the CPU time of every endpoint. */
  readonly service: Sampler | undefined;
  /** Multiplies the CPU time. */
  readonly factor: number;
  /** The fraction of requests that fail in addition to the usual ones. */
  readonly errorRate: number;
}

/** Returns the states of the admission policies. */
const admitted = (state: ServerState): PolicyStates => (state.guard as Guard).states[0] as PolicyStates;

/** Builds the response, including any value that was read downstream. */
function answered(by: string, answer: unknown): ComponentResponse {
  if (isDeclined(answer)) return declinedBy(by);
  const value = (answer as Partial<ComponentResponse> | null | undefined)?.value;
  return value === undefined ? { by } : { by, value };
}

const CONCURRENCY_LIMIT = 'concurrency limit';

const begun = (state: ServerState): number => state.inFlight++;
const ended = (state: ServerState): number => state.inFlight--;

/** Implements the server's flows. Holds configuration only, no simulation state. */
export class RequestHandler {
  readonly queue: RequestQueue;
  private readonly maxInFlight: number;
  private readonly settings: ServerSettings;
  private readonly downstream: Downstream<ServerState>;
  private readonly admission: PolicyChain | undefined;
  /** True if the server uses the CPU's FIFO queue and has no admission policies. */
  private readonly isPlain: boolean;
  private readonly countsKeys: boolean;
  private readonly hasLimits: boolean;

  constructor(options: ServerOptions) {
    this.settings = settingsOf(options);
    this.maxInFlight = this.settings.maxInFlight;
    this.hasLimits = Math.min(this.maxInFlight, this.settings.maxInMemory, this.settings.places) < Infinity;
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
  request(payload: ServiceRequest, asked: boolean, ctx: ServerContext, version?: VersionCost): Flow<ComponentResponse> {
    return this.isPlain && payload.within === undefined
      ? this.plainRequest(payload, asked, ctx, version)
      : this.controlledRequest(payload, asked, ctx, version);
  }

  /** Handles a request without a deadline on a plain server. It is a single flow, because nesting doubles the cost. */
  private *plainRequest(
    payload: ServiceRequest,
    asked: boolean,
    ctx: ServerContext,
    version: VersionCost | undefined,
  ): Flow<ComponentResponse> {
    this.accept(ctx);
    try {
      const cost = this.costOf(payload, version);
      const work = ctx.work(this.workFor(cost, version, ctx));
      yield work;
      resultOf(work);
      if (cost.latency !== undefined) yield* waitFor(cost.latency, ctx);
      failAtTimes(cost, ctx);
      if (declines(cost, payload, ctx)) return this.respond(payload, asked, declinedBy(ctx.self.id), ctx);
      const calls = this.downstream.make({ payload, expires: Infinity, asked }, ctx);
      let answer: unknown;
      if (calls !== undefined && isOp(calls)) {
        yield calls;
        answer = resultOf(calls);
      } else if (calls !== undefined) {
        answer = yield* calls;
      }
      return this.respond(payload, asked, answer, ctx);
    } catch (error) {
      ctx.count('failed');
      throw error;
    } finally {
      ctx.update(ended);
      if (this.hasLimits) this.measure(ctx);
    }
  }

  /** Handles a request that is subject to a deadline, admission policies or a queue in the server's state. */
  private *controlledRequest(
    payload: ServiceRequest,
    asked: boolean,
    ctx: ServerContext,
    version: VersionCost | undefined,
  ): Flow<ComponentResponse> {
    const expires = payload.within === undefined ? Infinity : ctx.clock.monotonic + payload.within;
    this.accept(ctx);
    try {
      const cost = this.costOf(payload, version);
      const job: Job = { amount: this.workFor(cost, version, ctx), cost, payload, expires, asked };
      const served = this.admission === undefined ? this.serve(job, ctx) : this.admit(this.admission, job, ctx);
      yield* isAbortable(job, this.settings) ? ctx.race([served, abortAt(expires, ctx)]) : served;
      return this.respond(payload, asked, job.answer, ctx);
    } catch (error) {
      ctx.count('failed');
      throw error;
    } finally {
      ctx.update(ended);
      if (this.hasLimits) this.measure(ctx);
    }
  }

  /** Counts a request as in progress, or throws if there are too many. */
  private accept(ctx: ServerContext): void {
    const { inFlight } = ctx.state;
    if (inFlight >= this.maxInFlight) throw shed(this.maxInFlight, ctx);
    if (inFlight >= this.settings.maxInMemory) throw outOfMemory(ctx);
    ctx.update(begun);
    if (this.hasLimits) this.measure(ctx);
  }

  private measure(ctx: ServerContext): void {
    const { maxInFlight, maxInMemory, places } = this.settings;
    const { inFlight } = ctx.state;
    if (maxInFlight < Infinity) ctx.resource(CONCURRENCY_LIMIT, maxInFlight).setBusy(inFlight);
    if (maxInMemory < Infinity) ctx.resource('memory', maxInMemory).setBusy(inFlight);
    if (places < Infinity) ctx.gauge('queue limit.size', places);
  }

  private respond(payload: ServiceRequest, asked: boolean, answer: unknown, ctx: ServerContext): ComponentResponse {
    ctx.count('served');
    if (isDeclined(answer)) ctx.count('declined');
    if (this.countsKeys) ctx.count(`served by key{key=${JSON.stringify(payload.key ?? '')}}`);
    return answered(ctx.self.id, asked ? answer : undefined);
  }

  /**
   * Handles a health check. If it is `queued`, it waits for a worker like a request, but does no work. It then reads from
   * each of the `dependencies`, which are targets of downstream calls.
   */
  *probe(queued: boolean, dependencies: readonly NodeRef[], ctx: ServerContext): Flow {
    const check = (): Flow => this.downstream.probe(dependencies, ctx);
    if (queued && this.settings.queuesInState) {
      const job = { amount: 0, cost: this.settings.cost, payload: {}, expires: Infinity, asked: true };
      return yield* this.queue.serve(job, check, ctx);
    }
    if (queued) yield* ctx.work(0);
    yield* check();
  }

  private costOf({ endpoint }: ServiceRequest, version: VersionCost | undefined): RequestCost {
    const { cost: usual, endpoints } = this.settings;
    const cost = endpoint === undefined ? usual : (endpoints.get(endpoint) ?? usual);
    if (version === undefined) return cost;
    const errorRate = 1 - (1 - cost.errorRate) * (1 - version.errorRate);
    return {
      service: version.service ?? cost.service,
      latency: cost.latency,
      errorRate,
      declineRate: cost.declineRate,
    };
  }

  /** Samples the service time, including the slowdown from concurrent work. */
  private workFor({ service }: RequestCost, version: VersionCost | undefined, ctx: ServerContext): Micros {
    const factor = version?.factor ?? 1;
    const amount = service.sample(ctx.random);
    const { slowdown, capacity } = this.settings;
    if (slowdown === undefined) return factor === 1 ? amount : Math.round(amount * factor);
    return Math.round(amount * factor * slowdown(Math.min(capacity, ctx.state.inFlight)));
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

  private serve(job: Job, ctx: ServerContext): Flow {
    return this.settings.queuesInState
      ? this.queue.serve(job, () => this.afterWork(job, ctx), ctx)
      : this.serveOnCpu(job, ctx);
  }

  /** Serves a request that waits in the queue of the CPU. */
  private *serveOnCpu(job: Job, ctx: ServerContext): Flow {
    if (job.expires === Infinity) yield* ctx.work(job.amount);
    else if (isAbortable(job, this.settings)) yield* ctx.interruptibleWork(job.amount);
    else yield* this.workWithin(job.amount, job.expires, ctx);
    yield* this.afterWork(job, ctx);
  }

  private *afterWork(job: Job, ctx: ServerContext): Flow {
    if (job.cost.latency !== undefined) yield* waitFor(job.cost.latency, ctx);
    failAtTimes(job.cost, ctx);
    if (declines(job.cost, job.payload, ctx)) {
      job.answer = declinedBy(ctx.self.id);
      return;
    }
    const calls = this.downstream.make(job, ctx);
    if (calls !== undefined) job.answer = yield* calls;
  }

  /**
   * Does the work, but leaves the queue at the caller's deadline. Work that has started runs to completion and is
   * wasted.
   */
  private *workWithin(amount: Micros, expires: number, ctx: ServerContext): Flow {
    const left = expires - ctx.clock.monotonic;
    const inTime = left > 0 && (yield* ctx.race<boolean>([this.worked(amount, ctx), this.expired(left, ctx)]));
    if (!inTime) throw deadlineExceeded(true, ctx);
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

const waitFor = (latency: Sampler, ctx: ServerContext): Op<void> =>
  ctx.sleep(Math.round(latency.sample(ctx.random) * ctx.slowdown));

function failAtTimes({ errorRate }: RequestCost, ctx: ServerContext): void {
  if (errorRate > 0 && ctx.random.chance(errorRate)) throw reject('error', `${ctx.self.id} failed`);
}

/** Every attempt of a request gets the same answer. */
function declines({ declineRate }: RequestCost, request: Partial<ComponentRequest>, ctx: ServerContext): boolean {
  if (declineRate === 0 || (request.op ?? 'read') === 'read') return false;
  return ctx.chanceFor(request.operation && `declined ${ctx.self.id.split('.')[0]} ${request.operation}`, declineRate);
}

function deadlineExceeded(isDefinite: boolean, ctx: ServerContext): CallError {
  ctx.count('expired');
  return new CallError('timeout', 'expired', `the caller of ${ctx.self.id} has given up`, isDefinite);
}

/** Fails at the deadline. The error is indefinite, because a downstream call may have taken effect. */
function* abortAt(expires: number, ctx: ServerContext): Flow {
  yield* ctx.sleep(Math.max(0, expires - ctx.clock.monotonic));
  throw deadlineExceeded(false, ctx);
}

function shed(limit: number, ctx: ServerContext): CallError {
  ctx.resource(CONCURRENCY_LIMIT, limit).countRejection();
  ctx.count('shed');
  return reject('overloaded', `${ctx.self.id} has ${ctx.state.inFlight} requests in progress`);
}

/** Ends the process, and returns the error of the request that did not fit. */
function outOfMemory(ctx: ServerContext): CallError {
  ctx.count('out-of-memory');
  ctx.exit('out of memory');
  return new CallError('reset', 'reset', `${ctx.self.id} ran out of memory`, false, ctx.self.id);
}
