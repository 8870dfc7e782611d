/**
 * Connects a machine to its node, from one boot to the next crash. Segments are ordinary messages, the event loop is
 * one named timer, and files are records on the node's disk, so all faults, checks and searches apply.
 */
import { exceptionFor } from '../../../sim/base/diagnostics/exceptions.ts';
import { warning } from '../../../sim/base/diagnostics/warning.ts';
import type { Context, NodeRef, Op, Signal, SimulationGap, World, SetUpProblems } from '../../../sim/internal.ts';
import type { Storage } from '../files/storage.ts';
import { programOperation, type Recorder } from '../base/recorder.ts';
import type { TrafficWatcher } from '../network/network.ts';
import { sizeOf, type Segment } from '../network/segment.ts';
import { activityListeners } from '../base/activity.ts';
import { PoolTiming } from '../base/pool-timing.ts';
import type { Program } from '../base/program.ts';
import type { Settings } from '../base/settings.ts';
import { refusalIn } from '../base/refusals.ts';
import { CaughtRefusals, refusalGap } from './caught-refusals.ts';
import { extendDigest } from './digest.ts';
import { ExitLog } from './exit-log.ts';
import type { Addresses, Host, OutputStream, Runtime } from './host.ts';
import { Machine } from './machine.ts';
import { exitReason, Sessions } from './sessions.ts';
import { StartUpLog } from './start-up-log.ts';
import type { ProgramProtocol, ProgramState } from './state.ts';
import { UnknownHosts } from './unknown-hosts.ts';

/** All programs of one `machines()` call. */
export interface ProgramWorld {
  /** Identifies the run. Its time is true time, which can differ from a machine's clock. */
  readonly world: Pick<World, 'network' | 'now' | 'seed' | 'cleanUps' | 'named' | 'exceptions'>;
  readonly programs: Readonly<Record<string, Program>>;
  readonly runtime: Runtime;
  readonly addresses: Addresses;
  readonly nodes: Readonly<Record<string, NodeRef<ProgramProtocol>>>;
  readonly settings: Settings;
  readonly volumes?: Storage['shared'];
  /** The current incarnation of each node. */
  readonly running: Map<string, Incarnation>;
  /** Returns a watcher if the steps of the run are watched. `out` runs an action once the process is not blocked. */
  readonly watcherOf: (machine: string, out: (act: () => void) => void) => TrafficWatcher | undefined;
}

export const WAKE = 'event loop';
const LINES = 30;

export class Incarnation implements Host {
  readonly name: string;
  readonly address: string;
  readonly runtime: Runtime;
  readonly addresses: Addresses;
  readonly run: object;
  readonly settings: Settings;
  readonly storage: Storage;
  readonly watcher: TrafficWatcher | undefined;
  readonly observer: Host['observer'];
  readonly recorder: Recorder;
  readonly api: object;
  readonly machine: Machine;
  /** Shared by all incarnations of this node. */
  readonly startUps: StartUpLog;
  /** Shared by all incarnations of this node. */
  readonly poolTiming: PoolTiming;
  /** Shared by all incarnations of this node. */
  readonly exits: ExitLog;
  /** Shared by all incarnations of this node. */
  readonly refusals: CaughtRefusals;
  /** Shared by all incarnations of this node. */
  readonly unknownHosts: UnknownHosts;
  /** Shared by all incarnations of this node. */
  private readonly substitutions: Set<string>;
  /** The first death of a program on this node that was due to a feature that Orrery does not simulate. */
  gap: SimulationGap | undefined;
  /** When the latest process started. */
  startedAt = 0;
  private readonly cluster: ProgramWorld;
  private readonly ctx: Context<ProgramState>;
  private readonly sessions: Sessions;
  private readonly byAddress: Readonly<Record<string, NodeRef<ProgramProtocol>>>;
  private isBooting = false;
  private hasListened = false;
  private wasSignalled = false;
  /** The signal that a fault is delivering. */
  private arriving: Signal | undefined;
  /** While the process is blocked in a synchronous call, this holds its outgoing actions and incoming events. */
  private held: (() => void)[] = [];
  private blockers = 0;
  private state: ProgramState | undefined;
  private armed: number | undefined;
  /** A hash of everything that the machine has sent, read and printed. */
  private digest = 0;

