/**
 * The simulated world: its nodes, the network between them, and event dispatch.
 *
 * A scenario builds it (`refs`, `node`, `links`), `run` drives it, and faults change it through the lifecycle and
 * network functions. Actors never see it, and get a Context instead.
 *
 * Invariants:
 * 1. A node's index is the position at which its name was reserved. Once the world has started, each name has a node.
 * 2. An event runs the code of one node, unless it is a control event of the engine or of a fault.
 * 3. Deferred work runs after the handler that has deferred it, in order, and before the next event. A crash of its node
 *    cancels it.
 * 4. The observers of a node see its state after each of its events, and never in the middle of a step.
 * 5. Recording and screening change no event. The same inputs give the same events with or without them.
 */
import { conditionsOf, type RunConditions } from '../base/run-seed.ts';
import { Freedoms } from './freedoms.ts';
import { FirstValues } from '../base/collections.ts';
import type { Diagnostic } from '../base/diagnostics/diagnostic.ts';
import type { Exceptions } from '../base/diagnostics/exceptions.ts';
import { ConfigError, SimulationError } from '../base/errors.ts';
import { NEVER, type Micros } from '../base/time.ts';
import { History, type Invocation } from '../history/history.ts';
import type { Operation } from '../history/operation.ts';
import { EventQueue, NO_EVENT, type EventHandle } from '../kernel/event-queue.ts';
import { Metrics } from '../metrics/metrics.ts';
import { RandomStream } from '../random/stream.ts';
import { Digest } from '../trace/digest.ts';
import type { Actor, Flow, NodeRef } from './actors/actor.ts';
import { type CallOp, responseTo } from './calls/call.ts';
import type { CheckTimers } from './host/check-timers.ts';
import { CompiledActor, MessageNames, type TimerStep } from './actors/compiled-actor.ts';
import { countInFlight } from './conservation.ts';
import type { Context } from './actors/context.ts';
import type { Endpoints } from './calls/endpoints.ts';
import { EventKind, type Control } from './event-kind.ts';
import { arrive } from './network/arrival.ts';
import { FlowRun } from './flows/flow.ts';
import { boot } from './nodes/lifecycle.ts';
import { Logs } from './recording/logs.ts';
import { Network } from './network/network.ts';
import { nominalLatencies } from './network/nominal-latency.ts';
import { Node, type NodeOptions } from './nodes/node.ts';
import { NodeColumns, PAUSED, WATCHED } from './nodes/node-columns.ts';
import { checkNodeOptions } from './nodes/check-node-options.ts';
import type { Observer } from './observer.ts';
import type { Op } from './flows/op.ts';
import { RecordedPath } from './recording/recorded-path.ts';
import type { StepWatcher } from './recording/steps.ts';
import { alarm, ArmedTimers, cancelTimer, disarmAll, retimeNode } from './actors/timers.ts';
import { Topology, type NetworkOptions } from './network/topology.ts';
import { Tracer } from './recording/tracer.ts';
import { trafficCounts, type TrafficCounts } from './metrics/traffic.ts';
import { Output, type PrintedLine } from './recording/output.ts';
import { recordCompletion, recordInvocation, skippedOperation } from './clients/client-operations.ts';
import { Guards } from './guards/guards.ts';
import { OperationWithheld, SKIPPED, Withholding } from './clients/operation-limits.ts';
import type { WorldOptions } from './world-options.ts';
import type { ExplorationClock, ExploredSequence } from './clients/request-sequence.ts';

/** A callback or flow that runs after the current handler returns. */
interface Deferred {
  readonly node: Node;
  /** The node's incarnation when it was deferred. A crash cancels it. */
  readonly life: number;
  readonly act: (() => void) | undefined;
  readonly flow: Flow<unknown> | undefined;
  readonly sender: number;
}

const LONGEST_NAME = 100;

