/** The `Worker` class. A worker is another event loop of the same process, and their callbacks take turns. */
import { AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import type { Readable, Writable } from 'node:stream';
import { viewOf } from '../realm/turn.ts';
import type { Feature, Thread, ThreadStart } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import type { Message } from './endpoint.ts';
import { endWithParent, familyOf, joinFamily, LATENCY } from './family.ts';
import { transferListOf } from './messaging-binding.ts';
import { makeChannel, pack, unpack, type Port } from './port.ts';
import { SHARE_ENV, workerProgram, type WorkerOptions } from './worker-program.ts';
import { inputOf, outputOf, writerTo } from './worker-stdio.ts';

/** The values of `worker_threads` that differ between threads. */
export interface Identity {
  readonly threadId: number;
  readonly threadName: string;
  readonly parentPort: object | null;
  readonly workerData: unknown;
  readonly resourceLimits: object;
  readonly environmentData: Map<unknown, unknown>;
}

type Failure = Parameters<ThreadStart['ended']>[1];

const LIMITS = { maxYoungGenerationSizeMb: 48, maxOldGenerationSizeMb: 4_096, codeRangeSizeMb: 0, stackSizeMb: 4 };
const identities = new WeakMap<Thread, Identity>();

export function identityOf(thread: Thread): Identity {
  const ofMain = { threadId: 0, threadName: '', parentPort: null, workerData: null, resourceLimits: {} };
  const identity = identities.get(thread) ?? { ...ofMain, environmentData: new Map() };
  identities.set(thread, identity);
  return identity;
}

class Worker extends EventEmitter {
  readonly stdin: Writable | null = null;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Code takes no virtual time. */
  readonly performance = { eventLoopUtilization: (): object => ({ idle: 0, active: 0, utilization: 0 }) };
  readonly #parent: Thread;
  readonly #thread: Thread;
  readonly #port: Port;
  readonly #resource = new AsyncResource('WORKER');
  /** Absent after the worker has exited. */
  #facts: Pick<Identity, 'threadId' | 'threadName' | 'resourceLimits'> | undefined;

  constructor(parent: Thread, file: unknown, options: WorkerOptions) {
    super();
    parent.assertRunning();
    const program = workerProgram(parent, file, options);
    const [port, parentPort] = makeChannel(parent);
    const threadId = ++familyOf(parent).lastThreadId;
    this.#facts = {
      threadId,
      threadName: options.name ?? '',
      resourceLimits: { ...LIMITS, ...options.resourceLimits },
    };
    const { environmentData } = identityOf(parent);
    const identity = pack(
      { ...this.#facts, parentPort: parentPort.object, workerData: options.workerData, environmentData },
      [parentPort.object, ...transferListOf(options.transferList)],
    );
    this.#parent = parent;
    this.#port = port;
    this.stdout = outputOf(parent, 'stdout', options.stdout);
    this.stderr = outputOf(parent, 'stderr', options.stderr);
    let input: Readable | undefined;
    const thread = parent.owner.spawn({
      program,
      features: (own): Feature[] => [{ install: () => this.#install(own, identity, input) }],
      ended: (code, failure) => this.#ended(code, failure),
    });
    this.#thread = thread;
    joinFamily(thread);
    viewOf(thread).process = viewOf(parent).process;
    if (options.env === SHARE_ENV) Reflect.set(thread.process, 'env', Reflect.get(parent.process, 'env'));
    if (options.stdin) this.stdin = writerTo((input = inputOf(thread)), parent, thread);
    endWithParent(thread, parent);
    thread.onEnd(() => {
      // A worker that ends before it has started never receives its ports.
      if (!identities.has(thread)) for (const endpoint of identity.transferred) endpoint.close();
    });
    parent.loop.hold(this, true);
    (port.object as EventEmitter).on('message', (value) => this.emit('message', value));
    const { setupPortReferencing } = parent.library('internal/worker/io');
    (setupPortReferencing as (...args: unknown[]) => void)(port.object, this, 'message');
    process.nextTick(() => parent.process.emit('worker', this));
    const channel = parent.library('diagnostics_channel')['channel'] as (name: string) => { publish(of: object): void };
    channel('worker_threads').publish({ worker: this });
  }

  get threadId(): number {
    return this.#facts?.threadId ?? -1;
  }

  get threadName(): string | null {
    return this.#facts?.threadName ?? null;
  }

  get resourceLimits(): object {
    return { ...this.#facts?.resourceLimits };
  }

  postMessage(value: unknown, transfer?: unknown): void {
    if (this.#facts !== undefined) this.#port.post(value, transferListOf(transfer));
  }

  ref(): void {
    this.#setReferenced(true);
  }

  unref(): void {
    this.#setReferenced(false);
  }

  terminate(): Promise<number | undefined> {
    if (this.#facts === undefined) return Promise.resolve(undefined);
    this.ref();
    this.#thread.terminate(1);
    return new Promise((resolve) => this.once('exit', resolve));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.terminate();
  }

  getHeapSnapshot(): Promise<never> {
    return Promise.reject(refusal('worker.getHeapSnapshot', 'profile the program outside the simulation'));
  }

  #setReferenced(isReferenced: boolean): void {
    if (this.#facts === undefined) return;
    this.#parent.loop.hold(this, isReferenced);
    this.#port.setReferenced(isReferenced);
  }

  /** Runs `act` in a later turn of the parent. */
  #inParent(act: () => void): void {
    this.#parent.loop.after(LATENCY, () => this.#resource.runInAsyncScope(act), false);
  }

  /** Runs in the worker, before its program. */
  #install(thread: Thread, identity: Message, stdin: Readable | undefined): void {
    identities.set(thread, unpack(thread, identity).value as Identity);
    const [stdout, stderr] = [this.stdout, this.stderr].map((output) => writerTo(output, thread, this.#parent));
    Object.assign(thread.process, { stdout, stderr }, stdin === undefined ? {} : { stdin });
    this.#inParent(() => this.emit('online'));
  }

  #ended(code: number, failure: Failure): void {
    this.#inParent(() => {
      while (this.#port.emitNext());
    });
    if (failure !== undefined) this.#inParent(() => this.emit('error', failure.error));
    this.#inParent(() => {
      this.#port.close();
      this.#parent.loop.hold(this, false);
      this.#facts = undefined;
      for (const output of [this.stdout, this.stderr]) output.push(null);
      this.emit('exit', code);
      this.removeAllListeners();
      this.#resource.emitDestroy();
    });
  }
}

const Base = Worker;

/** Returns the class with which a thread starts workers. */
export const workerClassOf = (parent: Thread): unknown =>
  class Worker extends Base {
    constructor(file: unknown, options: WorkerOptions = {}) {
      super(parent, file, options);
    }
  };
