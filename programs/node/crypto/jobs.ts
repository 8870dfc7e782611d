/**
 * Replaces the job classes of the `crypto` binding. An asynchronous job computes its result at the call, where Node
 * copies its arguments, and then spends its time on the simulated thread pool.
 */
import type { AsyncResource } from 'node:async_hooks';
import type { Thread } from '../runtime/thread.ts';
import { costOf } from './costs.ts';
import { native } from './native.ts';
import { operationError, webCall } from './web-jobs.ts';
import { asHost } from '../../os/base/as-host.ts';

/** The part of a thread that its `crypto` needs. The thread of async nodes has no machine. */
export type CryptoHost = Pick<Thread, 'random' | 'submit' | 'library'> & Partial<Pick<Thread, 'machine'>>;

/** Returns the result of a job, or throws its error. */
export type Work = () => unknown;

/** Checks the arguments of a job, as its native constructor does, and returns its work. */
export type Job = (...args: never[]) => Work;

type Outcome = readonly [error: unknown, result?: unknown];
type NativeJob = new (mode: number, ...args: readonly unknown[]) => { run(): Outcome };

/** Creates a native job in synchronous mode. It belongs to the host, so it is not reported as an escape. */
export function nativeJob(name: string, args: readonly unknown[]): Work {
  const Native = Reflect.get(native(), name) as NativeJob;
  const job = asHost(() => new Native(native().kCryptoJobSync, ...args));
  return () => {
    const [error, result] = job.run();
    if (error !== undefined) throw error;
    return result;
  };
}

/** The types under which async hooks see jobs, by the name of the class. */
const RESOURCE_TYPES: readonly (readonly [RegExp, string])[] = [
  [/KeyPairGen/, 'KEYPAIRGEN'],
  [/KeyGen/, 'KEYGEN'],
  [/KeyExport/, 'KEYEXPORT'],
  [/Cipher/, 'CIPHER'],
  [/Bits|HKDF/, 'DERIVEBITS'],
  [/mac/, 'SIGN'],
];

const resourceTypeOf = (name: string): string =>
  `${RESOURCE_TYPES.find(([pattern]) => pattern.test(name))?.[1] ?? name.slice(0, -'Job'.length).toUpperCase()}REQUEST`;

export function outcomeOf(work: Work): Outcome {
  try {
    return [undefined, work()];
  } catch (error) {
    // Anything else is the signal that the process has exited.
    if (typeof error !== 'object') throw error;
    return [error, undefined];
  }
}

export function jobClass(thread: CryptoHost, name: string, job: Job): unknown {
  return class {
    declare ondone: (...outcome: Outcome) => void;
    readonly #mode: number;
    readonly #work: Work;
    readonly #cost: number;

    constructor(mode: number, ...args: never[]) {
      this.#mode = mode;
      const web = mode === native().kCryptoJobWebCrypto ? webCall(name, args) : undefined;
      const work = job(...((web?.args ?? args) as never[]));
      this.#cost = mode === native().kCryptoJobSync ? 0 : costOf(name, args);
      this.#work = web === undefined ? work : () => web.convert(work() as never);
    }

    run(): Outcome | Promise<unknown> | undefined {
      if (this.#mode === native().kCryptoJobSync) return outcomeOf(this.#work);
      // This job writes to the program's own buffer.
      let outcome = name === 'RandomBytesJob' ? undefined : outcomeOf(this.#work);
      const Resource = thread.library('async_hooks')['AsyncResource'] as typeof AsyncResource;
      const resource = new Resource(resourceTypeOf(name), { requireManualDestroy: true });
      thread.submit({
        cost: this.#cost,
        work: () => void (outcome ??= outcomeOf(this.#work)),
        done: () => {
          resource.runInAsyncScope(() => this.ondone(...(outcome as Outcome)));
          resource.emitDestroy();
        },
      });
      if (this.#mode !== native().kCryptoJobWebCrypto) return undefined;
      return new Promise((resolve, reject) => {
        this.ondone = (error, result) => (error === undefined ? resolve(result) : reject(operationError(error)));
      });
    }
  };
}