/** The simulated cluster: nodes, network, event queue and virtual time. */
export class World {
  /** The seed of generators that are created from now on. `redraw` changes it. */
  seed: string;
  /** The title of the only check that matters, in a run that answers a question of the shrinker. */
  soughtCheck: string | undefined = undefined;
  /** @internal The random streams of faults, which `redraw` reseeds. */
  readonly faultStreams: RandomStream[] = [];
  /** @internal */
  readonly freedoms = new Freedoms();
  /** @internal What the seed of the run states. */
  conditions: RunConditions = conditionsOf('');
  readonly queue: EventQueue;
  readonly nodes: Node[] = [];
  readonly messages = new MessageNames();
  readonly history = new History();
  readonly metrics: Metrics;
  readonly digest = new Digest();
  readonly network: Network;
  readonly topology: Topology;
  readonly timers = new ArmedTimers();
  readonly columns = new NodeColumns();
  /** Present when traffic is counted. */
  readonly traffic: TrafficCounts | undefined;
  /** Present if an actor collects logs. */
  logs: Logs | undefined = undefined;
  /** Present once an actor has published the endpoints of a service. */
  endpoints: Endpoints | undefined = undefined;
  /** @internal Present once a check has set a timer. */
  checkTimers: CheckTimers | undefined = undefined;
  /** Present while recording. */
  recorder: RecordedPath | undefined = undefined;
  trace: Tracer | undefined = undefined;
  /** Present while the steps of nodes are watched. */
  steps: StepWatcher | undefined = undefined;
  /** @internal Set if only verdicts and coverage are needed. The result then has no digest, recovery times or unsent requests. */
  isScreening = false;
  /** @internal Set if only violations matter. The run is then not repeated with other parameters, and notes if a verdict needs that. */
  skippedReruns: { wasNeeded: boolean } | undefined = undefined;
  /** @internal Set if the run may handle further events once its result is complete. */
  mayContinue = false;
  /** @internal Hides secrets in data that leaves the run, such as its result or an error. secrets/registry.ts sets it. */
  mask: (<T>(data: T) => T) | undefined = undefined;
  readonly observers: Observer[] = [];
  /** The run's inputs other than the scenario's code, each with its version or digest. */
  readonly uses = new Map<string, string>();
  /** The time at which the run ends. */
  end: Micros = Infinity;
  /** The output that nodes have printed. */
  readonly output = new Output();
  /** True while a step runs. `ctx.state` and `ctx.update` are then forbidden. */
  inStep = false;
  /** @internal */
  runningFlow: FlowRun | undefined = undefined;
  /** @internal The number of events so far. */
  dispatched = 0;
  /** @internal The index of the node whose message the running code handles, or −1. */
  sender = -1;
  /** @internal Whether any call has had a connect timeout. */
  hasConnectingCalls = false;
  /** @internal */
  readonly guards: Guards;
  booting: Node | undefined = undefined;
  /** @internal The checks, if the run is to have their verdicts. The guard against endless loops evaluates them. */
  finalChecks: { conclude(): unknown } | undefined = undefined;
  /** By role, the first background flow that has died of an unhandled failure. */
  readonly deadFlows = new Map<string, Diagnostic>();
  /** The random values that belong to a request rather than to one of its attempts. */
  readonly samples = new FirstValues<number>();
  /** @internal See `WorldOptions.sequences`. A search sets it before the scenario is built. */
  sequences: WorldOptions['sequences'];
  /** @internal See `WorldOptions.experiment`. */
  readonly experiment: WorldOptions['experiment'];
  /** @internal The sequences that loads have found. */
  readonly explored: ExploredSequence[] = [];
  /** @internal */
  readonly exploration: ExplorationClock = {};
  /** @internal The errors that the pages of async nodes have not caught, by the keys of their diagnostics. */
  readonly pageErrors = new Map<string, Diagnostic>();
  /** The functions that free host resources when the run ends. */
  readonly cleanUps: (() => void)[] = [];
  /** The diagnostics that must not change a verdict. */
  readonly exceptions: Exceptions = new Map();
  private started = false;
  readonly recording: RecordedPath | undefined;
  private readonly tracer: Tracer | undefined;
  private readonly compiled = new Map<Actor<never, never>, CompiledActor>();
  private readonly reserved = new Map<string, NodeRef>();
  private readonly deferred: Deferred[] = [];
  /** The number of deferred entries that have already run. */
  private drained = 0;
  /** @internal */
  readonly withholding: Withholding | undefined;

