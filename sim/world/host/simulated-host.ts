/**
 * The time and randomness that ordinary code gets during a run. A handler gets those of its node. Other code, such as `build`
 * or a check that reads a library's object, gets true time and a separate stream.
 */
import { sourceLine } from '../../base/source-line.ts';
import { ms, type Micros } from '../../base/time.ts';
import { RandomStream } from '../../random/stream.ts';
import { actorWarning, type ActorWarning } from '../guards/actor-warning.ts';
import { DroppedCallbacks } from '../guards/dropped-callbacks.ts';
import type { HostTimer } from './timer.ts';
import type { Node } from '../nodes/node.ts';
import type { World } from '../world.ts';
import { DEFAULT_LOCALE, UTC, type Place } from '../../base/local-functions.ts';

/** 2030-01-01T00:00:00Z, the default start of programs too. */
const EPOCH_MS = 1_893_456_000_000;

/**
 * Code takes no virtual time, so a loop that waits for the clock would never end. After `freeReads` reads in one event, each
 * further read advances the reader's clocks by `step`. It is a gap once a node's are `noticeable` ahead.
 */
const BUSY_WAIT = { freeReads: 10_000, step: 10, noticeable: ms(1) } as const;
const BUSY_WAIT_TEXT = `a loop waits for the clock, which stands still within an event. After ${BUSY_WAIT.freeReads} reads, Orrery added ${BUSY_WAIT.step} µs for each: use a timer, or limit the loop by a count`;

/** How often a node, or the code outside the nodes, has read a clock in the current event. */
interface Reader {
  event: number;
  reads: number;
  /** The true time that its busy-waiting has reached. */
  busyUntil: Micros;
}

export type AsyncResourceClass = new (type: string) => {
  runInAsyncScope(callback: unknown, ...args: unknown[]): unknown;
};

export class SimulatedHost implements Place {
  readonly zone = UTC;
  readonly locale = DEFAULT_LOCALE;
  /** Set if it serves the top level of modules, and no run. */
  isLoading = false;
  readonly world: World;
  readonly dropped = new DroppedCallbacks(this);
  /** The pending timers that have been converted to a number. */
  readonly timersById = new Map<number, HostTimer>();
  lastTimerId = 0;
  /** The number of calls that a simulated function has handled. */
  substitutions = 0;
  /** Increases whenever code uses the seed's randomness. */
  draws = 0;
  /** The time that the test runner's fake timers show, if they are installed. */
  fakeEpochMs: number | undefined = undefined;
  /** The node whose state a check has read last. */
  lastRead: Node | undefined = undefined;
  /** Set if the world has programs, which replace the host's functions in their own way. */
  readonly isBesidePrograms: boolean;
  /** Set after the last event, while the checks finish. */
  hasEnded = false;
  /** Node's class, with which a timer's callback keeps the store of an `AsyncLocalStorage`. */
  AsyncResource: AsyncResourceClass | undefined = undefined;
  private running: Node | undefined = undefined;
  private readonly found = new Map<string, ActorWarning>();
  private readonly streams = new Map<Node | undefined, RandomStream>();
  private readonly lowStreams = new Map<Node | undefined, RandomStream>();
  private readonly readers = new Map<Node | undefined, Reader>();

  constructor(world: World, isBesidePrograms = false) {
    this.world = world;
    this.isBesidePrograms = isBesidePrograms;
  }

  /** The node whose code is running. */
  get node(): Node | undefined {
    const { world } = this;
    if (world.guards.isObserving) return undefined;
    const isHandling = world.inStep || world.sender >= 0;
    const handling = isHandling ? world.nodes[world.queue.node] : undefined;
    return world.runningFlow?.node ?? this.running ?? world.booting ?? handling;
  }

  /** Whether an async node is running. */
  get isInTurn(): boolean {
    return this.running?.eventLoop !== undefined;
  }

  /** Whether the code that is running gets the simulated functions. */
  get applies(): boolean {
    return !this.isBesidePrograms || this.node?.guard !== undefined;
  }

  /** Runs a node's code that is neither a handler nor a flow. On an async node, it is a turn of the event loop. */
  runOn(node: Node, act: () => void): void {
    const outer = this.running;
    this.running = node;
    try {
      if (node.eventLoop === undefined) act();
      else node.eventLoop.turn(act);
    } finally {
      this.running = outer;
    }
  }

  /** Called after the last event. */
  end(): void {
    this.world.checkTimers?.fireUntil(this.world.now);
    this.hasEnded = true;
  }

