/**
 * The actor that runs a program. TCP segments are ordinary messages, the event loop is one named timer, and files are
 * records on the node's disk, so all faults, checks and searches apply to it.
 */
import {
  defineActor,
  START_UP_FAILURE,
  type Actor,
  type Context,
  type Invocation,
  type Micros,
  type NodeRef,
  type ReportsStartUp,
} from '../../sim/index.ts';
import type { FileRecord, Storage } from '../devices/disk.ts';
import { recorded, type OpenOperation, type Recorder } from '../history/recorder.ts';
import { resetDescriptors } from '../devices/volume.ts';
import { SEGMENT_KINDS, sizeOf, type Segment, type SegmentKind } from '../network/segment.ts';
import { closeParsers } from '../node/http-binding.ts';
import { shareGlobals } from '../realm/globals.ts';
import { assertDrainable } from '../realm/turn.ts';
import type { Addresses, Host, OutputStream } from './host.ts';
import { isWithheld, Machine, type Program } from './machine.ts';
import { StartUpLog } from './start-up-log.ts';

export type ProgramProtocol = { readonly [K in SegmentKind]: (segment: Segment) => void };

/** The state of a program that checks and reports can see. */
export interface ProgramState {
  /** The exit code, or null while the program runs. */
  exitCode: number | null;
  /** The last lines of its output. */
  output: string[];
  /** The ports on which it listens. */
  ports: number[];
  /** Its open connections, such as `33000 → db:6379`. */
  connections: string[];
  /** The size of each file that it has written, by path relative to its folder. */
  files: Record<string, number>;
  /** The values that it has published with `orrery.publish({ leads: true })`. */
  facts: Readonly<Record<string, unknown>>;
  /** A hash of everything that it has sent, read and printed. */
  digest: number;
}

/** All programs of one world. */
export interface ProgramWorld {
  /** Identifies the run. Its time is true time, which can differ from a machine's clock. */
  readonly world: { readonly now: Micros };
  readonly programs: Readonly<Record<string, Program>>;
  readonly addresses: Addresses;
  readonly nodes: Readonly<Record<string, NodeRef<ProgramProtocol>>>;
  /** The nodes whose process is restarted when it exits. */
  readonly supervised: ReadonlySet<string>;
  /** The current incarnation of each node's program. */
  readonly running: Map<string, Incarnation>;
}

type Ctx = Context<ProgramState>;

const LINES = 30;
const LOG = 'files';
const WAKE = 'event loop';
/** The wall clock starts on a fixed day, so that dates look realistic. */
const EPOCH = Date.UTC(2030, 0, 1) * 1_000;

/** One incarnation of a program on its node. */
class Incarnation implements Host, Storage, Recorder {
  readonly name: string;
  readonly records: readonly FileRecord[];
  readonly machine: Machine;
  /** Shared by all incarnations of the program on this node. */
  readonly startUps: StartUpLog;
  private isBooting = false;
  /** Whether it has listened on a port or completed an operation. */
  private hasWorked = false;
  private readonly park: ProgramWorld;
  private readonly ctx: Ctx;
  private readonly byAddress: Readonly<Record<string, NodeRef<ProgramProtocol>>>;
  /** While the program is blocked in a synchronous fsync, this holds its outgoing actions and incoming events. */
  private held: (() => void)[] | undefined;
  private state: ProgramState | undefined;
  private armed: number | undefined;
  /**
   * Which sessions are busy. The operations of a session must be sequential, so concurrent operations use separate
   * sessions.
   */
  private readonly sessions: boolean[] = [];

  constructor(park: ProgramWorld, ctx: Ctx) {
    this.park = park;
    this.ctx = ctx;
    this.name = ctx.self.id;
    this.startUps = park.running.get(this.name)?.startUps ?? new StartUpLog();
    this.records = ctx.disk.log<FileRecord>(LOG);
    // A torn record would hide everything that this incarnation appends after it.
    if (ctx.disk.damage().length > 0) ctx.disk.truncate(LOG, this.records.length);
    const { addresses, nodes, programs } = park;
    this.byAddress = Object.fromEntries(
      Object.entries(addresses).map(([name, at]) => [at, nodes[name] as NodeRef<ProgramProtocol>]),
    );
    this.machine = new Machine(this, programs[this.name] as Program, { addresses, storage: this, recorder: this });
    this.machine.globals['orrery'] = {
      publish: (facts: Readonly<Record<string, unknown>>) => this.publish(facts),
      operation: <T>(invocation: Invocation, work: () => Promise<T> | T) => recorded(this, invocation, work),
    };
  }

  // Event handling.

  boot(state: ProgramState): void {
    this.startUps.booted(this.park.world.now);
    this.isBooting = true;
    this.step(state, (machine) => machine.boot());
    this.isBooting = false;
  }

  /** Runs the program until it has no immediate work, then sets the timer for its next task. */
  step(state: ProgramState, act: (machine: Machine) => void): void {
    const { machine, ctx } = this;
    const before = this.state;
    this.state = state;
    try {
      if (this.held === undefined) act(machine);
      else this.held.push(() => act(machine));
    } finally {
      this.state = before;
    }
    this.tell(state);
    const { idleExitCode } = machine;
    if (idleExitCode !== undefined && this.held === undefined) this.logExit(idleExitCode);
    const due = this.held === undefined ? machine.due : undefined;
    if (due === this.armed) return;
    this.armed = due;
    if (due === undefined) ctx.cancelTimer(WAKE);
    else ctx.setTimer(WAKE, Math.max(0, Math.ceil(due - ctx.clock.monotonic)));
  }

  wake(state: ProgramState): void {
    this.armed = undefined;
    this.step(state, (machine) => machine.wake());
  }