  constructor(cluster: ProgramWorld, ctx: Context<ProgramState>) {
    this.cluster = cluster;
    this.ctx = ctx;
    this.name = ctx.self.id;
    this.runtime = cluster.runtime;
    this.run = cluster.world;
    this.settings = cluster.settings;
    const { addresses, nodes, programs } = cluster;
    this.addresses = addresses;
    this.address = addresses[this.name] as string;
    const previous = cluster.running.get(this.name);
    this.startUps = previous?.startUps ?? new StartUpLog();
    this.exits = previous?.exits ?? new ExitLog();
    this.refusals = previous?.refusals ?? new CaughtRefusals();
    this.unknownHosts = previous?.unknownHosts ?? new UnknownHosts();
    this.substitutions = previous?.substitutions ?? new Set();
    this.poolTiming = previous?.poolTiming ?? new PoolTiming(cluster.world, this.name);
    this.gap = previous?.gap;
    previous?.machine.process?.release?.();
    this.byAddress = Object.fromEntries(
      Object.entries(addresses).map(([name, at]) => [at, nodes[name] as NodeRef<ProgramProtocol>]),
    );
    this.recorder = this.sessions = new Sessions(
      ctx,
      (act) => this.out(act),
      () => this.refusals.beganOperation(),
    );
    this.watcher = cluster.watcherOf(this.name, (act) => this.out(act));
    this.observer = this.sessions.observer = this.watcher?.observer;
    const node = cluster.world.named(this.name);
    const { life } = node;
    this.storage = {
      shared: cluster.volumes,
      hasCrashed: () => node.life !== life,
      wake: () => node.life === life && this.wakeSoon(),
      disk: ctx.disk,
      paths: new Map(),
      foundDamage: (path, isTorn) => this.observer?.foundDamage(path, isTorn),
      wait: (op, done) => this.wait(op, done),
      block: (op, done) => this.block(op, done),
    };
    this.api = {
      publish: (facts: Readonly<Record<string, unknown>>) => this.publish(facts),
      operation: programOperation.bind(undefined, this.recorder),
    };
    this.machine = new Machine(this, programs[this.name] as Program, (text, detail) => this.fold(text, detail));
  }

  get setUpProblems(): SetUpProblems {
    const { warnings = [], onlyErrors } = this.unknownHosts.problemsOf(this.name, this.cluster.world.exceptions);
    const caught = [...this.refusals.seen]
      .filter((text) => this.gap?.reason.includes(text) !== true)
      .map((text) => refusalGap(this.name, text));
    const substituted = [...this.substitutions].map((message) => warning('substitute', '', message));
    return { warnings: [...warnings, ...caught, ...substituted], onlyErrors };
  }

  // Event handling.

  /** Starts a process. */
  start(state: ProgramState): void {
    this.startedAt = this.now();
    const isFirst = !this.startUps.hasBooted;
    this.startUps.booted(this.now());
    this.refusals.started();
    this.observer?.started();
    state.exitCode = null;
    delete state.signal;
    state.facts = {};
    this.hasListened = false;
    this.wasSignalled = false;
    this.sessions.open();
    this.isBooting = true;
    this.step(state, (machine) => machine.start(isFirst));
    this.isBooting = false;
  }

  /** Runs the machine until it has no immediate work, then sets the timer for its next task. */
  step(state: ProgramState, act: (machine: Machine) => void): void {
    if (this.isBlocked) this.held.push(() => act(this.machine));
    else this.force(state, act);
  }

  /**
   * A handler runs in a later event, so that it waits while the node is paused. A process that is blocked on the disk
   * gets the signal when its call returns.
   */
  signal(state: ProgramState, name: Signal): void {
    this.step(state, (machine) => {
      this.arriving = name;
      this.wasSignalled = true;
      machine.process?.signal(name);
      this.arriving = undefined;
    });
  }

  /**
   * The kernel forgets the connections at once, even if the process is paused or blocked. An attempt to connect is not
   * affected: if the peer had accepted it, the peer resets it after the handshake.
   */
  resetConnections(state: ProgramState, isAffected: (peer: string) => boolean): number {
    const { network } = this.machine;
    const affected = [...network.tcp.connections].filter(
      ({ isLocal, isConnecting, peer }) => !isLocal && !isConnecting && isAffected(network.nameOf(peer) as string),
    );
    this.force(state, () => affected.forEach((connection) => connection.injectReset()));
    return affected.length;
  }

  /** Closes the accepted connection that was used last, so that a fault right after a call affects that call's session. */
  closeConnection(state: ProgramState, isAffected: (client: string) => boolean): boolean {
    const { network } = this.machine;
    const connection = [...network.tcp.connections]
      .filter((one) => one.isInUse && !one.isLocal && !one.usage.isClient)
      .filter(({ peer }) => isAffected(network.nameOf(peer) as string))
      .toSorted((a, b) => a.usage.usedAt - b.usage.usedAt)
      .at(-1);
    if (connection !== undefined) this.force(state, () => connection.injectClose());
    return connection !== undefined;
  }

