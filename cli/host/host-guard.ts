/**
 * What of the host a scenario must not use while its own code is at work: what ends the process would take other scenarios and the reports
 * with it, and the host's timers go off when the run is long over. Either is an error of the scenario, told with its line.
 */
import { SimulationError } from '../../sim/index.ts';

interface Replaced {
  readonly owner: object;
  readonly name: string;
  readonly why: string;
}

const ENDS: readonly Replaced[] = ['exit', 'abort'].map((name) => ({
  owner: process,
  name,
  why: 'would end the other scenarios too',
}));

const TIMERS: readonly Replaced[] = ['setTimeout', 'setInterval', 'setImmediate'].map((name) => ({
  owner: globalThis,
  name,
  why: 'would go off when the run is over: an actor has ctx.setTimer and ctx.sleep',
}));

/** Does `work`, in which the process cannot be ended and no timer of the host be set. */
export function awayFromTheHost<T>(work: () => T): T {
  const restore = replace([...ENDS, ...TIMERS]);
  try {
    return work();
  } finally {
    restore();
  }
}

/** Does `load`, in which the process cannot be ended. */
export async function withoutExit<T>(load: () => Promise<T>): Promise<T> {
  const restore = replace(ENDS);
  try {
    return await load();
  } finally {
    restore();
  }
}

/** Does `work`, and waits for what its promises come to: one that is rejected, and that nobody awaits, would end the process. */
export async function withStrays<T>(work: () => T): Promise<{ readonly result: T; readonly stray?: SimulationError }> {
  let stray: SimulationError | undefined;
  const keep = (cause: unknown): void => {
    const what = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
    stray ??= new SimulationError('exception', `a promise that nobody awaits was rejected with ${what}`, { cause });
  };
  process.on('unhandledRejection', keep);
  try {
    const result = work();
    await new Promise((done) => setImmediate(done));
    return stray === undefined ? { result } : { result, stray };
  } finally {
    process.off('unhandledRejection', keep);
  }
}

function replace(all: readonly Replaced[]): () => void {
  const before = all.map(({ owner, name }) => Object.getOwnPropertyDescriptor(owner, name));
  for (const { owner, name, why } of all) {
    const refuse = (code?: unknown): never => {
      throw new Error(`${owner === process ? 'process.' : ''}${name}(${typeof code === 'number' ? code : ''}) ${why}`);
    };
    Object.defineProperty(owner, name, { value: refuse, configurable: true, writable: true, enumerable: true });
  }
  return () => {
    for (const [i, { owner, name }] of all.entries()) {
      const was = before[i];
      if (was === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, was);
    }
  };
}
