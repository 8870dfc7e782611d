/** The API of an actor: its own node, and messaging. A handler cannot reach any other part of the engine. */
import { SimulationError } from '../../base/errors.ts';
import { parseDuration, type Duration, type Micros } from '../../base/time.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { RequestRecording } from '../../trace/service-requests.ts';
import type { AnyNodeRef, Flow, MessageOf, NodeRef, Payload, Reply } from './actor.ts';
import {
  CallOp,
  DEFAULT_TIMEOUT,
  DEFAULT_SIZE_BYTES,
  SignalOp,
  wakeAll,
  wakeWhile,
  SkippedCall,
  SleepOp,
} from '../calls/call.ts';
import { AllOp, AnyOp, QuorumOp, RaceOp, type Waitable } from '../flows/combine.ts';
import { reject } from '../calls/call-error.ts';
import type { CompiledActor } from './compiled-actor.ts';
import type { MessageEvent, ResultListener, SideCall, SideCallObserver } from '../calls/call-observer.ts';
import type { OpenWaits } from '../../metrics/metrics.ts';
import { Connections } from '../connections/connections.ts';
import { InterruptibleWorkOp, WorkOp } from '../nodes/cpu.ts';
import type { Disk } from '../disk/disk.ts';
import { Endpoints } from '../calls/endpoints.ts';
import { EventKind } from '../event-kind.ts';
import { FlowOp, flowFrom } from '../flows/flow.ts';
import { exit, processOf, type ProcessHandle } from '../nodes/process.ts';
import type { Load } from '../clients/load.ts';
import type { LogBatch, LogPosition } from '../recording/logs.ts';
import type { Measured, Meters } from '../metrics/meters.ts';
import { callOptionsOf, type CallOptions, type SendOptions } from '../calls/message-options.ts';
import type { ClientPlan } from '../clients/kept-operations.ts';
import type { Node } from '../nodes/node.ts';
import type { NodeClock } from '../nodes/node-clock.ts';
import type { Op } from '../flows/op.ts';
import { AcquireOp, type Permit } from '../nodes/pool.ts';
import type { ResourceMeter } from '../metrics/resource-meter.ts';
import { retrying, type RetryPolicy } from '../flows/retry.ts';
import { armTimer, cancelTimer } from './timers.ts';
import type { World } from '../world.ts';
import { keyedTimersOf, timerPlace } from './keyed-timers.ts';
import { NO_EVENT } from '../../kernel/event-queue.ts';
import { awaited, type ActorGuard } from '../guards/actor-guard.ts';
import { attempting, type Attempted } from '../flows/attempt.ts';
import { createCall, duration } from '../calls/create-call.ts';
import type { Narrator } from './narrator.ts';
import { HANDLE } from '../../base/values/kinds.ts';

/** The part of NodeClock that an actor may read. */
export type ClockView = Pick<NodeClock, 'wall' | 'monotonic'>;

/** The disk operations that an actor may use. */
export type ActorDisk = Pick<
  Disk,
  'read' | 'log' | 'damage' | 'write' | 'append' | 'truncate' | 'remove' | 'fsync' | 'synced' | 'unsynced'
>;

const onlyForFlows = (what: string, instead: string): SimulationError =>
  new SimulationError('step', `${what} is for flows: ${instead}`);

/** The API that handlers receive as `ctx`: messaging, timers, clocks, CPU, disk, randomness and metrics. */
export class Context<S = unknown> {
  /** @internal */
  static readonly [HANDLE] = true;
  readonly #world: World;
  readonly #index: number;
  readonly #actor: CompiledActor;
  readonly #firstTimer: number;
  readonly #node: Node;
  readonly #guard: ActorGuard | undefined;
  /** The node's clock and meters, cached on first use because most requests need them. */
  #clock: ClockView | undefined = undefined;
  #meters: Meters | undefined = undefined;

  // Scenario files run without type checking, and a comparison with an undefined time is silently false.
  static {
    Object.defineProperty(this.prototype, 'now', {
      get(): never {
        const instead = 'use ctx.clock.monotonic for timeouts and durations, or ctx.clock.wall for timestamps';
        throw new TypeError(`ctx.now does not exist: ${instead}`);
      },
    });
  }

  constructor(world: World, node: Node) {
    this.#world = world;
    this.#index = node.index;
    this.#actor = node.actor;
    this.#firstTimer = node.firstTimer;
    this.#node = node;
    this.#guard = node.guard;
  }

