/** The WASI preview 1 host of one process. It links the program's imports, and runs it whenever it can continue. */
import type { TimeoutState, Wait } from '../../os/base/timeout.ts';
import type { Files } from '../../os/files/disk.ts';
import { Errno } from '../../os/files/errno.ts';
import { bytesOf } from '../../os/files/names.ts';
import type { NetworkStack } from '../../os/network/stack.ts';
import type { EventLoop, Task } from '../../os/base/event-loop.ts';
import type { Binary, Program } from '../../os/base/program.ts';
import { ERRNO, WASI } from '../abi.ts';
import { engine } from '../binary/engine.ts';
import { Clock } from '../clock.ts';
import { DescriptorTable, type Call, type Imports, type WasiContext } from '../descriptor.ts';
import { environmentCalls } from '../environment.ts';
import { descriptorCalls } from '../files/descriptor-calls.ts';
import { FileSystem, Preopen } from '../files/file-system.ts';
import { pathCalls } from '../files/path-calls.ts';
import { Guest } from './guest.ts';
import { BAD_ADDRESS, Memory } from '../memory.ts';
import { callKindOf, Pacer, type CallKind } from '../pacer.ts';
import { passwordCalls } from '../passwords.ts';
import { InputPipe, OutputPipe } from '../pipes.ts';
import { pollCall } from '../poll.ts';
import { signalNameOf, Signals } from '../signals.ts';
import { socketImports } from '../sockets/index.ts';
import { streamCalls } from '../streams.ts';
import type { MachineServices } from '../../os/base/machine-services.ts';
import type { ThreadObserver } from '../../os/base/observer.ts';
import { refusalText } from '../../os/base/refusals.ts';

/** What the host needs of its process. */
export interface Owner extends Pick<WasiContext, 'machine' | 'network' | 'loop' | 'onEnd'> {
  readonly program: Program;
  readonly files: Files;
  readonly pid: number;
  write(fd: 1 | 2, text: string): void;
  /** Reports a call that has failed because Orrery does not simulate it. */
  refused(what: string, instead: string): void;
}

/** Why a program has ended. It is thrown through the program's code. */
export type Ending =
  | { readonly kind: 'exit'; readonly code: number }
  | { readonly kind: 'signal'; readonly name: string }
  | { readonly kind: 'trap'; readonly message: string }
  | { readonly kind: 'unsupported'; readonly what: string; readonly instead: string };

/** The result of a call that waits. */
const WAITING = -1;
/** A program that cannot pause is considered to be busy-waiting once its pauses would add up to this. */
const MAX_SPIN = 60_000_000;
const ASYNCIFY = 'make the binary resumable with wasm-opt -O2 --asyncify';

const never = (): boolean => false;
const doNothing = (): void => {};

export class System implements WasiContext {
  readonly machine: MachineServices;
  readonly network: NetworkStack;
  readonly loop: EventLoop;
  readonly program: Program;
  readonly memory: Memory = new Memory();
  readonly descriptors: DescriptorTable = new DescriptorTable();
  readonly signals: Signals;
  private readonly owner: Owner;
  private readonly binary: Binary;
  private readonly clock: Clock;
  private readonly pacer: Pacer = new Pacer();
  private readonly stdin: InputPipe;
  private guest: Guest | undefined;
  private ending: Ending | undefined;
  /** The current wait, or the last one. */
  private isReady: () => boolean = () => true;
  private resume: (() => number) | undefined;
  private due = Infinity;
  /** When a wait last reached its due time. */
  private expiredAt = -Infinity;
  private timer: Task | undefined;
  /** Whether the wait is a pause that the program has not asked for. */
  private isPaused = false;

  constructor(owner: Owner, binary: Binary) {
    this.owner = owner;
    ({ machine: this.machine, network: this.network, loop: this.loop, program: this.program } = owner);
    this.binary = binary;
    this.clock = new Clock(owner.machine, binary.suspension === 'go');
    this.signals = new Signals(binary.suspension === 'go');
    this.stdin = new InputPipe(owner.program.hasInput === true);
    this.descriptors.add(this.stdin);
    for (const fd of [1, 2] as const) this.descriptors.add(new OutputPipe((text) => owner.write(fd, text)));
    this.descriptors.add(new Preopen('/'));
  }

  /** Whether `run` would make progress. */
  get canRun(): boolean {
    return this.due <= this.loop.now || this.isReady();
  }

  /** Only the program's earliest timer is visible, and not when it started. */
  timeoutOf({ age }: Wait): TimeoutState {
    if (this.due !== Infinity) return 'unknown';
    return this.expiredAt > this.loop.now - age ? 'expired' : 'none';
  }

  input(text: string): void {
    this.stdin.push(bytesOf(text));
  }

  /** Runs the program until it waits or ends. */
  run(): Ending | undefined {
    const { clock } = this;
    const before = clock.now;
    clock.update();
    if (clock.now > before && !this.isPaused) this.pacer.rested();
    if (this.due <= this.loop.now && !this.isPaused) this.expiredAt = this.due;
    this.isPaused = false;
    try {
      return (this.guest ?? this.instantiate()).run() ? { kind: 'exit', code: 0 } : undefined;
    } catch (error) {
      if (this.ending !== undefined) return this.ending;
      if (error instanceof engine.RuntimeError) return { kind: 'trap', message: error.message };
      if (!(error instanceof RangeError && error.message.includes('call stack'))) throw error;
      return { kind: 'unsupported', what: 'recursion this deep', instead: 'look for endless recursion, or use a loop' };
    }
  }

