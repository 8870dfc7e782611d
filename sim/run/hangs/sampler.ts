/**
 * Samples the stack of an event that does not return, because an interruption leaves none. A worker thread makes the inspector
 * call a function on top of the code that is executing. It starts only after the first hang.
 */
import { callerPackage, sourceLine } from '../../base/source-line.ts';
import { withRealHost } from '../../world/host/calls.ts';
import { builtIn, CALLER, hasInspector, realProcess, returnsWithin } from './interrupt.ts';
import type { Place } from './known-hangs.ts';

/** The indices of the shared counters. `event` identifies the event to sample, and is 0 if there is none. */
const Counter = { event: 0, ready: 1 } as const;
const START_MS = 3_000;
/** The key of the symbol under which `process` has the function that takes a sample. */
const KEY = 'orrery.sampler';

/** Samples are at least 2 ms apart, and become rarer as an event lasts. An inspector session would delay the process's exit. */
const WORKER = `
const { Session } = require('node:inspector');
const { counters, threadId, expression } = require('node:worker_threads').workerData;
const evaluate = { id: 1, method: 'Runtime.evaluate', params: { expression } };

function sample(session, done) {
  if (threadId === 0) return session.post(evaluate.method, evaluate.params, done);
  session.on('NodeWorker.receivedMessageFromWorker', done);
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (workerInfo.title.startsWith('[worker ' + threadId + ']'))
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify(evaluate) });
  });
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
}

(async () => {
  Atomics.store(counters, ${Counter.ready}, 1);
  Atomics.notify(counters, ${Counter.ready});
  for (;;) {
    Atomics.wait(counters, ${Counter.event}, 0);
    const event = Atomics.load(counters, ${Counter.event});
    const since = performance.now();
    const pause = () => Math.max(2, (performance.now() - since) / 20);
    while (event !== 0 && Atomics.wait(counters, ${Counter.event}, event, pause()) === 'timed-out') {
      if (Atomics.load(counters, ${Counter.event}) !== event) break;
      const session = new Session();
      session.connectToMainThread();
      let timer;
      await new Promise((done) => {
        timer = setTimeout(done, 200);
        sample(session, done);
      });
      clearTimeout(timer);
      session.disconnect();
    }
  }
})();
`;

export class Sampler {
  private readonly counters = new Int32Array(new SharedArrayBuffer(8));
  private events = 0;
  private take: (() => void) | undefined = undefined;

  /** Waits until the thread has started. */
  constructor() {
    if (!hasInspector()) return;
    const { Worker, threadId } = builtIn('node:worker_threads');
    const { counters } = this;
    try {
      const options = { eval: true, execArgv: [], env: {} };
      // Jest loads an engine for each test file, which replaces the function of the previous one.
      Object.defineProperty(realProcess(), Symbol.for(KEY), { value: () => this.take?.(), configurable: true });
      const workerData = { counters, threadId, expression: `process[Symbol.for('${KEY}')]()` };
      new Worker(WORKER, { ...options, workerData }).on('error', () => {}).unref();
      Atomics.wait(counters, Counter.ready, 0, START_MS);
    } catch {
      // Node's permission model forbids threads. A hang is then reported without its line.
    }
  }

  /** Calls `take` repeatedly while the event that begins now is running. */
  begin(take: () => void): void {
    const wasIdle = this.take === undefined;
    this.take = take;
    Atomics.store(this.counters, Counter.event, (this.events = (this.events & 0xfff_ffff) + 1));
    if (wasIdle) Atomics.notify(this.counters, Counter.event);
  }

  stop(): void {
    this.take = undefined;
    Atomics.store(this.counters, Counter.event, 0);
  }
}

let shared: Sampler | undefined;

export const sharedSampler = (): Sampler => (shared ??= withRealHost(() => new Sampler()));

/** An interruption is lost if it arrives during a sample, so a second one follows after this many milliseconds. */
const SECOND_INTERRUPTION_MS = 250;

/** Like `returnsWithin`, for work that is being sampled. The sampling ends with it. */
export function returnsWhileSampled(timeoutMs: number, work: () => void): boolean {
  let hasReturned = false;
  try {
    returnsWithin(timeoutMs + SECOND_INTERRUPTION_MS, () => (hasReturned = returnsWithin(timeoutMs, work)));
  } finally {
    shared?.stop();
  }
  return hasReturned;
}

/** Returns nothing for a sample that has only Orrery's and Node's frames, as between two promise jobs. */
export function placeIn(sample: Error): Place[] {
  // The frames below the slice belong to the caller of the run.
  const lines = String(sample.stack).split('\n');
  const end = lines.findIndex((line) => line.includes(CALLER));
  const site = new Error('the code that never yields');
  site.stack = [String(site), ...lines.slice(1, end < 0 ? undefined : end)].join('\n');
  const name = callerPackage(site);
  const text = sourceLine(site) ?? (name && `the package ${name}`);
  return text === undefined ? [] : [{ text, site }];
}
