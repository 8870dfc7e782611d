/** The services that the simulated world provides to a machine. */
import type { TimeoutState, Wait } from '../base/timeout.ts';
import type { Storage } from '../files/storage.ts';
import type { TrafficWatcher } from '../network/network.ts';
import type { Segment } from '../network/segment.ts';
import type { MachineServices } from '../base/machine-services.ts';
import type { Files } from '../files/disk.ts';
import type { NetworkStack } from '../network/stack.ts';
import type { TaskQueue } from '../base/event-loop.ts';
import type { Program } from '../base/program.ts';

export type OutputStream = 'stdout' | 'stderr';

/** The IP address of each machine, by name. */
export type Addresses = Readonly<Record<string, string>>;

export interface Host extends MachineServices {
  readonly runtime: Runtime;
  readonly addresses: Addresses;
  readonly storage: Storage;
  readonly watcher: TrafficWatcher | undefined;
  /** The value of `globalThis.orrery`. */
  readonly api: object;
  /** Whether the process is blocked in a synchronous call. */
  readonly isBlocked: boolean;
  /** Whether a process ends when its event loop is empty. */
  readonly endsWhenIdle: boolean;
  /** Returns the time of the run in microseconds, which can differ from the machine's clock. */
  now(): number;
  send(peer: string, segment: Segment): void;
  /** Prints one complete line. Reports have `shown` instead, which is not part of the digest. */
  print(line: string, stream: OutputStream, shown?: string): void;
  /** Passes a line of the standard output to `receive` instead of printing it. */
  pipe(line: string, receive: (line: string) => void): void;
  /** Reports a lookup of a host name that no machine has. */
  lookupFailed(name: string): void;
  /** Reports that the process has ended. */
  exited(code: number): void;
}

/** A process as its machine sees it. It runs either Node or a WebAssembly program. */
export interface MachineProcess {
  readonly pid: number;
  /** Absent while the process runs. */
  readonly exitCode: number | undefined;
  /** The message about the unsupported feature that made the process fail, if one did. */
  readonly refusal: string | undefined;
  /** Whether an uncaught error, a panic or a trap has ended it. */
  readonly hasCrashed: boolean;
  /** Its `error` is the message that best explains a failure. */
  readonly cause: { readonly error: string | undefined; explain(now: number): string | undefined };
  /** Whether the main module is still in a top-level `await`. */
  readonly isEvaluating: boolean;
  /** Whether it has just started, and is waiting for its thread pool. */
  readonly isLoading?: boolean;
  /** Maps the positions in a stack trace from compiled code to its source. */
  readonly sourceLines?: { restore(text: string): string };
  start(): void;
  /** Called when no task of the machine is due. Returns whether it has to be called again. */
  proceed(): boolean;
  signal(name: string): void;
  /** Adds text to the standard input. */
  input(text: string): void;
  /** Whether a package is looking up this host only to probe it. */
  isProbing?(host: string): boolean;
  timeoutOf?(wait: Wait): TimeoutState;
  /** Frees the host's memory, when the machine has crashed or the run has ended. */
  release?(): void;
}

/** The parts of a machine that outlive a process. */
export interface Kernel {
  readonly network: NetworkStack;
  readonly files: Files;
}

/** What a thread needs of its machine. */
export interface Platform extends Kernel {
  readonly host: Host;
  readonly tasks: TaskQueue;
}

/** Executes the programs of a run. */
export interface Runtime {
  /** Called before the first process of a run starts. Returns the functions to call when the run ends. */
  prepare(): readonly (() => void)[];
  createProcess(platform: Platform, program: Program, pid: number): MachineProcess;
}
