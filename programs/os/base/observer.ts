/** What a machine reports in the run that explains a failure. Other runs have no observer. Observing never changes a run. */
import type { SourceFrame } from '../../../sim/trace/call-log.ts';

export interface ObservedOperation {
  /** Reports that the code that follows is not part of the operation. Without this, only the next request is. */
  detach(): void;
  end(): void;
}

export interface ThreadObserver {
  /** Called after a module of Node, or a CommonJS file, has been evaluated. */
  loaded(file: string, exports: unknown): void;
  turnEnded(): void;
  /** Returns a function whose effects are attributed to the code that is running now. */
  bind<T>(act: () => T): () => T;
  /** Called when the stack trace of an error is formatted. */
  formatted(error: Error, sites: readonly (readonly [string, number, number, string | null])[]): void;
  /** `promise` is given for an unhandled rejection. */
  uncaught(error: unknown, promise?: object): void;
  /** Returns the function that logs the failure, for when the process is not blocked. */
  assertionFailed(check: string, frames: readonly SourceFrame[]): () => void;
  /** Called by `process.exit`. */
  exiting(): void;
}

export interface GoFrame {
  readonly function: string;
  readonly file: string;
  readonly line: number;
}

/** A Go program. Its methods describe the goroutine that is calling the host. */
export interface ObservedGo {
  /** The path of the main package, and the scenario's folder. */
  readonly origin: string;
  readonly seenFrom: string;
  goroutine(): number;
  stack(): readonly GoFrame[];
}

/** A file call, at the time of its effect. */
export interface FileUse {
  readonly syscall: string;
  readonly access: 'read' | 'write';
  /** The paths as the program gave them, and as absolute paths. */
  readonly paths: readonly string[];
  readonly files: readonly string[];
  /** The code of an error that answers a question, such as `ENOENT`. */
  readonly result?: string;
}

export interface MachineObserver {
  observeGo(program: ObservedGo): Pick<ThreadObserver, 'exiting'>;
  started(): void;
  exited(code: number, hasCrashed: boolean, signal: string | undefined): void;
  foundDamage(path: string, isTorn: boolean): void;
  beganOperation(id: number): ObservedOperation | undefined;
  /** If the call is logged, returns a function to call when the program gets its result asynchronously. */
  usedFile(use: FileUse): (() => void) | undefined;
  /** The same for an asynchronous call that is not logged, such as `close`. It still links the calls around it. */
  skippedFileCall(): (() => void) | undefined;
  /** Call it in the first turn of a Node thread. */
  observe(thread: object): ThreadObserver | undefined;
}
