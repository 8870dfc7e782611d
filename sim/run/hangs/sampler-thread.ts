/** The thread of a `Sampler`. Its samples are at least 2 ms apart, and become rarer as an event lasts. */
import { evaluateInThread } from './evaluate-in-thread.ts';
import type { SamplerData } from './sampler.ts';

const RESPONSE_MS = 200;

const { event, ready, threadId, expression } = process.getBuiltinModule('node:worker_threads')
  .workerData as SamplerData;

async function sampleEvents(): Promise<never> {
  for (;;) {
    Atomics.wait(event, 0, 0);
    const sampled = Atomics.load(event, 0);
    const since = process.uptime();
    const pauseMs = (): number => Math.max(2, ((process.uptime() - since) * 1_000) / 20);
    while (sampled !== 0 && Atomics.wait(event, 0, sampled, pauseMs()) === 'timed-out') {
      if (Atomics.load(event, 0) !== sampled) break;
      await evaluateInThread(threadId, expression, RESPONSE_MS);
    }
  }
}

Atomics.store(ready, 0, 1);
Atomics.notify(ready, 0);
void sampleEvents();
