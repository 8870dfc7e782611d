/** The descriptors of a WASI process, and what the functions that it imports can use. */
import type { NetworkStack } from '../os/network/stack.ts';
import type { EventLoop } from '../os/base/event-loop.ts';
import type { Program } from '../os/base/program.ts';
import type { Memory } from './memory.ts';
import type { MachineServices } from '../os/base/machine-services.ts';

/**
 * An open file, pipe or socket. `read` and `write` never wait: they return the number of bytes, or a negated `ERRNO`.
 * After `-EAGAIN` on a blocking descriptor, the host waits for readiness and calls them again.
 */
export interface Descriptor {
  /** One of `FileType`. */
  readonly type: number;
  /** A combination of `Flag`. */
  flags: number;
  /** Fills up to `length` bytes of `target`, starting at index `at`. It returns 0 at the end of the input. */
  read(target: Buffer, at: number, length: number): number;
  write(source: Buffer, at: number, length: number): number;
  /**
   * Whether `read`, or an accept, would return something other than `-EAGAIN`. The host asks after each event of the
   * machine, so a descriptor does not have to notify it.
   */
  isReadable(): boolean;
  isWritable(): boolean;
  /** Also called when the process ends. */
  close(): void;
}

export class DescriptorTable {
  private readonly open: (Descriptor | undefined)[] = [];

  /** Returns the lowest free number. */
  add(descriptor: Descriptor): number {
    const free = this.open.indexOf(undefined);
    const fd = free < 0 ? this.open.length : free;
    this.open[fd] = descriptor;
    return fd;
  }

  get(fd: number): Descriptor | undefined {
    return this.open[fd];
  }

  /** Returns false if the descriptor was not open. */
  close(fd: number): boolean {
    const descriptor = this.open[fd];
    if (descriptor === undefined) return false;
    this.open[fd] = undefined;
    descriptor.close();
    return true;
  }

  /** Replaces `to` with `from`. Returns false unless both are open. */
  renumber(from: number, to: number): boolean {
    const descriptor = this.open[from];
    if (descriptor === undefined || this.open[to] === undefined) return false;
    if (from === to) return true;
    this.close(to);
    this.open[to] = descriptor;
    this.open[from] = undefined;
    return true;
  }

  closeAll(): void {
    for (const fd of this.open.keys()) this.close(fd);
  }
}

/** An imported function. It receives i32 as signed numbers and i64 as bigints, and returns 0 or an `ERRNO`. */
export type Call = (...args: never[]) => number;

/** The functions that a program can import, by module and name. */
export type Imports = Readonly<Record<string, Readonly<Record<string, Call>>>>;

export interface WasiContext {
  readonly machine: MachineServices;
  readonly program: Program;
  /** The host calls `settle` each time the program stops running. */
  readonly network: NetworkStack;
  /** The timers of the process, which stop when it ends. Their callbacks run outside the program. */
  readonly loop: EventLoop;
  readonly memory: Memory;
  readonly descriptors: DescriptorTable;
  /**
   * Suspends the whole process until `isReady()` holds, or until the monotonic clock reaches `due`. A call returns what
   * `wait` returns. The program then gets the result of `resume`, which can wait again.
   */
  wait(isReady: () => boolean, resume: () => number, due?: number): number;
  /** Returns ENOSYS. If the program then dies, the run reports a gap in the simulation instead of a violation. */
  unsupported(what: string, instead: string): number;
  /** Registers a function that frees a resource when the process ends. */
  onEnd(release: () => void): void;
}
