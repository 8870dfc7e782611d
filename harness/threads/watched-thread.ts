/** A worker thread that runs one task at a time under the watchdog. Every command executes its runs on these. */
import type { Worker } from 'node:worker_threads';
import { locate } from './thread-location.ts';
import { Heartbeat, LostWorker, watch, type TimeoutSource } from './watchdog.ts';
import { secretVariables } from '../load/secrets.ts';

const DEATHS = { 'process-exit': 'ended its process', 'out-of-memory': 'used up the memory of its worker' };

type Response = { readonly result: unknown } | { readonly error: string };

/** The heartbeats of the threads that have a task. */
const busy = new Set<Heartbeat>();
const HALT_MS = 100;
const TERMINATE_AGAIN_MS = 1_000;

function haltAll(): void {
  for (const pulse of busy) pulse.halt(HALT_MS);
}

export class WatchedThread {
  #variables: object | undefined;
  readonly #worker: Worker;
  readonly #pulse = new Heartbeat();
  #death: Error | undefined;
  #settle: ((response: Response | Error) => void) | undefined;
  /** Receives the values that the worker passes to `postNote` during a task. */
  onNote: ((note: never) => void) | undefined;

  /** The worker must call `serve`. */
  constructor(worker: Worker) {
    this.#worker = worker
      .on('message', (message: Response | { readonly note: never }) =>
        'note' in message ? this.onNote?.(message.note) : this.#settle?.(message),
      )
      .on('exit', (code) => this.#die('process-exit', `a worker exited with code ${code}`))
      .on('error', (error: NodeJS.ErrnoException) => {
        const isFull = error.code === 'ERR_WORKER_OUT_OF_MEMORY';
        this.#die(isFull ? 'out-of-memory' : undefined, error.stack ?? String(error));
      });
  }

  get isDead(): boolean {
    return this.#death !== undefined;
  }

  get isIdle(): boolean {
    return !this.isDead && !busy.has(this.#pulse);
  }

  /**
   * `base` is the folder that locations in messages are relative to.
   * @throws LostWorker if a run exceeds its timeout or kills the thread, and an Error for other failures.
   */
  async run<T>(task: unknown, timeout: TimeoutSource, base = '.'): Promise<T> {
    if (this.#death !== undefined) throw this.#death;
    const pulse = this.#pulse;
    pulse.reset();
    this.#variables ??= secretVariables();
    this.#worker.ref();
    this.#worker.postMessage({ task, buffer: pulse.buffer, variables: this.#variables });
    if (busy.add(pulse).size === 1) process.on('exit', haltAll);
    const stop = watch(pulse, timeout, (lost) => this.#settle?.(lost));
    const response = await new Promise<Response | Error>((resolve) => (this.#settle = resolve));
    let lost = stop();
    // An idle thread does not keep the process alive.
    if (!this.isDead) this.#worker.unref();
    if (busy.delete(pulse) && busy.size === 0) process.off('exit', haltAll);
    if (lost !== undefined && !this.isDead) {
      if (response instanceof LostWorker && !pulse.halt(HALT_MS)) {
        const { place, isGo } = await locate(this.#worker.threadId, base);
        if (isGo && !lost.isSlow) lost = lost.inGoroutine(place);
        else lost.message += lost.isSlow ? place && ` and was stopped${place}` : `: its code never yields${place}`;
      }
      void this.end();
      throw lost;
    }
    if (response instanceof Error) throw response;
    if ('error' in response) throw new Error(response.error);
    return response.result as T;
  }

  /** Ends the thread once its task has yielded, or else after `waitMs`. In that case it returns where the code was. */
  async interrupt(waitMs: number): Promise<string | undefined> {
    const isStuck = busy.has(this.#pulse) && !this.#pulse.halt(waitMs);
    const place = isStuck ? (await locate(this.#worker.threadId, '.')).place : undefined;
    await this.end();
    return place;
  }

  /** A task in progress fails. */
  async end(): Promise<void> {
    if (busy.has(this.#pulse)) this.#pulse.halt(HALT_MS);
    this.#die(undefined, 'the worker was terminated');
    // Native code can swallow a termination. The worker then runs on to its halt, and would wait there forever.
    const again = setInterval(() => void this.#worker.setMaxListeners(0).terminate(), TERMINATE_AGAIN_MS);
    await this.#worker.terminate().finally(() => clearInterval(again));
  }

  /** `code` is given if a run can be the cause. */
  #die(code: keyof typeof DEATHS | undefined, message: string): void {
    const { beats, begun, schedule } = this.#pulse;
    this.#death ??= code && beats > 0 ? new LostWorker(code, DEATHS[code], begun, schedule) : new Error(message);
    this.#settle?.(this.#death);
  }
}
