/**
 * Samples the stack of an event that does not return, because an interruption leaves none. A worker thread makes the inspector
 * call a function on top of the code that is executing. It starts only after the first hang.
 */
import { callerPackage, sourceLine } from '../../base/source-line.ts';
import { withRealHost } from '../../world/host/calls.ts';
import { threadEntry } from '../../world/host/thread-entry.ts';
import { builtIn, CALLER, hasInspector, realProcess, returnsWithin } from './interrupt.ts';
import type { Place } from './known-hangs.ts';

/** Each array has one element, in shared memory. */
export interface SamplerData {
  /** Identifies the event to sample, and is 0 if there is none. */
  readonly event: Int32Array;
  /** It becomes 1 when the thread has started. */
  readonly ready: Int32Array;
  readonly threadId: number;
  readonly expression: string;
}

const START_MS = 3_000;
/** The key of the symbol under which `process` has the function that takes a sample. */
const KEY = 'orrery.sampler';

const sharedCounter = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));

export class Sampler {
  private readonly event = sharedCounter();
  private events = 0;
  private take: (() => void) | undefined = undefined;

  /** Waits until the thread has started. */
  constructor() {
    if (!hasInspector()) return;
    const { Worker, threadId } = builtIn('node:worker_threads');
    const ready = sharedCounter();
    try {
      // Jest loads an engine for each test file, which replaces the function of the previous one.
      Object.defineProperty(realProcess(), Symbol.for(KEY), { value: () => this.take?.(), configurable: true });
      const workerData: SamplerData = {
        event: this.event,
        ready,
        threadId,
        expression: `process[Symbol.for('${KEY}')]()`,
      };
      const worker = new Worker(threadEntry('sim/run/hangs/sampler-thread'), { execArgv: [], env: {}, workerData });
      worker.on('error', () => {}).unref();
      Atomics.wait(ready, 0, 0, START_MS);
    } catch {
      // Node's permission model forbids threads. A hang is then reported without its line.
    }
  }

  /** Calls `take` repeatedly while the event that begins now is running. */
  begin(take: () => void): void {
    const wasIdle = this.take === undefined;
    this.take = take;
    Atomics.store(this.event, 0, (this.events = (this.events & 0xfff_ffff) + 1));
    if (wasIdle) Atomics.notify(this.event, 0);
  }

  stop(): void {
    this.take = undefined;
    Atomics.store(this.event, 0, 0);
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
