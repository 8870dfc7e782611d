/** A client for one simulator worker. A new request cancels the one in progress. */
import { textOf } from '../page/unpack.ts';
import type { WorkerRequest, WorkerMessage } from './messages.ts';

let source: Promise<string> | undefined;

function sourceInPage(): Promise<string> {
  const carried = document.getElementById('engine');
  return (source ??=
    carried === null ? Promise.reject(new Error('this workbench does not include the simulator')) : textOf(carried));
}

export class Simulator {
  #worker: Worker | undefined;
  #isBusy = false;
  #asked = 0;

  /** Sends a request and calls `notify` with each response. Responses to earlier requests are discarded. */
  async ask(ask: WorkerRequest, notify: (reported: WorkerMessage) => void): Promise<void> {
    const asked = ++this.#asked;
    const script = await sourceInPage();
    if (asked !== this.#asked) return;
    if (this.#isBusy) this.#end();
    const worker = (this.#worker ??= started(script));
    this.#isBusy = true;
    const receive = (reported: WorkerMessage): void => {
      if (asked !== this.#asked) return;
      if (reported.kind === 'done') this.#isBusy = false;
      notify(reported);
    };
    worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => receive(data);
    worker.onerror = (event) => {
      this.#end();
      receive({ kind: 'failed', message: event.message || 'the simulator did not start' });
      receive({ kind: 'done' });
    };
    worker.postMessage(ask);
  }

  stop(): void {
    this.#asked++;
    if (this.#isBusy) this.#end();
  }

  #end(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#isBusy = false;
  }
}

function started(script: string): Worker {
  const address = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  const worker = new Worker(address);
  setTimeout(() => URL.revokeObjectURL(address), 10_000);
  return worker;
}

let schema: Promise<object | undefined> | undefined;

/** Returns the JSON Schema of designs. Only the worker has the tables that it is generated from. */
export function designSchema(): Promise<object | undefined> {
  return (schema ??= new Promise((resolve) => {
    const simulator = new Simulator();
    void simulator.ask({ kind: 'schema' }, (message) => {
      resolve(message.kind === 'schema' ? message.schema : undefined);
      // The request is still in progress, so this also ends the worker.
      simulator.stop();
    });
  }));
}