  wake(state: ProgramState): void {
    this.armed = undefined;
    this.step(state, (machine) => machine.wake());
  }

  private wakeSoon(): void {
    this.armed = this.monotonic();
    this.ctx.setTimer(WAKE, 0);
  }

  sourceStack(stack: string): string {
    const { mounts } = this.cluster.programs[this.name] as Program;
    return mounts.renameLocations(this.machine.process?.sourceLines?.restore(stack) ?? stack, (file) => file);
  }

  private force(state: ProgramState, act: (machine: Machine) => void): void {
    const { machine, ctx } = this;
    const before = this.state;
    this.state = state;
    const isBuiltIn = this.cluster.programs[this.name]?.builtIn !== undefined;
    activityListeners.get(this.run)?.begins(isBuiltIn ? 'simulator' : 'callback', this);
    try {
      act(machine);
    } finally {
      this.state = before;
    }
    this.report(state);
    const due = this.isBlocked ? undefined : machine.due;
    // Most timeouts are postponed again before they expire, so an early wake-up is cheaper than moving the timer.
    if (due === this.armed || (due ?? -Infinity) > (this.armed ?? Infinity)) return;
    this.armed = due;
    if (due === undefined) ctx.cancelTimer(WAKE);
    else ctx.setTimer(WAKE, Math.max(0, Math.ceil(due - ctx.clock.monotonic)));
  }

  private report(state: ProgramState): void {
    const { network, files } = this.machine;
    state.digest = this.digest;
    if (network.tcp.hasChanged) {
      network.tcp.hasChanged = false;
      const ports = [...network.tcp.ports];
      if (ports.length > state.ports.length) this.refusals.carriedOn();
      state.ports = ports;
      this.hasListened ||= state.ports.length > 0;
      if (this.hasListened) this.exits.listened();
      state.connections = [...network.tcp.connections].map(
        ({ port, peer, peerPort }) => `${port} → ${network.nameOf(peer) ?? peer}:${peerPort}`,
      );
    }
    if (files.hasChanged) {
      files.hasChanged = false;
      state.files = { ...files.sizes };
    }
  }

  private publish(facts: Readonly<Record<string, unknown>>): void {
    if (this.machine.process?.exitCode !== undefined) return;
    this.refusals.carriedOn();
    this.out(() => {
      const { state } = this;
      if (state !== undefined) state.facts = { ...state.facts, ...facts };
    });
  }

  private fold(text: string, detail = 0): void {
    this.digest = extendDigest(this.digest, text, detail);
  }

  // The Host interface.

  get isBlocked(): boolean {
    return this.blockers > 0;
  }
  now(): number {
    return this.cluster.world.now;
  }
  monotonic(): number {
    return this.ctx.clock.monotonic;
  }
  wall(): number {
    return this.settings.epoch + this.ctx.clock.wall;
  }
  runsWebAssembly(machine: string): boolean {
    return this.cluster.programs[machine]?.wasi !== undefined;
  }

