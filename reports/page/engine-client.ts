/** The client for the embedded simulator. It starts web workers, sends them requests and awaits the responses. */
import { textOf } from './unpack.ts';
import type { EngineResponse, EngineRequest, RequestName, Envelope, Reply } from './engine/messages.ts';

interface Waiting {
  resolve(answer: unknown): void;
  reject(error: Error): void;
}

/** An error from the simulator's worker. */
class EngineError extends Error {}

/**
 * Requests that are made many times and do not depend on earlier runs. They use a second worker, so that they do not
 * delay interactive requests.
 */
const BACKGROUND_REQUESTS: ReadonlySet<RequestName> = new Set(['judge', 'future']);

export class Engine {
  readonly #main: WorkerClient;
  readonly #aside: WorkerClient;

  private constructor(source: Promise<string>) {
    this.#main = new WorkerClient(source);
    this.#aside = new WorkerClient(source);
  }

  /** Returns the simulator embedded in this report, or undefined if there is none. */
  static inPage(): Engine | undefined {
    const carried = ['engine-shared', 'engine'].flatMap((id) => document.getElementById(id) ?? []);
    if (carried.length === 0) return undefined;
    return new Engine(Promise.all(carried.map(textOf)).then((scripts) => scripts.join('\n')));
  }

  /** Sends a request. Rejects with an `EngineError` if the run throws, is invalid or is cancelled. */
  ask<K extends RequestName>(ask: EngineRequest<K>): Promise<EngineResponse<K>> {
    const bench = BACKGROUND_REQUESTS.has(ask.name) ? this.#aside : this.#main;
    return bench.ask(ask as EngineRequest) as Promise<EngineResponse<K>>;
  }

  /** Cancels the current run. The next request starts a new worker, which has no results from earlier runs. */
  stop(): void {
    this.#main.stop();
  }
}

/** A lazily started worker and its pending requests. */
class WorkerClient {
  readonly #source: Promise<string>;
  readonly #waiting = new Map<number, Waiting>();
  #worker: Worker | undefined;
  #last = 0;

  constructor(source: Promise<string>) {
    this.#source = source;
  }

  async ask(ask: EngineRequest): Promise<unknown> {
    const worker = await this.#started();
    const id = ++this.#last;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      worker.postMessage({ id, ask } satisfies Envelope);
    });
  }

  stop(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#fail(new EngineError('cancelled'));
  }

  async #started(): Promise<Worker> {
    const source = await this.#source;
    if (this.#worker !== undefined) return this.#worker;
    const address = URL.createObjectURL(new Blob([source], { type: 'text/javascript' }));
    const worker = new Worker(address);
    this.#worker = worker;
    worker.addEventListener('message', ({ data }: MessageEvent<Reply>) => {
      URL.revokeObjectURL(address);
      const waiting = this.#waiting.get(data.id);
      this.#waiting.delete(data.id);
      if ('error' in data) waiting?.reject(new EngineError(data.error));
      else waiting?.resolve(data.answer);
    });
    worker.addEventListener('error', (event) =>
      this.#fail(new EngineError(event.message || 'the simulator did not start')),
    );
    return worker;
  }

  #fail(error: EngineError): void {
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
  }
}

/** Answers the requests of the state pane. */
export type StateSource = Pick<Engine, 'ask'>;
