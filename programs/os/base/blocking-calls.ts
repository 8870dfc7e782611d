/** The thread's side of `blockingCalls`. */
import { workerData } from 'node:worker_threads';
import type { BlockingChannel as Channel, BlockingResponse as Response } from '../../../sim/async/blocking-calls.ts';

const failure = (error: unknown): Response => ({ error: error instanceof Error ? error.message : String(error) });

/** Responds to calls. The thread's entry point calls it once. */
export function serveCalls<Request>(perform: (request: Request) => Promise<unknown>): void {
  const { port, flag } = workerData as Channel;
  /** Ends the current request. Later calls have no effect. */
  let finish: ((response: Response) => void) | undefined;
  // Otherwise the simulation would wait for a thread that has ended.
  process.on('uncaughtException', (error) => finish?.(failure(error)));
  port.on('message', (request: Request) => {
    void new Promise<Response>((resolve) => {
      finish = resolve;
      perform(request).then(
        (result) => resolve({ result }),
        (error: unknown) => resolve(failure(error)),
      );
    }).then((response) => {
      port.postMessage(response);
      Atomics.store(flag, 0, 1);
      Atomics.notify(flag, 0);
    });
  });
}