  random(): number {
    return this.ctx.random.next();
  }
  send(peer: string, segment: Segment): void {
    const to = this.byAddress[peer] as NodeRef<ProgramProtocol>;
    if (segment.kind === 'connect' || segment.kind === 'datagram') this.refusals.communicated(this.now());
    this.out(() => this.ctx.send(to, segment.kind, segment, { sizeBytes: sizeOf(segment) }));
  }
  print(line: string, stream: OutputStream, shown = line): void {
    this.out(() => {
      this.fold(line);
      this.ctx.print(shown, stream);
      const { state } = this;
      if (state === undefined) return;
      state.output.push(line);
      if (state.output.length > LINES) state.output.shift();
    });
  }
  pipe(line: string, receive: (line: string) => void): void {
    this.refusals.carriedOn();
    this.out(() => {
      this.fold(line);
      receive(line);
    });
  }
  onRunEnd(release: () => void): void {
    this.cluster.world.cleanUps.push(release);
  }
  uses(name: string, version: string): void {
    this.ctx.uses(name, version);
  }
  lacksAddon(message: string): void {
    this.refusals.remember(message);
  }
  refused(message: string): void {
    const isOptional = exceptionFor(this.cluster.world.exceptions, refusalGap(this.name, message)) === 'intended';
    if (!isOptional) this.refusals.refused(message, this.now());
  }
  substituted(message: string): void {
    this.substitutions.add(message);
  }
  responded(isSuccess: boolean): void {
    this.unknownHosts.responded(isSuccess, this.now());
  }
  /** An operation that shrinking has removed stays pending, so a top-level `await` of it does not end the process. */
  get endsWhenIdle(): boolean {
    return !this.sessions.hasWithheld || this.machine.process?.isEvaluating !== true;
  }
  lookupFailed(name: string): void {
    if (this.machine.process?.isProbing?.(name) !== true) this.unknownHosts.lookedUp(name, this.now());
  }
  exited(status: number): void {
    const { process, current, isInStep, network } = this.machine;
    // A program that needs an unsupported feature has not failed in a way that its script allows for.
    const isIgnored = current.mayFail === true && this.arriving === undefined && process?.refusal === undefined;
    const code = isIgnored ? 0 : status;
    if (code !== status) this.out(() => this.ctx.note(`the entry script ignores exit code ${status}`));
    if (isInStep && code === 0 && this.arriving === undefined) {
      const next = (): void => this.machine.continueScript();
      // A signal that arrives while the step is blocked must find the next process.
      return this.isBlocked ? this.out(next) : void network.loop.after(0, next);
    }
    const isInitialising = process?.isEvaluating === true && !this.hasListened && !this.sessions.hasCompleted;
    this.startUps.exited({
      at: this.now(),
      code,
      error: process?.cause.error,
      isBooting: this.isBooting,
      isInitialising,
    });
    this.sessions.close();
    this.observer?.exited(code, process?.hasCrashed === true && !isIgnored, this.arriving);
    const signal = this.arriving;
    const reason = process?.isEvaluating === true ? exitReason(code) : '';
    if (signal === undefined) this.gap ??= this.gapOfExit(code);
    // A server is expected to run until a signal stops it.
    const isUnexpected = signal === undefined && (code !== 0 || (this.hasListened && !this.wasSignalled && !isIgnored));
    this.out(() => {
      if (isUnexpected)
        this.exits.add(this.now(), code, process?.cause.explain(this.now()), {
          hasCrashed: process?.hasCrashed === true,
          hasListened: this.hasListened,
          hasStarted: this.startUps.hasExitedLate,
          isTooEarly: this.settings.containers?.wasRefused(this.name) === true,
        });
      const state = this.state as ProgramState;
      if (signal === undefined) state.exitCode = code;
      else state.signal = signal;
      this.ctx.note(`the program has ended with ${signal ?? `exit code ${code}${reason}`}`);
      this.ctx.exit(`exit code ${code}`);
    });
  }

  private gapOfExit(code: number): SimulationGap | undefined {
    const { process } = this.machine;
    const at = this.now();
    if (process?.refusal !== undefined) return { at, reason: `the program died: ${process.refusal}` };
    const caught = this.wasSignalled ? undefined : this.refusals.ended(code, process?.hasCrashed === true, at);
    if (caught === undefined) return undefined;
    const ended = `the program ended with exit code ${code}`;
    const own = code === 0 ? undefined : process?.cause.error;
    if (own === undefined || refusalIn(own) !== undefined)
      return { at, reason: `${ended} after it caught this error: ${caught}` };
    return { at, reason: `${ended} and "${own}". Earlier, it caught this error: ${caught}`, isUncertain: true };
  }

  // Waiting for the disk.

  out(act: () => void): void {
    if (this.isBlocked) this.held.push(act);
    else act();
  }

  private wait(op: Op<unknown>, done: (succeeded: boolean) => void): void {
    this.afterSettling(op, (state, succeeded) =>
      this.step(state, (machine) => {
        done(succeeded);
        machine.wake();
      }),
    );
  }

  private block(op: Op<unknown>, done?: (succeeded: boolean) => void): void {
    this.blockers++;
    this.afterSettling(op, (state, succeeded) =>
      this.force(state, (machine) => {
        done?.(succeeded);
        if (--this.blockers > 0) return;
        // If one action blocks again, the remaining ones are deferred again.
        for (const act of this.held.splice(0)) this.out(act);
        machine.wake();
      }),
    );
  }

  private afterSettling(op: Op<unknown>, then: (state: ProgramState, succeeded: boolean) => void): void {
    const { ctx } = this;
    ctx.spawn(
      (function* () {
        let succeeded = true;
        try {
          yield* op;
        } catch {
          succeeded = false;
        }
        ctx.update((state) => then(state, succeeded));
      })(),
    );
  }
}
