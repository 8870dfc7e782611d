/**
 * A node: the machine that hosts one actor. It is up, paused, crashed, restarting or permanently gone.
 *
 * A crash loses all volatile state: the actor's state, timers, flows and CPU queue. A restart takes the boot time and
 * then recovers from disk. A paused node, as in a long GC pause or a frozen virtual machine, runs nothing. Its messages
 * and timers are held until it resumes.
 *
 * The status changes only in lifecycle.ts:
 *
 *     up ⇄ paused                         `pause` and `resume`
 *     up, paused, restarting → crashed    `crash`, which starts the next incarnation
 *     crashed → restarting → up           `restart`, and `boot` after the boot time
 *     any status → gone                   `destroy`, which crashes the node first
 *
 * These invariants hold between events. They are asserted before each restart, and at the end of a run:
 * 1. A node that is down has no flow and no armed timer. Nothing of an earlier incarnation can therefore run, and an
 *    event that carries an earlier `life` is ignored.
 * 2. A node is paused exactly while it counts a pause, and only then does it hold events.
 */
import type { EventHandle } from '../../kernel/event-queue.ts';
import { assert, AssertionError } from '../../base/assert.ts';
import { SimulationError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import type { Micros } from '../../base/time.ts';
import { ms, parseDuration, type Duration } from '../../base/time.ts';
import type { Distribution } from '../../random/distribution-spec.ts';
import { compile, type Sampler } from '../../random/sampler.ts';
import type { KeyedRandom } from '../../random/keyed-random.ts';
import { RandomStream } from '../../random/stream.ts';
import type { Actor, NodeRef } from '../actors/actor.ts';
import type { CompiledActor } from '../actors/compiled-actor.ts';
import type { SignalOp } from '../calls/call.ts';
import type { CallObserver, MessageObserver, ResultObserver, SideCallObserver } from '../calls/call-observer.ts';
import type { Connections } from '../connections/connections.ts';
import { Context } from '../actors/context.ts';
import { Cpu, type CpuOptions } from './cpu.ts';
import { Disk, type DiskOptions } from '../disk/disk.ts';
import type { Effect } from '../effect.ts';
import type { EventLoop } from '../event-loop.ts';
import { FlowList } from '../flows/flow.ts';
import type { Link } from '../network/link.ts';
import { Load } from '../clients/load.ts';
import { Meters } from '../metrics/meters.ts';
import { NOT_PROMPT, PAUSED, SKEWED, WATCHED } from './node-columns.ts';
import { NodeClock, type ClockOptions } from './node-clock.ts';
import { NtpClient, type NtpOptions } from './ntp.ts';
import { Supervisor, type SupervisorOptions } from './supervisor.ts';
import { Release } from './release.ts';
import type { Unsent } from '../network/unsent-messages.ts';
import type { NodeComponent } from './node-component.ts';
import { OpenOperations } from '../clients/open-operations.ts';
import { Pool } from './pool.ts';
import type { Silence } from '../connections/silence.ts';
import type { World } from '../world.ts';
import { FaultPoints } from './fault-points.ts';
import type { KeyedTimers } from '../actors/keyed-timers.ts';
import type { ActorGuard } from '../guards/actor-guard.ts';

/** The status of a node. */
export type Lifecycle = 'up' | 'paused' | 'crashed' | 'restarting' | 'gone';

/** The options of `world.node`. */
export interface NodeOptions<S, P> {
  /** The actor that the node runs. */
  readonly actor: Actor<S, P>;
  /**
   * The component of which the node is an instance, for summaries, maps and spans: `{ name: 'api' }`.
   * @defaultValue Nodes of one role whose names differ only in a final number form a component.
   */
  readonly component?: NodeComponent;
  /**
   * The availability zone, a failure domain within the region.
   * @defaultValue `'zone-a'`
   */
  readonly zone?: string;
  /**
   * The region.
   * @defaultValue `'region-1'`
   */
  readonly region?: string;
  /**
   * The node's CPU.
   * @defaultValue One core with an unbounded queue.
   */
  readonly cpu?: CpuOptions;
  /**
   * The node's disk.
   * @defaultValue The defaults of `DiskOptions`.
   */
  readonly disk?: DiskOptions;
  /**
   * The skew and drift of the node's clock.
   * @defaultValue The clock shows true time.
   */
  readonly clock?: ClockOptions;
  /**
   * Synchronises the wall clock with NTP.
   * @defaultValue No synchronisation.
   */
  readonly ntp?: NtpOptions;
  /**
   * The resource pools that the node's flows share, with their sizes: `{ connections: 10 }`. `ctx.acquire` takes one
   * unit.
   * @defaultValue None.
   */
  readonly pools?: Readonly<Record<string, number>>;
  /**
   * Restarts the process after `ctx.exit`, with exponential backoff.
   * @defaultValue The process stays down until a `restart` fault.
   */
  readonly supervisor?: SupervisorOptions;
  /**
   * The time from a restart until the node runs again.
   * @defaultValue `'100ms'`
   */
  readonly bootTime?: Duration;
  /**
   * The CPU time spent before each message or request is handled.
   * @defaultValue None.
   */
  readonly perMessage?: Distribution;
  /**
   * The callees to which this node has one multiplexed connection, even on links with `connections: 'pooled'`.
   * @defaultValue None.
   */
  readonly multiplexed?: readonly NodeRef[];
  /**
   * Whether the node stands for an API that throttles and fails requests, such as a cloud service. Most generated load
   * faults are then brown-outs of such nodes, half of them with `afterEffect`.
   * @defaultValue `false`
   */
  readonly throttles?: boolean;
}

/** An event that came due while the node was paused. */
export interface HeldEvent {
  readonly kind: number;
  readonly a: number;
  readonly b: number;
  readonly c: number;
  readonly payload: unknown;
  readonly cause: number;
}

/** Extra handling delay from a slow-node fault. */
export interface Slowdown {
  readonly delay: Sampler;
  /** Returns the random generator for messages from `sender`, which is indexed by their position on the link. */
  drawsFor(sender: Node): KeyedRandom;
  readonly effect: Effect;
}

/** A brownout: the node rejects a fraction of its requests. */
export interface Brownout {
  readonly probability: number;
  readonly random: RandomStream;
  readonly effect: Effect;
}

/** A node remembers this many session names, so that memory stays bounded if every request has its own session. */
const MAX_CLIENT_NAMES = 4096;

export class Node {
  // The fields that a typical event needs are in the world's columns (node-columns.ts).
  readonly world: World;
  readonly index: number;
  /** The incarnation: the number of crashes so far. Events and operations of earlier incarnations are ignored. */
  life = 0;
  readonly actor: CompiledActor;
  /** Present if the node runs a custom actor. */
  readonly guard: ActorGuard | undefined;
  /** @internal Present on an async node. */
  eventLoop: EventLoop | undefined = undefined;
  /** The outcomes of a custom actor's calls, in all incarnations. */
  hasSuccessfulCall = false;
  firstFailedCall: { readonly at: Micros; readonly error: string } | undefined = undefined;
  readonly ctx: Context<unknown>;
  /** Present if a check follows the calls to this node. */
  callObserver: CallObserver | undefined = undefined;
  resultObservers: ResultObserver[] | undefined = undefined;
  messageObservers: MessageObserver[] | undefined = undefined;
  sideCallObservers: SideCallObserver[] | undefined = undefined;
  /** Set once the node uses a connection pool or a connection limit. */
  connections: Connections | undefined = undefined;
  /** Present on a program's machine, which reports its own steps. Returns a disk log's path, masked unless `isExact`. */
  nameOfFile: ((log: string, isExact?: boolean) => string) | undefined = undefined;
  /** The IP address of a machine. Messages show the node's id instead. */
  address: string | undefined = undefined;
  /** @internal Present on a program's machine: the date at which the run starts, in µs since 1970. */
  programEpoch: Micros | undefined = undefined;
  private lifecycle: Lifecycle = 'up';
  private isWatched = false;
  /** True if arriving messages can be handled immediately: the node is up, not slow, and has no per-message cost. */
  prompt = true;
  /** The index of this node's timer 0 in the array of all timers. */
  readonly firstTimer: number;
  keyedTimers: KeyedTimers | undefined = undefined;
  readonly flows = new FlowList();
  readonly id: string;
  readonly ref: NodeRef;
  readonly zone: string;
  readonly region: string;
  readonly ntp: NtpClient | undefined;
  readonly bootTime: Micros;
  readonly supervisor: Supervisor | undefined;
  /** @internal While it returns true, an exited process restarts without a delay, whatever its restart policy. */
  declare restartsAtOnce?: () => boolean;
  /** True if the process has exited while the machine is still running. */
  hasExited = false;
  /** @internal Set while the machine has no power or is booting. */
  silence: Silence | undefined = undefined;
  /** True if the process has exited and will be replaced, as soon as no fault prevents that. */
  awaitsRestart = false;
  /** Whether the process has been sent a signal that stops it. */
  isStopping = false;
  /** Whether a fault keeps the process from starting. */
  isHeld = false;
  /** The number of processes that have started. */
  processes = 0;
  readonly perMessage: Sampler | undefined;
  /** The indices of the callees in the option `multiplexed`. */
  readonly multiplexed: ReadonlySet<number> | undefined;
  private readonly options: NodeOptions<never, never>;
  // These are created lazily, so that a run with 100,000 nodes pays only for the features in use.
  private clockUnit: NodeClock | undefined = undefined;
  private cpuUnit: Cpu | undefined = undefined;
  private diskUnit: Disk | undefined = undefined;
  private stream: RandomStream | undefined = undefined;
  private loadFaults: Load | undefined = undefined;
  private releaseUnit: Release | undefined = undefined;
  private pointsUsed: FaultPoints | undefined = undefined;
  private metersUsed: Meters | undefined = undefined;
  private frozenAlarms: Map<EventHandle, Micros> | undefined = undefined;
  private signalWaits: Map<string, SignalOp[]> | undefined = undefined;
  private poolsUsed: Map<string, Pool> | undefined = undefined;
  private open: OpenOperations | undefined = undefined;
  private clientNames: Map<string, string> | undefined = undefined;
  private linkTable: Map<number, Link> | undefined = undefined;
  /** The total time spent paused, by which running jobs are delayed. */
  pausedTotal: Micros = 0;
  pausedAt: Micros = 0;
  pauses = 0;
  held: HeldEvent[] = [];
  /** The messages that the node was about to send when it stalled. */
  unsent: Unsent[] | undefined = undefined;
  readonly sluggish: Slowdown[] = [];
  readonly brownouts: Brownout[] = [];
  /** The active pause faults. */
  readonly pauseEffects: Effect[] = [];

  constructor(world: World, index: number, ref: NodeRef, actor: CompiledActor, options: NodeOptions<never, never>) {
    this.world = world;
    this.index = index;
    this.id = ref.id;
    this.ref = ref;
    this.actor = actor;
    this.guard = world.guards.of(options.actor);
    this.firstTimer = world.timers.reserve(actor.timerNames.length);
    this.zone = options.zone ?? 'zone-a';
    this.region = options.region ?? 'region-1';
    this.bootTime = parseDuration(options.bootTime ?? ms(100), `node ${ref.id}.bootTime`);
    this.supervisor = options.supervisor && new Supervisor(options.supervisor, `node ${ref.id}.supervisor`);
    this.perMessage =
      options.perMessage === undefined ? undefined : compile(options.perMessage, `node ${ref.id}.perMessage`);
    this.multiplexed = options.multiplexed && new Set(options.multiplexed.map((callee) => callee.index));
    this.options = options;
    if (options.clock !== undefined) world.columns.mark(index, SKEWED, this.clock.rate !== 1);
    this.ntp = options.ntp && new NtpClient(this.clock, new RandomStream(world.seed, `ntp/${ref.id}`), options.ntp);
    this.reconsider();
    this.ctx = new Context<unknown>(world, this);
    world.columns.add(index, actor, this.ctx);
  }

  get state(): unknown {
    return this.world.columns.states[this.index];
  }

  set state(state: unknown) {
    this.world.columns.states[this.index] = state;
  }

  get status(): Lifecycle {
    return this.lifecycle;
  }

  set status(status: Lifecycle) {
    this.lifecycle = status;
    this.world.columns.mark(this.index, PAUSED, status === 'paused');
  }

  /** True when a check reads this node's state. */
  get watched(): boolean {
    return this.isWatched;
  }

  set watched(watched: boolean) {
    this.isWatched = watched;
    this.world.columns.mark(this.index, WATCHED, watched);
  }

  /** The rate of the node's timers, in local microseconds per true microsecond. */
  get timerRate(): number {
    // A field would change the hidden class of every node at the first drift, and deoptimise most of the engine.
    return this.clockUnit === undefined ? 1 : this.clockUnit.rate;
  }

  get clock(): NodeClock {
    return (this.clockUnit ??= this.newClock());
  }

  private newClock(): NodeClock {
    const clock = new NodeClock(this.world, this.options.clock, this.world.keepsTrace);
    clock.owner = this;
    return clock;
  }

  rateChanged(oldRate: number, newRate: number): void {
    this.world.columns.mark(this.index, SKEWED, newRate !== 1);
    this.world.retime(this, oldRate, newRate);
  }

  readWrongClock(): void {
    this.world.trace?.readWrongClock(this);
  }

  get random(): RandomStream {
    return (this.stream ??= new RandomStream(this.world.seed, `node/${this.id}`));
  }

  /** The load faults on the workload that this node generates. */
  get load(): Load {
    return (this.loadFaults ??= new Load());
  }

  /** The node's software version, and the faults of that version. */
  get release(): Release {
    return (this.releaseUnit ??= new Release());
  }

  get faultPoints(): FaultPoints {
    return (this.pointsUsed ??= new FaultPoints(this));
  }

  /** The metrics of the node's process. */
  get meters(): Meters {
    return (this.metersUsed ??= new Meters(this));
  }

  /** The timers that a frozen clock has stopped, with the local time left on each. */
  get frozen(): Map<EventHandle, Micros> {
    return (this.frozenAlarms ??= new Map());
  }

  /** The operations that wait for a signal, by signal name. */
  get signals(): Map<string, SignalOp[]> {
    return (this.signalWaits ??= new Map());
  }

  /** The ids of this client's pending operations. */
  get openOperations(): OpenOperations {
    return (this.open ??= new OpenOperations());
  }

  /** Returns a session's name in the history. Its operations share one string, which the checks then hash only once. */
  clientName(session: string): string {
    const names = (this.clientNames ??= new Map());
    let name = names.get(session);
    if (name === undefined) {
      name = `${this.id}/${session}`;
      if (names.size < MAX_CLIENT_NAMES) names.set(session, name);
    }
    return name;
  }

  /** The outgoing links, by destination index. A stream beside a datagram link has the complement of that index. */
  get links(): Map<number, Link> {
    return (this.linkTable ??= new Map());
  }

  get component(): NodeComponent | undefined {
    return this.options.component;
  }

  get throttles(): boolean {
    return this.options.throttles === true;
  }

  /** Decides whether a brown-out rejects the next request. */
  isBrownedOut(): boolean {
    let refused = false;
    // Every fault samples its stream, so that no fault changes another's random values.
    for (const brownout of this.brownouts) {
      if (!brownout.random.chance(brownout.probability)) continue;
      brownout.effect.count++;
      refused = true;
    }
    return refused;
  }

  get role(): string {
    return this.actor.spec.role;
  }

  get cpu(): Cpu {
    return (this.cpuUnit ??= new Cpu(this, this.options.cpu));
  }

  get disk(): Disk {
    return (this.diskUnit ??= new Disk(this, new RandomStream(this.world.seed, `disk/${this.id}`), this.options.disk));
  }

  /**
   * Returns the pool with this name.
   * @throws SimulationError if the node has no such pool.
   */
  pool(name: string): Pool {
    const known = this.poolsUsed?.get(name);
    if (known !== undefined) return known;
    const { pools = {} } = this.options;
    const size = Object.hasOwn(pools, name) ? pools[name] : undefined;
    if (size === undefined) {
      const names = Object.keys(pools);
      const there =
        names.length === 0 ? 'its node has no `pools`' : `there are ${names.join(', ')}${hint(name, names)}`;
      throw new SimulationError('pool', `${this.id} has no pool ${name}: ${there}`);
    }
    const pool = new Pool(this, name, size);
    (this.poolsUsed ??= new Map<string, Pool>()).set(name, pool);
    return pool;
  }

  /** Releases all permits after a crash. */
  resetPools(): void {
    for (const pool of this.poolsUsed?.values() ?? []) pool.reset();
    this.connections?.reset();
  }

  /** The CPU and the disk, each undefined until it is first used. */
  get used(): { readonly cpu: Cpu | undefined; readonly disk: Disk | undefined } {
    return { cpu: this.cpuUnit, disk: this.diskUnit };
  }

  /** Reseeds all of this node's random streams. */
  redraw(salt: number): void {
    this.stream?.redraw(salt);
    this.ntp?.redraw(salt);
    for (const { draws } of this.pointsUsed?.active ?? []) draws.redraw(salt);
    this.diskUnit?.redraw(salt);
    for (const slow of this.sluggish) for (const sender of this.world.nodes) slow.drawsFor(sender).redraw(salt);
  }

  /** Recomputes `prompt` after a change of lifecycle or of faults. */
  reconsider(): void {
    this.prompt =
      this.status === 'up' &&
      this.sluggish.length === 0 &&
      this.brownouts.length === 0 &&
      (this.releaseUnit === undefined || this.releaseUnit.errorInjections.length === 0) &&
      this.perMessage === undefined;
    this.world.columns.mark(this.index, NOT_PROMPT, !this.prompt);
  }

  assertInvariants(): void {
    const { id, status, pauses, held, flows, world } = this;
    const isPaused = status === 'paused';
    if (isPaused !== pauses > 0) throw new AssertionError(`${id} is ${status}, but counts ${pauses} pauses`);
    if (!isPaused && held.length > 0) throw new AssertionError(`${id} is ${status}, but holds ${held.length} events`);
    if (status === 'up' || isPaused) return;
    assert(flows.count === 0, `${id} is ${status}, but has ${flows.count} flows`);
    const armed = this.actor.timerNames.filter((_, number) => world.timerArmed(this, number));
    assert(armed.length === 0, `${id} is ${status}, but has the timers ${armed.join(', ')}`);
  }

  processStarted(): void {
    if (this.processes > 0) this.clock.restart();
    this.processes++;
    this.hasExited = false;
    this.awaitsRestart = false;
    this.isStopping = false;
    this.supervisor?.started(this.world.now);
  }

  /** The phase that the actor reports, or the lifecycle status if the node is not running. */
  get phase(): string {
    if (this.status !== 'up' && this.status !== 'paused') return this.status;
    return this.actor.spec.phase?.(this.state) ?? this.actor.spec.role;
  }

  /** Like `phase`, but a running machine counts as down or restarting while it waits for a new process. */
  get servicePhase(): string {
    if (!this.awaitsRestart || (this.status !== 'up' && this.status !== 'paused')) return this.phase;
    return this.isHeld ? 'down' : 'restarting';
  }
}