  constructor(options: WorldOptions) {
    this.seed = options.seed;
    this.topology = new Topology();
    this.sequences = options.sequences;
    this.experiment = options.experiment;
    this.queue = new EventQueue(options.maxPending === undefined ? {} : { maxPending: options.maxPending });
    this.guards = new Guards(this, options.trace !== undefined);
    this.metrics = new Metrics(this.queue);
    const withNoise = options.noise === 'nominal' ? nominalLatencies() : <T>(law: T): T => law;
    this.network = new Network(this, (from, to) => withNoise(this.topology.law(from, to)));
    this.withholding = options.operations && new Withholding(options.operations);
    this.traffic = trafficCounts(options.traffic, this.queue, this.nodes);
    if (options.trace !== undefined) {
      this.recording = new RecordedPath(options.trace);
      this.tracer = new Tracer(this, options.trace);
    }
  }

  /** True if any part of this run is recorded. */
  get keepsTrace(): boolean {
    return this.tracer !== undefined;
  }

  /** The current virtual time. */
  get now(): Micros {
    return this.queue.now;
  }

  // ── Building ──────────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Reserves the names `<prefix>1` … `<prefix><count>`, so that actors can refer to their peers before those are added
   * with `node`.
   */
  refs<P, S = never>(prefix: string, count: number): NodeRef<P, S>[] {
    if (typeof prefix !== 'string') {
      const expected =
        "a prefix and a count, as in refs('node', 3). For a list of names, use names.map((name) => world.ref(name))";
      throw new ConfigError('world.refs: prefix', prefix, expected);
    }
    if (!(Number(count) >= 0 && Number(count) < Infinity))
      throw new ConfigError('world.refs: count', count, `the number of nodes, as in refs('${prefix}', 3)`);
    return Array.from({ length: count }, (_, i) => this.ref<P>(`${prefix}${i + 1}`));
  }

  /** Reserves a node name and returns its reference. */
  ref<P, S = never>(id: string): NodeRef<P, S> {
    const known = this.reserved.get(id);
    if (known !== undefined) return known as NodeRef<P>;
    if (typeof id !== 'string' || id === '' || id.length > LONGEST_NAME) {
      throw new ConfigError('node name', id, `a string of 1 to ${LONGEST_NAME} characters`);
    }
    const ref: NodeRef<P> = Object.freeze({ id, index: this.reserved.size });
    this.reserved.set(id, ref as NodeRef);
    return ref;
  }

  /** Adds a node that runs an actor. */
  node<S, P>(name: string | NodeRef<P>, options: NodeOptions<S, P>): NodeRef<P, S> {
    const ref = typeof name === 'string' ? this.ref<P>(name) : name;
    if (typeof (ref as NodeRef<P> | undefined)?.index !== 'number')
      throw new ConfigError('world.node: name', name, "one name or reference, as in node('a', { actor })");
    if (this.nodes[ref.index] !== undefined) throw new SimulationError('topology', `node ${ref.id} is placed twice`);
    const inner = options as unknown as NodeOptions<never, never>;
    checkNodeOptions(inner, ref.id);
    const actor = options.actor as unknown as Actor<never, never>;
    const compiled = this.compiled.getOrInsertComputed(actor, () => new CompiledActor(actor, this.messages));
    const node = new Node(this, ref.index, ref as NodeRef, compiled, inner);
    this.nodes[ref.index] = node;
    this.network.add(node);
    if (actor.collects !== undefined) (this.logs ??= new Logs()).keepFor(actor.collects);
    return ref;
  }

