/** One thread of a simulated process: its event loop, its copy of Node's library, its uncaught errors and its end. */
import { SimulationError } from '../../sim/index.ts';
import { makeLibrary } from './library/library.ts';
import { processObjectOf } from './process/feature.ts';
import { EventLoop } from '../os/base/event-loop.ts';
import { currentMachine, turn, viewOf } from './realm/turn.ts';
import type { Program } from '../os/base/program.ts';
import type { Feature, Library, ProcessObject, ProcessServices, Thread, ThreadStart } from './runtime/thread.ts';
import type { PoolJob } from './runtime/thread-pool.ts';
import { unwindsBeforeExit } from './threads/family.ts';
import { makeBuiltins } from './builtins.ts';
import { featuresOf } from './features.ts';
import type { Host, Platform } from '../os/machine/host.ts';
import { isWithheld, UNSETTLED_AWAIT } from '../os/machine/sessions.ts';

/** `process.exit` throws this to stop the code that follows it. */
const EXIT = Symbol('the program has ended');
/** Interrupts a loop that prints endlessly. `console.log` swallows every error of its stream except a stack overflow. */
export const INTERRUPT: object = Object.freeze({ name: 'RangeError', message: 'Maximum call stack size exceeded' });
/** A program that reads the clock this often in one callback is considered to be busy-waiting. */
const MAX_CLOCK_READS = 1_000_000;
/** Node's exit codes. */
const UNCAUGHT = 1;
const HANDLER_FAILED = 7;

export class ProgramThread implements Thread {
  readonly globals: Record<string, unknown> = {};
  readonly machine: Host;
  readonly owner: ProcessServices;
  readonly program: Program;
  readonly isMain: boolean;
  readonly isBuiltIn: boolean;
  readonly loop: EventLoop;
  readonly poolTiming: Thread['poolTiming'];
  readonly process: ProcessObject;
  readonly library: Library;
  readonly builtin: (request: string) => unknown;
  readonly binding: (name: string) => object;
  observer: Thread['observer'];
  hasLoaded = false;
  hasEnded = false;
  isEvaluating = false;
  private readonly platform: Platform;
  private readonly start: ThreadStart;
  private readonly features: readonly Feature[];
  private readonly releases: (() => void)[] = [];
  private isExiting = false;
  /** The code of a `process.exit` that takes effect after the current turn. */
  private deferredExit: number | undefined;
  private clockReads = 0;
  /** An error that ends the whole run, even if the program catches it. */
  private broken: SimulationError | undefined;

  constructor(platform: Platform, owner: ProcessServices, start: ThreadStart, isMain: boolean) {
    this.platform = platform;
    this.machine = platform.host;
    this.owner = owner;
    this.start = start;
    this.program = start.program;
    this.isMain = isMain;
    this.isBuiltIn = start.program.builtIn !== undefined;
    this.poolTiming = this.isBuiltIn ? undefined : platform.host.poolTiming;
    this.loop = new EventLoop(platform.tasks, (act) => this.turn(act), this.poolTiming !== undefined);
    this.process = processObjectOf(this);
    this.globals['process'] = this.process;
    this.globals['orrery'] = platform.host.api;
    const usual = featuresOf(this, platform);
    // The module system stays last, because installing it starts the program.
    this.features = [...usual.slice(0, -1), ...(start.features?.(this) ?? []), ...usual.slice(-1)];
    ({ load: this.library, binding: this.binding } = makeLibrary(this.process, this.features));
    this.builtin = makeBuiltins(this.library);
  }

  /** Installs the features and runs the entry file. Call it inside a turn. */
  boot(): void {
    this.observer = this.machine.observer?.observe(this);
    for (const feature of this.features) feature.install?.();
  }

  turn(act: () => void): void {
    if (this.hasEnded) return;
    const current = currentMachine();
    if (current === this) return act();
    // Ticks and promise jobs belong to the thread that is running, so another thread has to wait for its own turn.
    if (current !== undefined || viewOf(this).isSuspended) return void this.loop.soon(act);
    this.clockReads = 0;
    turn(this, act);
    this.observer?.turnEnded();
    if (this.deferredExit !== undefined) this.resumeExit(this.deferredExit);
    if (this.broken !== undefined) throw this.broken;
    this.platform.network.settle();
  }