  get unixMs(): number {
    const { node } = this;
    return this.epochMs + Math.floor(((node?.clock.wall ?? this.world.now) + this.leadOf(node)) / 1_000);
  }

  /** The time since the process started. A check counts like the node whose objects it reads, but in true time. */
  get monotonic(): Micros {
    const { node, world } = this;
    const start = node === undefined ? this.lastRead?.clock.start.at : node.clock.start.monotonic;
    const reading = (node?.clock.monotonic ?? world.now) + this.leadOf(node);
    return Math.floor(reading - (start ?? 0));
  }

  /** The wall-clock time at which `monotonic` was 0, in milliseconds since 1970. */
  get timeOrigin(): number {
    return this.epochMs + (this.node?.clock.wallAtStart ?? this.lastRead?.clock.start.at ?? 0) / 1_000;
  }

  private get epochMs(): number {
    return this.fakeEpochMs ?? EPOCH_MS;
  }

  /** Counts a read of a clock, and returns the time by which busy-waiting has put the reader ahead. */
  private leadOf(node: Node | undefined): Micros {
    const { now, queue, guards } = this.world;
    if (guards.isObserving) return 0;
    const reader = this.readers.getOrInsertComputed(node, newReader);
    if (reader.event !== queue.sequence) {
      reader.event = queue.sequence;
      reader.reads = 0;
      // A node's clocks must not go back, but each evaluation of a check starts from true time.
      if (node === undefined) reader.busyUntil = 0;
    }
    if (++reader.reads > BUSY_WAIT.freeReads) {
      reader.busyUntil = Math.max(reader.busyUntil, now) + BUSY_WAIT.step;
      if (node !== undefined && reader.busyUntil - now >= BUSY_WAIT.noticeable)
        this.noteGap('host-time', 'busy wait', BUSY_WAIT_TEXT);
    }
    return Math.max(0, reader.busyUntil - now);
  }

  /** Returns the time by which busy-waiting has put a node ahead, without counting a read. */
  observedLeadOf(node: Node): Micros {
    return Math.max(0, (this.readers.get(node)?.busyUntil ?? 0) - this.world.now);
  }

  /** It is not `ctx.random`, so that a library does not change the actor's own samples. */
  get random(): RandomStream {
    return this.streamOf(this.streams, 'host');
  }

  /** Supplies the low bits of `Math.random`, because a sample has only 32. */
  get lowBits(): RandomStream {
    return this.streamOf(this.lowStreams, 'host-low-bits');
  }

  private streamOf(streams: Map<Node | undefined, RandomStream>, name: string): RandomStream {
    const { node, world } = this;
    this.draws++;
    const known = streams.get(node);
    if (known?.seed === world.seed) return known;
    const stream = new RandomStream(world.seed, node === undefined ? name : `${name}/${node.id}`);
    streams.set(node, stream);
    return stream;
  }

  site(): Error {
    return stackHere();
  }

  /** Notes a gap once for each subject, with the line of its first use. */
  noteGap(code: 'host-random' | 'host-time', subject: string, text: string): void {
    if (this.found.has(subject) || this.world.guards.isObserving) return;
    this.found.set(subject, actorWarning(code, subject, sourceLine(this.site()), text));
  }

  noteStub(code: 'host-random' | 'host-time', name: string): void {
    const source = code === 'host-random' ? 'the seed' : "the node's clock";
    const text = `${name} is replaced by a stub or a spy, so it does not follow ${source}, and the run may not repeat: restore it before the run`;
    this.noteGap(code, name, text);
  }

  /** Call it only after the last event. */
  gaps(): readonly ActorWarning[] {
    return [...this.found.values(), ...this.dropped.gaps()];
  }
}

/** Returns what `Date.now()` would return on a node. It counts neither as a read nor as the effect of a fault. */
export function observedUnixMs(node: Node): number {
  const { wallReading } = node.clock;
  if (node.programEpoch !== undefined) return Math.floor((node.programEpoch + wallReading) / 1_000);
  const { host } = node.world.guards;
  return (host?.fakeEpochMs ?? EPOCH_MS) + Math.floor((wallReading + (host?.observedLeadOf(node) ?? 0)) / 1_000);
}

/** Returns the current stack. The user's line may be below many frames of a library. */
export function stackHere(): Error {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', 40);
  const site = new Error('a call of the host');
  Reflect.set(Error, 'stackTraceLimit', limit);
  return site;
}

const newReader = (): Reader => ({ event: -1, reads: 0, busyUntil: 0 });