  /** Configures the network links: defaults, and overrides by zone, region and pair. Later calls add to earlier ones. */
  links(options: NetworkOptions): void {
    this.topology.set(options);
    this.network.lawsChanged();
  }

  /** Returns a random stream for building the scenario, such as for topologies or initial data. */
  random(name: string): RandomStream {
    if (this.guards.host !== undefined) this.guards.host.draws++;
    return new RandomStream(this.seed, `build/${name}`);
  }

  /**
   * Returns the node with this name.
   * @throws SimulationError if there is none.
   */
  named(id: string): Node {
    const node = this.find(id);
    if (node === undefined) throw new SimulationError('topology', `there is no node ${id}`);
    return node;
  }

  /** @internal */
  find(id: string): Node | undefined {
    const ref = this.reserved.get(id);
    return ref === undefined ? undefined : this.nodes[ref.index];
  }

  /** Boots every node, in the order in which their names were reserved. */
  start(): void {
    Array.from(this.bootEach());
  }

  /** @internal Like `start`, but pauses after each node. */
  *bootEach(): Generator<void, void, void> {
    for (const [id, ref] of this.reserved) {
      if (this.nodes[ref.index] === undefined)
        throw new SimulationError('topology', `node ${id} is referred to but never placed`);
    }
    this.started = true;
    this.guards.start();
    this.record();
    for (const node of this.nodes) yield boot(this, node, true);
    // Checks look only now, because a node that has not booted has no state.
    for (const node of this.nodes) if (node.watched) for (const observer of this.observers) observer.handled(node);
    this.steps?.flush();
  }

  // ── Running ───────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Handles the event that the queue has just popped. */
  dispatch(): void {
    const { queue } = this;
    const { kind, node: index } = queue;
    this.dispatched++;

    // Bring the observers of time up to this event, and add it to the digest.
    if (this.tracer !== undefined) this.record();
    if (this.traffic !== undefined) this.traffic.tick();
    if (this.checkTimers !== undefined) this.checkTimers.fireUntil(queue.now);
    if (!this.isScreening) this.digest.foldEvent(queue.at, kind, index, queue.a);

    if (kind === EventKind.control) {
      (queue.payload as Control).fire();
      if (this.deferred.length > 0) this.drain();
    } else {
      // Give the event to its node. A wake-up of an earlier incarnation is ignored.
      const marks = this.columns.marks[index] as number;
      if (kind <= EventKind.response) arrive(this, index);
      else if ((marks & PAUSED) !== 0) this.hold(this.nodes[index] as Node);
      else if (kind === EventKind.timer) this.fireTimer(index);
      else if ((queue.payload as Op<unknown>).life === (this.nodes[index] as Node).life) this.wake();

      // Show the node's new state to the checks and the trace.
      if ((marks & WATCHED) !== 0) this.notifyObservers(this.nodes[index] as Node);
      if (this.trace !== undefined) this.trace.phase(this.nodes[index] as Node, queue.currentCause);
    }

    if (this.steps !== undefined) this.steps.flush();
    queue.currentCause = 0;
  }

  /**
   * Like `dispatch`, for runs with operation limits. A step that starts a withheld operation is aborted, and the run
   * continues.
   */
  dispatchWithholding(): void {
    const { queue } = this;
    const index = queue.node;
    try {
      this.dispatch();
    } catch (withheld) {
      if (!(withheld instanceof OperationWithheld)) throw withheld;
      this.inStep = false;
      this.sender = -1;
      this.drain();
      const node = this.nodes[index];
      if (node?.watched === true) this.notifyObservers(node);
      this.steps?.flush();
      queue.currentCause = 0;
    }
  }