  submit(job: PoolJob): void {
    this.owner.pool.submit(this, job);
  }

  /** Ends the thread if its event loop is empty and stays so after `beforeExit`. */
  endIfIdle(): void {
    if (this.hasEnded || this.loop.isAlive) return;
    this.turn(() => this.process.emit('beforeExit', Number(this.process.exitCode ?? 0)));
    if (this.loop.isAlive) return;
    this.turn(() => this.end(Number(this.process.exitCode ?? (this.isEvaluating ? UNSETTLED_AWAIT : 0))));
  }

  // Clocks and random numbers.

  wallMs(): number {
    this.readClock();
    return Math.floor(this.machine.wall() / 1_000);
  }

  /** Time does not advance within a callback, so a busy-wait would never end. */
  readClock(): number {
    if (++this.clockReads <= MAX_CLOCK_READS) return this.machine.monotonic();
    const what = `${this.machine.name} busy-waits on its clock, but virtual time does not advance within a callback`;
    this.broken = new SimulationError('programs', `${what}: wait with a timer instead`);
    throw this.broken;
  }

  random(): number {
    this.assertRunning();
    return this.machine.random();
  }

  // Errors.

  uncaught(error: unknown, origin = 'uncaughtException'): void {
    // These errors belong to the simulation: an operation that shrinking has removed, or a mistake in the scenario.
    if (error === EXIT || error === INTERRUPT || this.hasEnded || isWithheld(error)) return;
    if (error instanceof SimulationError) {
      this.broken ??= error;
      return;
    }
    const { process } = this;
    try {
      if (origin === 'uncaughtException') this.observer?.uncaught(error);
      this.start.uncaught?.(error);
      process.emit('uncaughtExceptionMonitor', error, origin);
      const capture = process.uncaughtExceptionCapture;
      if (capture !== undefined) capture(error);
      else if (process.auxiliaryCaptures.some((handles) => handles(error) === true)) return;
      else if (!process.emit('uncaughtException', error, origin)) this.end(UNCAUGHT, { error });
    } catch (second) {
      if (second !== EXIT) this.leave(HANDLER_FAILED, { error: second });
    }
  }

  rejected(reason: unknown, promise: Promise<unknown>): void {
    if (this.hasEnded || reason === EXIT || reason === INTERRUPT || isWithheld(reason)) return;
    this.observer?.uncaught(reason, promise);
    this.start.uncaught?.(reason);
    if (!this.process.emit('unhandledRejection', reason, promise)) this.uncaught(reason, 'unhandledRejection');
  }

  // The end.

  exit(code: number): never {
    this.observer?.exiting();
    this.process.exitCode = code;
    if (this.hasEnded || this.isExiting || !unwindsBeforeExit(this)) this.end(code);
    else {
      this.deferredExit = code;
      // The rest of this turn has no effect.
      this.hasEnded = true;
    }
    throw EXIT;
  }

  private resumeExit(code: number): void {
    this.deferredExit = undefined;
    this.hasEnded = false;
    turn(this, () => this.end(code));
  }

  terminate(code: number): void {
    this.finish(code);
  }

  assertRunning(): void {
    if (this.hasEnded) throw EXIT;
  }

  onEnd(release: () => void): void {
    this.releases.push(release);
  }

  /** Emits `exit`, whose listeners can change the code or fail. */
  private end(code: number, failure?: { readonly error: unknown }): void {
    const { process } = this;
    if (this.hasEnded || this.isExiting) return this.leave(code, failure);
    this.isExiting = true;
    if (failure !== undefined) process.exitCode = code;
    Object.assign(process, { _exiting: true });
    try {
      process.emit('exit', code);
    } catch (error) {
      if (failure === undefined) this.uncaught(error);
    }
    this.leave(Number(process.exitCode ?? code), failure);
  }

  /** Unlike a signal, an exit lets the jobs on the thread pool take effect. */
  private leave(code: number, failure?: { readonly error: unknown }): void {
    this.owner.pool.drain(this);
    this.finish(code, failure);
  }

  private finish(code: number, failure?: { readonly error: unknown }): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.loop.stop();
    this.owner.pool.abandon(this);
    for (const release of this.releases.splice(0)) release();
    this.start.ended(code & 0xff, failure);
  }
}
