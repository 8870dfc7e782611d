/**
 * A simulated machine, from its boot to its next crash. Its kernel (the network stack and the page cache) outlives the
 * processes that it runs.
 *
 * The simulation drives it. `start`, `receive` and `wake` return when no immediate work is left, and `due` is the time
 * of the next wake-up.
 */
import type { World } from '../../../sim/internal.ts';
import { Files } from '../files/disk.ts';
import type { Segment } from '../network/segment.ts';
import { NetworkStack, type NetworkCard } from '../network/stack.ts';
import { EventLoop, TaskQueue } from '../base/event-loop.ts';
import type { FileStep, Program } from '../base/program.ts';
import { runFileStep } from './file-steps.ts';
import type { Host, MachineProcess, Platform } from './host.ts';

const FIRST_PID = 1000;
/** The interval at which a packet that waits for a loading process is tried again, in microseconds. */
const RETRY = 100;

export class Machine implements Platform {
  readonly host: Host;
  readonly tasks: TaskQueue;
  readonly network: NetworkStack;
  readonly files: Files;
  /** The latest process, which may have ended. */
  process: MachineProcess | undefined;
  /** The program of that process, which can be a step of the entry script. */
  current: Program;
  /** What the entry script runs after it. */
  private script: (FileStep | Program)[] = [];
  private readonly program: Program;
  private readonly mayRun: () => boolean;

  constructor(host: Host, program: Program, fold: NetworkCard['fold']) {
    this.host = host;
    this.program = program;
    this.current = program;
    this.mayRun = () => !host.isBlocked;
    this.tasks = new TaskQueue(host.name, () => host.monotonic());
    const loop = new EventLoop(this.tasks, (act) => {
      act();
      this.network.settle();
    });
    const { address, addresses } = host;
    this.network = new NetworkStack({
      address,
      addresses,
      loop,
      fold,
      program,
      settings: host.settings,
      watcher: host.watcher,
      splitters: (host.run as World).network.splitters,
      readDelay: () => (host.run as World).network.variedTiming?.readDelay(host.name, host.now()) ?? 0,
      now: () => host.now(),
      send: (peer, segment) => host.send(peer, segment),
      lookupFailed: (name) => host.lookupFailed(name),
      print: (line) => host.print(line, 'stderr'),
    });
    this.files = new Files({ storage: host.storage, project: program, wall: () => host.wall() });
  }

  get due(): number | undefined {
    return this.tasks.due;
  }

  get isInStep(): boolean {
    return this.script.length > 0;
  }

  /** Starts a new process. */
  start(isFirst: boolean): void {
    if (this.process !== undefined) this.files.remount();
    this.script = [...(this.program.steps?.[isFirst ? 'first' : 'later'] ?? []), this.program];
    this.continueScript();
    this.wake();
  }

  /** Runs the entry script up to the start of its next process. */
  continueScript(): void {
    const next = this.script.shift() as FileStep | Program;
    if ('action' in next) {
      runFileStep(this, next);
      return this.continueScript();
    }
    this.current = next;
    this.process = this.host.runtime.createProcess(this, next, this.nextPid());
    this.process.start();
  }

  /** No two machines share a process id, because programs derive unique ids and seeds from it. */
  private nextPid(): number {
    const { name, addresses } = this.host;
    const names = Object.keys(addresses);
    return this.process === undefined ? FIRST_PID + names.indexOf(name) : this.process.pid + names.length;
  }

  receive(segment: Segment): void {
    this.deliver(segment);
    this.network.settle();
    this.wake();
  }

  /**
   * All machines boot at the same instant, and a server may read its files before it listens. A packet for a closed port
   * is delayed meanwhile, so that the seeded time of those reads does not decide whether the first request is refused.
   */
  private deliver(segment: Segment): void {
    const { network } = this;
    if (this.process?.isLoading === true && network.isForClosedPort(segment))
      network.loop.after(RETRY, () => this.deliver(segment));
    else network.receive(segment);
  }

  /** Adds text to the standard input of a program that `hasInput`. It is lost if no process is running. */
  input(text: string): void {
    this.process?.input(text);
    this.wake();
  }

  /** Runs the tasks that are due. */
  wake(): void {
    const { tasks, mayRun } = this;
    let hasRun: boolean;
    do {
      tasks.run(mayRun);
      hasRun = mayRun() && this.process?.proceed() === true;
    } while (mayRun() && (hasRun || (tasks.due ?? Infinity) <= tasks.clock()));
  }
}
