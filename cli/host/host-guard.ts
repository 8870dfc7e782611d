/**
 * Blocks the host APIs that scenario code must not call. Exiting the process would lose the other scenarios and the
 * reports, and host timers would fire after the run has ended. Each call is reported as a scenario error with its
 * source line. Once the nodes boot, the run itself simulates the timers.
 */
import { standIns } from '../../sim/base/stand-ins.ts';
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
  why: 'would fire after the run has ended; set it in the init or a handler of an actor',
}));

/** Runs `work` with `process.exit`, `process.abort` and the host's timers blocked. */
export function withHostGuard<T>(work: () => T): T {
  const restore = replace([...ENDS, ...TIMERS]);
  try {
    return work();
  } finally {
    restore();
  }
}

/** Runs `load` with `process.exit` and `process.abort` blocked. */
export async function withoutExit<T>(load: () => Promise<T>): Promise<T> {
  const restore = replace(ENDS);
  try {
    return await load();
  } finally {
    restore();
  }
}

/** Runs `work` and throws the first unhandled promise rejection, which would otherwise end the process. */
export async function rejectUnhandled<T>(work: () => T): Promise<T> {
  let stray: SimulationError | undefined;
  const keep = (cause: unknown): void => {
    const what = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
    stray ??= new SimulationError('exception', `unhandled promise rejection: ${what}`, { cause });
  };
  process.on('unhandledRejection', keep);
  let result: T;
  try {
    result = work();
  } finally {
    await new Promise((done) => setImmediate(done));
    process.off('unhandledRejection', keep);
  }
  if (stray !== undefined) throw stray;
  return result;
}

/** Yarn Plug'n'Play sets a timer when it reads a file from a package's archive. A run's own wrapper may be in between. */
const isFromYarn = ({ stack = '' }: Error): boolean =>
  stack.split('\n', 5).some((frame) => frame.includes('.pnp.cjs:'));

/** Assigns the functions instead of redefining them, because simulated machines turn the timers into accessors. */
function replace(all: readonly Replaced[]): () => void {
  const before = all.map(({ owner, name }): unknown => Reflect.get(owner, name));
  for (const [i, { owner, name, why }] of all.entries()) {
    const blocked = (...args: unknown[]): unknown => {
      const call = `${owner === process ? 'process.' : ''}${name}(${typeof args[0] === 'number' ? args[0] : ''})`;
      const error = new Error(`${call} ${why}`);
      if (!isFromYarn(error)) throw error;
      return Reflect.apply(before[i] as () => unknown, owner, args);
    };
    standIns.add(blocked);
    Reflect.set(owner, name, blocked);
  }
  return () => {
    for (const [i, { owner, name }] of all.entries()) Reflect.set(owner, name, before[i]);
  };
}
