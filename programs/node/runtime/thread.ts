/**
 * What a feature of Node, such as `fs` or `tls`, can use of the simulation. A machine runs one process at a time, and a
 * process has a main thread and any number of workers. Each thread evaluates Node's library and the program's modules.
 */
import type { EventEmitter } from 'node:events';
import type { EventLoop } from '../../os/base/event-loop.ts';
import type { RealmMachine } from '../realm/turn.ts';
import type { ThreadObserver } from '../../os/base/observer.ts';
import type { PoolTiming } from '../../os/base/pool-timing.ts';
import type { Program } from '../../os/base/program.ts';
import type { SourceLines } from './source-lines.ts';
import type { PoolJob, ThreadPool } from './thread-pool.ts';
import type { MachineServices } from '../../os/base/machine-services.ts';

export type Exports = Readonly<Record<string, unknown>>;

/** The `require` function of Node's own modules in one thread. */
export type Library = (id: string) => Exports;

/** The `process` object that a program sees. */
export type ProcessObject = EventEmitter & {
  exitCode: number | undefined;
  env: Record<string, string | undefined>;
  /** The function given to `setUncaughtExceptionCaptureCallback`. */
  uncaughtExceptionCapture?: ((error: unknown) => void) | undefined;
  /** The functions given to `addUncaughtExceptionCaptureCallback`, latest first. */
  readonly auxiliaryCaptures: ((error: unknown) => unknown)[];
};

/** The standard input of a process whose program `hasInput`. */
export interface StandardInput {
  unread: string;
  /** Called, outside any turn, when text has been added. */
  notify?: () => void;
}

/** A simulated process. */
export interface ProcessServices {
  readonly program: Program;
  readonly pid: number;
  readonly stdin: StandardInput;
  readonly sourceLines: SourceLines;
  readonly pool: ThreadPool;
  /** Writes text to descriptor 1 or 2. */
  write(fd: 1 | 2, text: string): void;
  /** Sends a signal to the process. Its handlers run in a later turn. */
  signal(name: string): void;
  /** Registers a function that frees a resource, such as a descriptor, when the process ends. */
  onEnd(release: () => void): void;
  /** Creates a worker thread. */
  spawn(start: ThreadStart): Thread;
}

/** How to start a thread. */
export interface ThreadStart {
  /** Called with each error that no code has caught, before the process's handlers get it. */
  readonly uncaught?: (error: unknown) => void;
  /** The entry file, arguments and environment. */
  readonly program: Program;
  /** Returns features that take precedence over the usual ones. */
  readonly features?: (thread: Thread) => readonly Feature[];
  /** Called once when the thread has ended, with the uncaught error that ended it, if any. */
  readonly ended: (code: number, failure?: { readonly error: unknown }) => void;
}

export interface Thread extends RealmMachine {
  readonly machine: MachineServices;
  readonly owner: ProcessServices;
  readonly program: Program;
  readonly isMain: boolean;
  readonly observer: ThreadObserver | undefined;
  readonly loop: EventLoop;
  /** Absent for the simulator's own clients. Jobs then take effect at the call, and take a fixed time. */
  readonly poolTiming: PoolTiming | undefined;
  readonly process: ProcessObject;
  readonly library: Library;
  readonly hasEnded: boolean;
  /** Whether the main module is an ES module that is still being evaluated, such as during a top-level `await`. */
  isEvaluating: boolean;
  /** Returns a built-in module as the program sees it, or undefined if the request does not name one. */
  builtin(request: string): unknown;
  /** Returns a binding as Node's library sees it in this thread. */
  binding(name: string): object;
  /** Runs a callback in this thread, followed by its ticks and promise jobs. Inside a turn of this thread, it only calls `act`. */
  turn(act: () => void): void;
  /** Runs a job on the process's thread pool. */
  submit(job: PoolJob): void;
  /** Reads the monotonic clock for the program's own code, which ends the run if it busy-waits. */
  readClock(): number;
  /** Emits `exit` and ends the thread. For the main thread, that ends the process. */
  exit(code: number): never;
  /** Ends the thread at once, without running any of its code. */
  terminate(code: number): void;
  /** Throws if the thread has ended. Call it before a side effect, because a program can catch what `exit` throws. */
  assertRunning(): void;
  /** Registers a function that frees a resource, such as a socket, when the thread ends. */
  onEnd(release: () => void): void;
}

/** Gets the exports of a package's file as soon as it has been evaluated. */
export interface FileHook {
  readonly file: RegExp;
  /** A result replaces the exports of a CommonJS file. */
  readonly loaded: (exports: unknown) => unknown;
}

/** One part of Node, as a thread provides it. Everything is created on first use. */
export interface Feature {
  /** The replacements of Node's native bindings, by name. */
  readonly bindings?: Readonly<Record<string, () => object>>;
  /** The replacements of whole modules, for the program and for Node's library. */
  readonly modules?: Readonly<Record<string, () => unknown>>;
  /** The replacements of npm packages, by the name that a program requires or imports. They need not be installed. */
  readonly packages?: Readonly<Record<string, () => unknown>>;
  /** The replacements of native addons, by file name, such as `addon.node`. The file need not exist. */
  readonly addons?: Readonly<Record<string, () => unknown>>;
  /** Functions that adjust a thread's own module after it has been evaluated, by module. */
  readonly loaded?: Readonly<Record<string, (exports: Record<string, unknown>) => void>>;
  readonly files?: readonly FileHook[];
  /** Runs in the thread's first turn, before the program. It defines globals, for example. */
  readonly install?: () => void;
}

/** Defines a global whose value is created on first use. */
export function lazyGlobal({ globals }: Thread, name: string, create: () => unknown): void {
  const set = (value: unknown): unknown => {
    Object.defineProperty(globals, name, { value, writable: true, configurable: true });
    return value;
  };
  Object.defineProperty(globals, name, { configurable: true, get: () => set(create()), set });
}