  /**
   * Reseeds all randomness, so that the run has the same past and a different future. Messages in flight are
   * unaffected.
   */
  redraw(salt: number): void {
    this.seed = `${this.seed}/redrawn/${salt}`;
    for (const node of this.nodes) node.redraw(salt);
    for (const stream of this.faultStreams) stream.redraw(salt);
    this.freedoms.redraw(salt);
    this.network.redraw(salt, this.seed);
  }

  private record(): void {
    const tracer = this.tracer as Tracer | undefined;
    if (tracer === undefined) return;
    const inside = tracer.trace.covers(this.now);
    if (inside === (this.recorder !== undefined)) return;
    if (inside) {
      this.recorder = this.recording;
      this.trace = tracer;
      if (this.now > 0) this.recorder?.open(this.nodes);
    } else {
      this.recorder?.close(this.nodes);
      this.recorder = undefined;
      this.trace = undefined;
    }
  }

  /** A watchdog sets this, so that a repeat that it does not follow has its own timeout. */
  restartTimeout?(): void;

  /** @internal Evaluates the final checks. The command line's watchdog replaces it. */
  finishChecks<T>(finish: () => T): T {
    return finish();
  }

  /** The state of each node when recording started. It is empty in an unrecorded run. */
  get initialStates(): Readonly<Record<string, unknown>> {
    return this.recording?.initial ?? {};
  }

  /** Holds the popped event until the node resumes. */
  hold(node: Node): void {
    const { kind, a, b, c, payload, cause } = this.queue;
    node.held.push({ kind, a, b, c, payload, cause });
    for (const effect of node.pauseEffects) effect.count++;
  }

  private notifyObservers(node: Node): void {
    this.guards.sharedState.handled(node);
    for (const observer of this.observers) observer.handled(node);
  }

  private fireTimer(index: number): void {
    const { queue, columns } = this;
    const { a: number, payload } = queue;
    this.timers.set(queue.b, NO_EVENT);
    const actor = columns.actors[index] as CompiledActor;
    if (this.trace !== undefined) {
      const name = actor.timerNames[number] as string;
      queue.currentCause = this.trace.at('timer', this.nodes[index], name, queue.cause);
    }
    this.steps?.note(this.nodes[index] as Node, 'fires', actor.timerNames[number] as string);
    const timerStep = actor.timerSteps[number] as TimerStep;
    const ctx = columns.contexts[index] as Context<unknown>;
    if (this.recorder === undefined) {
      this.inStep = true;
      timerStep(columns.states[index], ctx, payload);
      this.inStep = false;
    } else {
      this.step(this.nodes[index] as Node, (state) => timerStep(state, ctx, payload));
    }
    if (this.deferred.length > 0) this.drain();
  }

  private wake(): void {
    const { queue } = this;
    if (this.trace !== undefined) queue.currentCause = queue.cause;
    (queue.payload as Op<unknown>).wake(queue.a);
    if (this.deferred.length > 0) this.drain();
  }

  /** Applies a recipe to a node's state, and records the changes if the run is being recorded. */
  step<R>(node: Node, recipe: (state: unknown) => R): R {
    this.inStep = true;
    try {
      return this.recorder === undefined ? recipe(node.state) : this.recorder.step(node, this.queue, recipe);
    } finally {
      this.inStep = false;
    }
  }

  /** Runs the `start` step of a new incarnation. */
  begin(node: Node, start: (state: unknown) => void): void {
    try {
      this.step(node, start);
    } catch (withheld) {
      if (!(withheld instanceof OperationWithheld)) throw withheld;
    }
  }

  /** Runs `act` after the current handler returns, unless the node has crashed by then. */
  later(node: Node, act: () => void): void {
    this.deferred.push({ node, life: node.life, act, flow: undefined, sender: -1 });
  }

  spawn(node: Node, flow: Flow<unknown>): void {
    this.deferred.push({ node, life: node.life, act: undefined, flow, sender: this.sender });
  }