  private tell(state: ProgramState): void {
    const { machine } = this;
    state.digest = machine.digest;
    if (machine.exitCode !== undefined) state.exitCode = machine.exitCode;
    if (machine.tcp.hasChanged) {
      machine.tcp.hasChanged = false;
      state.ports = [...machine.tcp.ports];
      this.hasWorked ||= state.ports.length > 0;
      state.connections = [...machine.tcp.connections].map(
        ({ port, peer, peerPort }) => `${port} → ${machine.nameOf(peer) ?? peer}:${peerPort}`,
      );
    }
    if (machine.files.hasChanged) {
      machine.files.hasChanged = false;
      state.files = { ...machine.files.sizes };
    }
  }

  private logExit(code: number): void {
    const { machine, isBooting } = this;
    const isInitialising = machine.isEvaluating && !this.hasWorked;
    this.startUps.exited({ at: this.park.world.now, code, error: machine.lastError, isBooting, isInitialising });
  }

  private publish(facts: Readonly<Record<string, unknown>>): void {
    if (this.state !== undefined) this.state.facts = { ...this.state.facts, ...facts };
  }

  // The Host interface.

  monotonic(): number {
    return this.ctx.clock.monotonic;
  }
  wall(): number {
    return EPOCH + this.ctx.clock.wall;
  }
  random(): number {
    return this.ctx.random.next();
  }
  send(peer: string, segment: Segment): void {
    const to = this.byAddress[peer] as NodeRef<ProgramProtocol>;
    this.out(() => this.ctx.send(to, segment.kind, segment, { sizeBytes: sizeOf(segment) }));
  }
  print(line: string, stream: OutputStream): void {
    this.ctx.print(line, stream);
    const { state } = this;
    if (state === undefined) return;
    state.output.push(line);
    if (state.output.length > LINES) state.output.shift();
  }
  uses(name: string, version: string): void {
    this.ctx.uses(name, version);
  }
  exited(code: number): void {
    this.logExit(code);
    this.ctx.note(`the program has ended with exit code ${code}`);
    if (this.park.supervised.has(this.name)) this.ctx.exit(`exit code ${code}`);
  }
  /** Runs an outgoing action, or defers it while the program is blocked. */
  private out(act: () => void): void {
    if (this.held === undefined) act();
    else this.held.push(act);
  }

  // The Recorder interface.

  begin(invocation: Invocation): OpenOperation | undefined {
    let session = this.sessions.indexOf(false);
    if (session < 0) session = this.sessions.length;
    const id = this.invoked(invocation, session);
    if (id === undefined) return undefined;
    this.sessions[session] = true;
    return {
      end: (ending, output) =>
        this.out(() => {
          this.sessions[session] = false;
          this.hasWorked = true;
          this.ctx.completed(id, ending, output);
        }),
    };
  }
  private invoked(invocation: Invocation, session: number): number | undefined {
    try {
      return this.ctx.invoked(invocation, session === 0 ? undefined : String(session + 1));
    } catch (error) {
      if (isWithheld(error)) return undefined;
      throw error;
    }
  }

  // The Storage interface.

  append(record: FileRecord): void {
    this.ctx.disk.append(LOG, record);
  }
  flush(done: (isDurable: boolean) => void): void {
    this.afterSync((state, isDurable) =>
      this.step(state, (machine) => {
        machine.turn(() => done(isDurable));
        machine.wake();
      }),
    );
  }
  block(): void {
    if (this.held !== undefined) return;
    this.held = [];
    this.afterSync((state) => {
      const held = this.held ?? [];
      this.held = undefined;
      this.step(state, (machine) => {
        // If one action blocks again, the remaining ones are deferred again.
        for (const act of held) this.out(act);
        if (this.held === undefined) machine.wake();
      });
    });
  }
  private afterSync(then: (state: ProgramState, isDurable: boolean) => void): void {
    const { ctx } = this;
    ctx.spawn(
      (function* () {
        let isDurable = true;
        try {
          yield* ctx.disk.fsync();
        } catch {
          isDurable = false;
        }
        ctx.update((state) => then(state, isDurable));
      })(),
    );
  }
}

const fresh = (): ProgramState => ({
  exitCode: null,
  output: [],
  ports: [],
  connections: [],
  files: {},
  facts: {},
  digest: 0,
});

export function programActor(park: ProgramWorld): Actor<ProgramState, ProgramProtocol> & ReportsStartUp {
  const hosted = (ctx: Ctx): Incarnation => park.running.get(ctx.self.id) as Incarnation;
  const take = (state: ProgramState, segment: Segment, ctx: Ctx): void =>
    hosted(ctx).step(state, (machine) => machine.receive(segment));
  const actor = defineActor<ProgramState, ProgramProtocol>({
    role: 'program',
    init: fresh,
    // The program recovers its own state from its files.
    recover: fresh,
    start(state, ctx) {
      if (!begun.has(park.world)) beginRun(park.world);
      const life = new Incarnation(park, ctx);
      park.running.set(ctx.self.id, life);
      life.boot(state);
    },
    on: Object.fromEntries(SEGMENT_KINDS.map((kind) => [kind, take])),
    timers: { [WAKE]: (state, ctx) => hosted(ctx).wake(state) },
    inventory: ({ ports, connections, files }) => ({
      ports: ports.map(String),
      connections: [...connections],
      files: Object.entries(files).map(([name, size]) => `${name} (${size} bytes)`),
    }),
    phase: ({ exitCode }) => (exitCode === null ? 'program' : 'ended'),
  });
  return { ...actor, [START_UP_FAILURE]: (node, now) => park.running.get(node)?.startUps.failure(now) };
}

const begun = new WeakSet<object>();

function beginRun(world: object): void {
  begun.add(world);
  assertDrainable();
  closeParsers();
  shareGlobals();
  resetDescriptors();
}
