import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { expect, test } from '@jest/globals';
import { WatchedThread } from '../../harness/threads/watched-thread.ts';

// The inspector takes a termination for the end of its own evaluation.
const SWALLOWING = `const session = new (require('node:inspector').Session)();
  session.connect();
  require('node:worker_threads').parentPort.postMessage({});
  session.post('Runtime.evaluate', { expression: 'for (;;);', timeout: 60_000 });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`;

test('a thread ends although it swallows its first termination, and then blocks @slow', async () => {
  const worker = new Worker(SWALLOWING, { eval: true, execArgv: [] });
  await once(worker, 'message');
  await sleep(200);
  await new WatchedThread(worker).end();
  expect(worker.threadId).toBe(-1);
});
