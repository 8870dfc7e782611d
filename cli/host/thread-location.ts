/** Finds the code that a busy worker thread is executing. The inspector can interrupt even an endless loop. */
import { once } from 'node:events';
import { placeIn } from '../../harness/host/error-location.ts';
import { inspector } from '../../harness/host/debugger.ts';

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
  const Session = inspector()?.Session;
  if (Session === undefined) return sample;
  const session = new Session();
  const signal = AbortSignal.timeout(MAX_WAIT_MS);
  const params = { expression: `this[Symbol.for('${SAMPLE}')]()`, returnByValue: true };
  let sessionId = '';
  session.on('NodeWorker.attachedToWorker', ({ params: attached }) => {
    if (attached.workerInfo.title.startsWith(`[worker ${threadId}]`)) ({ sessionId } = attached);
  });
  try {
    session.connect();
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
    for (let id = 0; id < (placeIn(sample.stack, base) === undefined ? SAMPLES.max : SAMPLES.min); id++) {
      const response = once(session, 'NodeWorker.receivedMessageFromWorker', { signal });
      const message = JSON.stringify({ id, method: 'Runtime.evaluate', params });
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
      const [received] = (await response) as [{ params: { message: string } }];
      const { result } = JSON.parse(received.params.message) as { result?: { result: { value?: Sample } } };
      if (result?.result.value?.stack !== undefined) sample = result.result.value;
      await new Promise((resolve) => setTimeout(resolve, SAMPLES.apartMs));
    }
  } catch {
    // A thread does not respond while it is in native code.
  }
  session.disconnect();
  return sample;
}
