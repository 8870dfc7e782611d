/** Finds the code that a busy worker thread is executing. */
import { setTimeout as sleep } from 'node:timers/promises';
import { evaluateInThread } from '../../sim/run/hangs/evaluate-in-thread.ts';
import { placeIn } from '../host/error-location.ts';
import { inspector } from '../host/debugger.ts';

/** The key of the global symbol under which a worker has a function that returns a Sample. */
export const SAMPLE = 'orrery.sample';

export interface Sample {
  readonly stack: string;
  readonly node?: string | undefined;
  /** The virtual time. */
  readonly at?: string;
}

/** Sampling continues until a stack has the user's code. */
const SAMPLES = { min: 3, max: 50, apartMs: 20 };
const MAX_WAIT_MS = 5_000;

/** The outermost frame of a goroutine. */
const GO_LOOP = 'wasm_pc_f_loop';

/**
 * Returns text such as ` on api at 1.5000 s, in app.js:3`, with the parts that are known, and whether the code is Go.
 * `base` is the folder of paths.
 */
export async function locate(threadId: number, base: string): Promise<{ place: string; isGo: boolean }> {
  const { node, at, stack } = await sampleOf(threadId, base);
  const frames = [...stack.matchAll(/at (\S+) \(wasm:/g)].map(([, name]) => name as string);
  const loop = frames.findIndex((name) => name.endsWith(GO_LOOP));
  const goFunction = frames.find((name) => name.startsWith('main.')) ?? frames[loop - 1];
  const code = goFunction ?? placeIn(stack, base) ?? placeIn(stack, base, { packages: true });
  const place = `${node ? ` on ${node}` : ''}${at ? ` at ${at}` : ''}${code ? `, in ${code}` : ''}`;
  return { place, isGo: goFunction !== undefined };
}

async function sampleOf(threadId: number, base: string): Promise<Sample> {
  let sample: Sample = { stack: '' };
  if (inspector() === undefined) return sample;
  const deadline = performance.now() + MAX_WAIT_MS;
  const needed = (): number => (placeIn(sample.stack, base) === undefined ? SAMPLES.max : SAMPLES.min);
  for (let taken = 0; taken < needed() && performance.now() < deadline; taken++) {
    const evaluating = evaluateInThread(threadId, `this[Symbol.for('${SAMPLE}')]()`, deadline - performance.now());
    // Node's permission model can forbid the inspector. The place is then unknown.
    const next = await evaluating.catch(() => undefined);
    if ((next as Sample | undefined)?.stack !== undefined) sample = next as Sample;
    await sleep(SAMPLES.apartMs);
  }
  return sample;
}