  get hasDeferred(): boolean {
    return this.deferred.length > 0;
  }

  /** Runs all deferred work in order, including any that it adds. */
  drain(): void {
    const { deferred } = this;
    while (this.drained < deferred.length) {
      const { node, life, act, flow, sender } = deferred[this.drained++] as Deferred;
      if (node.life !== life) continue;
      if (flow !== undefined) new FlowRun(node, flow, undefined, sender).advance();
      else act?.();
    }
    // Pop the entries, because setting the length to 0 would free memory that the next handler has to allocate again.
    while (deferred.length > 0) deferred.pop();
    this.drained = 0;
  }

  // ── Messages ──────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Sends the response to a call. */
  respond(call: CallOp, succeeded: boolean, given: unknown): void {
    const caller = call.callerNode as Node;
    // The guard of a custom actor has already copied its reply.
    const isModel = call.to.guard === undefined;
    const value = isModel && caller.guard !== undefined ? this.guards.copyFor(caller, given) : given;
    this.logs?.replied(call, succeeded, value);
    if (succeeded) call.to.connections?.keep(call);
    call.to.callObserver?.(succeeded ? 'replied' : 'rejected', call, this.now, value);
    if (this.recorder !== undefined && succeeded && isModel && caller.guard === undefined)
      this.recorder.seal(value, call.to.id, `the reply to ${call.message}`);
    const response = responseTo(call, succeeded, value);
    this.network.send(call.to.index, caller.index, EventKind.response, 0, response, call.replySizeBytes);
  }

  /** Counts the messages in flight one by one. */
  countInFlight(): number {
    return countInFlight(this);
  }

  // ── Time ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Schedules an engine action after a delay. */
  after(delay: Micros, control: Control): EventHandle {
    return this.at(this.now + delay, control);
  }

  at(at: Micros, control: Control): EventHandle {
    if (at >= NEVER) throw new SimulationError('time', `cannot schedule at ${at} µs: a run ends before 2^52 µs`);
    return this.queue.push(at, EventKind.control, -1, 0, 0, 0, control);
  }

  /** Wakes `op` after `local` µs on the node's own clock. */
  alarm(node: Node, local: Micros, op: Op<unknown>): EventHandle {
    return alarm(this, node, local, op);
  }

  cancelTimer(node: Node, number: number): void {
    cancelTimer(this, node.firstTimer + number);
  }

  timerArmed(node: Node, number: number): boolean {
    return this.timers.at(node.firstTimer + number) !== NO_EVENT;
  }

  retime(node: Node, oldRate: number, newRate: number): void {
    retimeNode(this, node, oldRate, newRate);
  }

  disarm(node: Node): void {
    disarmAll(this, node);
  }

  // ── Clients ───────────────────────────────────────────────────────────────────────────────────────────────────────

  invoke(node: Node, invocation: Invocation, session: string | undefined): number {
    if (invocation.essential !== true && this.withholding?.admit(node, invocation.background) === false) return SKIPPED;
    const id = recordInvocation(this, node, invocation, session);
    if (invocation.essential !== true) this.withholding?.invoked(node, id);
    return id;
  }

  complete(
    node: Node,
    id: number,
    outcome: 'ok' | 'fail' | 'info',
    output: unknown,
    answeredBy: string | undefined,
  ): Operation {
    this.withholding?.completed(node, id, outcome === 'ok');
    if (id === SKIPPED && this.withholding !== undefined) return skippedOperation(node, outcome);
    return recordCompletion(this, node, id, outcome, output, answeredBy);
  }

  print(node: Node, text: string, stream: PrintedLine['stream']): void {
    this.output.print({ at: this.now, node: node.id, stream, text });
    this.note(node, `${stream}: ${text}`);
  }

  note(node: Node, text: string): void {
    this.trace?.at('note', node, text, this.queue.currentCause);
    this.logs?.write(node, '', text);
  }

  get running(): boolean {
    return this.started;
  }
}