  /** A reference to this node. */
  get self(): NodeRef {
    return this.#node.ref;
  }

  /** The node that sent the current message. The handler's flows keep it. Elsewhere, reading it throws. */
  get sender(): AnyNodeRef {
    const node = this.#world.nodes[this.#world.sender];
    if (node === undefined) throw new TypeError('ctx.sender is for the handlers of messages, and the flows they start');
    return node.ref;
  }

  /** This node's local clocks, which may differ from true time. */
  get clock(): ClockView {
    return (this.#clock ??= this.#node.clock);
  }

  /** This node's own random stream. */
  get random(): RandomStream {
    return this.#node.random;
  }

  /**
   * Like `random.chance`, but every node gets the same sample for one `subject`. Use it for a property of a request, which
   * a retry must not sample again. Without a subject, each sample is new.
   * @internal
   */
  chanceFor(subject: string | undefined, p: number): boolean {
    if (subject === undefined || p === 0 || p === 1) return this.random.chance(p);
    return this.#world.samples.first(subject, this.random.next()) < p;
  }

  get disk(): ActorDisk {
    return this.#node.disk;
  }

  /** The load faults on this node, for actors that generate load. */
  get load(): Load {
    return this.#node.load;
  }

  /** The factor by which faults currently stretch this node's CPU time. It is 1 without such a fault. */
  get slowdown(): number {
    return this.#node.cpu.slowdown;
  }

  /**
   * Samples the node's `brown-out` and `bad-version` faults for one request that the actor has decoded from one-way
   * messages. `rejected` means that it must fail without an effect, and `failed` that it must fail after its effect.
   */
  requestFault(): 'rejected' | 'failed' | undefined {
    if (this.#node.isBrownedOut()) return 'rejected';
    return this.#node.release.injectsError() ? 'failed' : undefined;
  }

  /** Returns true if a `faultPoint` fault fires here, like FoundationDB's BUGGIFY. The actor lists `name` in `faultPoints`. */
  faultPoint(name: string): boolean {
    return this.#node.faultPoints.visit(name);
  }

  /** The current state, for reading in a flow. Read it again after each wait, and change it only through `update`. */
  get state(): S {
    if (this.#world.inStep) throw onlyForFlows('ctx.state', 'in a step, read the state argument');
    return this.#node.state as S;
  }

  /** Changes the state from a flow. `recipe` mutates the state and cannot wait. Returns the result of `recipe`. */
  update<R>(recipe: (state: S) => R): R {
    if (this.#world.inStep) throw onlyForFlows('ctx.update', 'in a step, change the state argument');
    return this.#world.step(this.#node, recipe as (state: unknown) => R);
  }

  /** Sends a one-way message. The payload must not alias the state. */
  send<P, M extends MessageOf<P>>(to: NodeRef<P>, message: M, payload: Payload<P, M>, options?: SendOptions): void {
    const world = this.#world;
    const own = this.#outgoing(to, message, payload);
    const size = options?.sizeBytes ?? DEFAULT_SIZE_BYTES;
    world.traffic?.sent(this.#index, to.index);
    world.network.send(this.#index, to.index, EventKind.message, world.messages.of(message), own, size);
  }

  /**
   * Sends a request and waits for the response: `yield* ctx.call(ref, 'get', { key }, { timeout: ms(5) })`. It can fail
   * with a CallError: `timeout` or `reset` (the effect is unknown), or `rejected` or `queue-full` (see `definite`).
   * A duration in place of the options is the timeout.
   */
  call<P, M extends MessageOf<P>>(
    to: NodeRef<P>,
    message: M,
    payload: Payload<P, M>,
    options: CallOptions | Duration = {},
  ): Op<Reply<P, M>> {
    const delay = this.#world.withholding?.rejectionDelay(this.#node);
    if (delay !== undefined) return awaited(this.#node, 'ctx.call', new SkippedCall(delay) as Op<Reply<P, M>>);
    const call = createCall(this.#node, to, message, this.#outgoing(to, message, payload), callOptionsOf(options));
    return awaited(this.#node, 'ctx.call', call as Op<Reply<P, M>>);
  }

  /** Like `call`, but with a message name that is known only at run time. Proxies use it. */
  forward(to: NodeRef, message: string, payload: unknown, options: CallOptions = {}): Op<unknown> {
    return this.call(to as NodeRef<Record<string, (p: unknown) => unknown>>, message, payload, options);
  }

  /**
   * Publishes which members of a service are ready. From now on, a call to another member goes to a ready one, unless
   * it is a control message. If none is ready, the call fails with `no-endpoints`.
   */
  publishEndpoints(members: readonly NodeRef[], ready: readonly NodeRef[]): void {
    (this.#world.endpoints ??= new Endpoints()).publish(members, ready);
  }

  /** Returns false if a node is the member of a service and is not published as ready. */
  isEndpoint(node: NodeRef): boolean {
    return this.#world.endpoints?.has(node) ?? true;
  }

  /** Runs `attempt`, and retries it according to `policy`. */
  retry<T>(policy: RetryPolicy, attempt: (n: number) => Op<T>): Flow<T> {
    return retrying(policy, this.random, (d) => this.sleep(d), attempt);
  }

  /** Waits for `d` on this node's own clock. */
  sleep(d: Duration): Op<void> {
    const length = duration(d, 'sleep');
    this.#world.steps?.onTimer?.(this.#node, length);
    return awaited(this.#node, 'ctx.sleep', new SleepOp(length));
  }

  /** Uses one of this node's CPU cores for `amount` of time. Fails with `queue-full` if the CPU's queue is full. */
  work(amount: Duration): Op<void> {
    return awaited(this.#node, 'ctx.work', new WorkOp(duration(amount, 'work')));
  }

  /**
   * Like `work`, but stops immediately when it is cancelled, for example by losing a race. `left` is the remaining
   * work.
   */
  interruptibleWork(amount: Duration): Op<void> & { readonly left: Micros } {
    return awaited(this.#node, 'ctx.interruptibleWork', new InterruptibleWorkOp(duration(amount, 'work')));
  }

  /** Waits for all results, in order. Fails on the first failure. */
  all<T>(parts: readonly Waitable<T>[]): Op<T[]> {
    return awaited(this.#node, 'ctx.all', new AllOp(parts), parts);
  }

  /** Waits for the first success. Fails if all fail. */
  any<T>(parts: readonly Waitable<T>[]): Op<T> {
    return awaited(this.#node, 'ctx.any', new AnyOp(parts), parts);
  }

  /** Waits for the first operation to succeed or fail. */
  race<T>(parts: readonly Waitable<T>[]): Op<T> {
    return awaited(this.#node, 'ctx.race', new RaceOp(parts), parts);
  }

  /**
   * Runs all operations concurrently and waits for the first `needed` successes. Fails with `no-quorum` once that is
   * impossible.
   */
  quorum<T>(needed: number, parts: readonly Waitable<T>[]): Op<T[]> {
    return awaited(this.#node, 'ctx.quorum', new QuorumOp(needed, parts), parts);
  }

  /** Waits for an operation or a flow, and returns its `CallError` instead of throwing it: `{ ok, value, error }`. */
  attempt<T>(part: Waitable<T>): Op<Attempted<T>> {
    return awaited(this.#node, 'ctx.attempt', new FlowOp(attempting(part)), [part]);
  }

  /** @internal Wraps the flow of the helper `name`, so that a missing `yield*` is noticed. */
  operation<T>(name: string, flow: Flow<T>): Op<T> {
    return awaited(this.#node, name, new FlowOp(flow));
  }

  /** Waits until `signal` is raised on this node. Fails with the code `timeout` after `timeout`, by default 30 s. */
  wait(signal: string, timeout: Duration = DEFAULT_TIMEOUT): Op<unknown> {
    return awaited(this.#node, 'ctx.wait', new SignalOp(signal, duration(timeout, 'timeout')));
  }

  /** Wakes every flow on this node that is currently waiting for `signal`. The signal is not remembered for later waits. */
  signal(signal: string, value?: unknown): void {
    wakeAll(this.#node, signal, value);
  }

  /** @internal Like `signal`, but leaves the remaining flows waiting once `isNeeded` is false. */
  signalWhile(signal: string, isNeeded: () => boolean): void {
    wakeWhile(this.#node, signal, isNeeded);
  }

  /**
   * Acquires one unit of a pool on this node, like a semaphore, and holds it across waits until it is released:
   * `const connection = yield* ctx.acquire('connections')`, then `connection.release()` in a `finally`. Waiters are
   * served in FIFO order. Fails with `pool-timeout` after `timeout`, by default 30 s.
   */
  acquire(pool: string, timeout: Duration = DEFAULT_TIMEOUT): Op<Permit> {
    return awaited(this.#node, 'ctx.acquire', new AcquireOp(this.#node.pool(pool), duration(timeout, 'timeout')));
  }

  /**
   * Exits this process when the current handler returns. State, timers and flows are lost. The machine keeps running,
   * so even unsynced disk writes survive. The node's `supervisor`, if any, restarts the process.
   */
  exit(why: string): void {
    this.#world.later(this.#node, () => exit(this.#world, this.#node, why));
  }

  /**
   * Returns the current process of another node, for a model of an agent on that machine, such as the kubelet.
   * @internal
   */
  processOf({ index }: NodeRef): ProcessHandle {
    return processOf(this.#world, this.#world.nodes[index] as Node);
  }

  /** Starts a background flow when the current handler returns: `ctx.spawn(function* () { … })`. */
  spawn(given: Flow<unknown> | (() => Flow<unknown>)): void {
    const flow = flowFrom(given);
    this.#world.trace?.spawned(flow);
    this.#world.spawn(this.#node, flow);
  }

  /**
   * Sets or resets the timer `name`. It fires once, after `delay` on this node's clock. A name with a key, such as
   * `expire:n1`, is a separate timer that runs the handler `expire`. Its `payload` defaults to the key.
   */
  setTimer(name: string, delay: Duration, payload?: unknown): void {
    const number = this.#actor.timerNumber(name);
    const local = typeof delay === 'number' && delay >= 0 ? delay : parseDuration(delay, `timer ${name}`);
    this.#world.steps?.onTimer?.(this.#node, local);
    if (number < 0) keyedTimersOf(this.#node).set(name, local, payload);
    else armTimer(this.#world, this.#index, this.#firstTimer + number, number, local, payload);
  }

  cancelTimer(name: string): void {
    cancelTimer(this.#world, timerPlace(this.#node, name));
  }

  /** Returns true if the timer is set. */
  timerArmed(name: string): boolean {
    return this.#world.timers.at(timerPlace(this.#node, name)) !== NO_EVENT;
  }

  /** @internal Returns the operations that this client is to perform, in a run whose workload is shrunk. */
  operationPlan(): ClientPlan | undefined {
    return this.#world.withholding?.followedBy(this.#node);
  }

  /**
   * Records the start of a client operation, and returns its id for `completed`. `session` distinguishes clients that
   * share a node.
   */
  invoked(invocation: Invocation, session?: string): number {
    return this.#world.invoke(this.#node, invocation, session);
  }

  /**
   * Records the end of a client operation: `ok` with its output, `fail` if it certainly had no effect, or `info` if
   * that is unknown.
   */
  completed(id: number, outcome: 'ok' | 'fail' | 'info', output?: unknown, answeredBy?: NodeRef): Operation {
    return this.#world.complete(this.#node, id, outcome, output, answeredBy?.id);
  }

  /** Increments a counter of this node. */
  count(name: string, n = 1): void {
    (this.#meters ??= this.#node.meters).count(name, n);
  }

  /** Sets a gauge of this node, which is recorded as a time series. The value must not be negative. */
  gauge(name: string, level: number): void {
    this.#node.meters.gauge(name, level);
  }

  /** Declares the software version that this node now runs. A `bad-version` fault can target that version. */
  runs(version: string): void {
    this.#node.release.runs(version);
  }

  /** Records the current state of something on this node, such as a circuit breaker: `ctx.mark('breaker', 'open')`. */
  mark(name: string, state: string): void {
    this.#world.metrics.mark(this.#node.id, name).set(state);
    this.#world.steps?.note(this.#node, 'marks', `${name}=${state}`);
  }

  /** Adds a value, such as a latency in µs, to a histogram of this node. */
  observe(name: string, value: number): void {
    this.#node.meters.observe(name, value);
  }

  /**
   * Returns the meter of a limited resource, from which the summary gets its utilisation and wait.
   * @internal
   */
  resource(name: string, capacity: number): ResourceMeter {
    return this.#node.meters.resource(name, capacity);
  }

  /**
   * Begins a wait that the returned function or a crash ends. If the run ends first, the wait counts in `histogram`.
   * @internal
   */
  beginWait(histogram: string, ticket: number): () => void {
    return this.#node.meters.beginWait(histogram, ticket);
  }

  /**
   * Like `beginWait`, for waits that survive a crash. The caller keeps their start times in `waits`.
   * @internal
   */
  includeOpenWaits(histogram: string, waits: OpenWaits): void {
    this.#world.metrics.includeOpenWaits(this.#node.id, histogram, waits);
  }

  /**
   * Notifies observers of the progress of a message at this node.
   * @internal
   */
  announceMessage(event: MessageEvent, id: string, type?: string, key?: string): void {
    this.#node.messageObservers?.forEach((observer) => observer(event, id, type, key));
  }

  /**
   * Notifies checks that this replica drops the part of its log that a new leader does not have.
   * @internal
   */
  announceDiscard(): void {
    for (const observer of this.#world.observers) observer.discarded?.(this.#node);
  }

  /**
   * Tells checks that a call to `callee` begins, and returns the listeners for its result, if any.
   * @internal
   */
  announceCall(callee: NodeRef): readonly ResultListener[] | undefined {
    return this.#world.nodes[callee.index]?.resultObservers?.map((observer) => observer(this.#node));
  }

  /**
   * Tells checks that an asynchronous or optional call to `callee` begins, and returns the listeners for its end, if any.
   * @internal
   */
  announceSideCall(
    callee: NodeRef,
    kind: SideCall['kind'],
    payload: unknown,
  ): readonly ReturnType<SideCallObserver>[] | undefined {
    const observers = this.#world.nodes[callee.index]?.sideCallObservers;
    return observers?.map((observer) => observer({ kind, caller: this.#node, payload }));
  }

  /**
   * The connections that pools keep from and to this node.
   * @internal
   */
  get connections(): Connections {
    return (this.#node.connections ??= new Connections(this.#node));
  }

  /**
   * This process's metrics since it started. The node serves them at `/metrics`, unless its actor handles that message.
   */
  get measured(): Measured {
    return this.#node.meters.measured;
  }

  /**
   * Returns this process's log lines after position `read`. The node serves them at `/logs`, unless its actor handles
   * that message. Rejects with `no-log` if no actor collects logs.
   */
  written(read: LogPosition): LogBatch {
    const { logs } = this.#world;
    if (logs === undefined) throw reject('no-log', `no actor collects the log of ${this.#node.id}`);
    return logs.fetch(this.#node, read);
  }

  /**
   * Adds a note to the trace and the process's log, such as a decision and its reason. It costs nothing in a run
   * without either.
   */
  note(text: string): void {
    this.#world.note(this.#node, text);
  }

  /** @internal States what events mean. It is undefined unless the event is recorded. */
  get narrator(): Narrator | undefined {
    return this.#world.trace?.narratorOf(this.#node);
  }

  /**
   * Declares an external input of the run, such as a file, with its version or digest. Repros store it, and a replay
   * reports any change.
   */
  uses(name: string, version: string): void {
    this.#world.uses.set(name, version);
  }

  /** Prints a line of program output, which reports show. */
  print(text: string, stream: 'stdout' | 'stderr' = 'stdout'): void {
    this.#world.print(this.#node, text, stream);
  }

  /**
   * The log to which a service reports its decoded requests. Undefined unless the run is recorded.
   * @internal
   */
  get recording(): RequestRecording | undefined {
    const world = this.#world;
    if (!world.keepsTrace) return undefined;
    const note = (text: string, stage?: string): number =>
      world.trace?.at('note', this.#node, text, world.queue.currentCause, stage) ?? 0;
    return { log: world.output.requestLog, note, isStreamed: world.trace?.trace.listener !== undefined };
  }

  /**
   * The time of the run, for measurements only. Reading `clock` would count as an effect of a clock fault.
   * @internal
   */
  get trueTime(): Micros {
    return this.#world.now;
  }

  /**
   * The `trueTime` at which the call that the running flow handles was sent.
   * @internal
   */
  get sentAt(): Micros {
    const call = this.#world.runningFlow?.end?.caller;
    return call instanceof CallOp ? call.sentAt : this.#world.now;
  }

  #outgoing(to: NodeRef, message: string, payload: unknown): unknown {
    this.#world.withholding?.sends(this.#node);
    if (this.#guard !== undefined) return this.#guard.payload(this.#node, message, payload);
    return this.#world.guards.fromModel(this.#node, to.index, message, payload);
  }
}