  /** Frees the program's memory. It cannot run afterwards. */
  release(): void {
    this.guest = undefined;
    this.memory.attach(undefined);
    this.isReady = never;
    this.resume = undefined;
    this.due = Infinity;
  }

  wait(isReady: () => boolean, resume: () => number, due = Infinity): number {
    // A module's start function runs before there is a guest.
    if (this.binary.suspension === 'none' || this.guest === undefined)
      this.end({ kind: 'unsupported', what: 'a WebAssembly program that waits', instead: ASYNCIFY });
    this.isReady = isReady;
    this.resume = resume;
    this.due = due;
    if (this.timer?.due !== due) {
      this.loop.cancel(this.timer);
      // The task only wakes the machine, which then asks `canRun`.
      this.timer = due === Infinity ? undefined : this.loop.at(due, doNothing);
    }
    return WAITING;
  }

  unsupported(what: string, instead: string): number {
    this.owner.refused(what, instead);
    return ERRNO.ENOSYS;
  }

  onEnd(release: () => void): void {
    this.owner.onEnd(release);
  }

  private end(ending: Ending): never {
    this.ending = ending;
    throw ending;
  }

  private instantiate(): Guest {
    const provided = this.imports();
    const calls = this.binary.imports.map(({ module, name }, index) => {
      const call = provided.map((imports) => imports[module]).find((all) => Object.hasOwn(all ?? {}, name))?.[name];
      const what = `the import ${module}.${name}`;
      const instead = 'avoid the code that calls it';
      // Only WASI's functions are known to return an error number.
      const missing = (): number =>
        module === WASI ? this.unsupported(what, instead) : this.end({ kind: 'unsupported', what, instead });
      return this.link((call ?? missing) as (...args: unknown[]) => number, index, callKindOf(name));
    });
    this.guest = new Guest(this.binary, calls);
    this.memory.attach(this.guest.memory);
    return this.guest;
  }

  private observe(): Pick<ThreadObserver, 'exiting'> | undefined {
    const { wasi, seenFrom } = this.program;
    if (wasi?.binary.suspension !== 'go') return undefined;
    return this.machine.observer?.observeGo({
      origin: wasi.origin,
      seenFrom,
      goroutine: () => this.guest?.goroutine ?? 0,
      stack: () => this.guest?.goStack() ?? [],
    });
  }

  private imports(): readonly Imports[] {
    const { owner, clock, pacer } = this;
    const devices = { print: (fd: 1 | 2, text: string) => owner.write(fd, text), random: () => owner.machine.random() };
    const fs = new FileSystem(this, owner.files, devices, this.binary.suspension !== 'none');
    const observer = this.observe();
    const wasi = {
      ...environmentCalls(this, owner.program),
      ...clock.calls(this.memory),
      ...streamCalls(this, { transferred: () => pacer.transferred(), written: (descriptor) => fs.written(descriptor) }),
      ...descriptorCalls(fs, () => pacer.transferred()),
      ...pathCalls(fs),
      poll_oneoff: pollCall(this, clock),
      sched_yield: () => 0,
      proc_exit: (code: number) => {
        observer?.exiting();
        return this.end({ kind: 'exit', code });
      },
      proc_raise: (number: number) => {
        const name = signalNameOf(number);
        if (name === undefined) return ERRNO.EINVAL;
        return this.signals.deliver(name) ? 0 : this.end({ kind: 'signal', name });
      },
    };
    const orrery = {
      ...this.signals.calls(this),
      ...passwordCalls(this),
      process_id: () => owner.pid,
      may_preempt: () => {
        pacer.preempted(this.guest?.stackPointer ?? 0);
        // The Go runtime yields unless the result is 0.
        return 1;
      },
      mapping_rejected: (length: bigint) => {
        const what = `a memory map of ${length >> 20n} MiB`;
        owner.machine.refused(
          refusalText(what, "configure a smaller one, because its whole length counts towards the program's 2 GB"),
        );
        return 0;
      },
      child_rejected: (path: number, length: number) => {
        const what = `the child process \`${this.memory.range(path, length).toString()}\``;
        owner.machine.refused(refusalText(what, 'run that program on a machine of its own'));
        return 0;
      },
    };
    return [{ [WASI]: wasi, orrery }, socketImports(this, fs, () => pacer.transferred())];
  }

  /** Returns the function that the program imports for a call. */
  private link(call: (...args: unknown[]) => number, index: number, kind: CallKind): Call {
    const later = (args: unknown[]) => () => call(...args);
    return (...args: unknown[]): number => {
      const { resume } = this;
      let result: number;
      try {
        if (resume === undefined) {
          const pause = this.pacer.charge(kind);
          result = pause > 0 && this.canPause() ? this.pause(pause, later(args)) : call(...args);
        } else {
          this.resume = undefined;
          this.guest?.resumed();
          result = resume();
        }
      } catch (error) {
        if (error instanceof Errno) return ERRNO[error.code];
        if (error === BAD_ADDRESS) return ERRNO.EFAULT;
        throw error;
      }
      if (result === WAITING) this.guest?.suspend(index);
      return result;
    };
  }

  private canPause(): boolean {
    return this.binary.suspension !== 'none' || this.pacer.spun > MAX_SPIN;
  }

  private pause(micros: number, resume: () => number): number {
    this.isPaused = true;
    return this.wait(never, resume, this.clock.now + micros);
  }
}
