/** The thread on which async nodes call the repeatable `crypto` of programs. Their own thread has no access to Node's internals. */
import type { CryptoFailure, CryptoRequest, CryptoResponse } from '../../../sim/async/computations.ts';
import { RandomStream } from '../../../sim/internal.ts';
import { serveCalls } from '../../os/base/blocking-calls.ts';
import { makeLibrary } from '../library/library.ts';
import { cryptoModules } from './feature.ts';
import type { CryptoHost } from './jobs.ts';
import { SHARED_MODULES } from '../library/shared.ts';

type Callable = (...args: unknown[]) => unknown;

let stream: RandomStream;
let cost = 0;

const host: CryptoHost = {
  random: () => stream.next(),
  library: (id) => load(id),
  submit(job): void {
    cost += job.cost ?? 0;
    job.work?.();
    queueMicrotask(job.done);
  },
};
/** No program runs in this thread, so only the modules of `crypto` need their own copy. */
const isHosts = (id: string): boolean => SHARED_MODULES.has(id) || !/^(internal\/)?crypto(\/|$)/.test(id);
const { load } = makeLibrary(process, [cryptoModules(host)], isHosts);

function failureOf(error: unknown): CryptoFailure {
  const { name, message, code } = error as Error & { readonly code?: unknown };
  return { name, message, code, isDomException: error instanceof DOMException };
}

/** Returns the results of a call. It throws at once only where the function itself does. */
function call({ isSubtle, name, args }: CryptoRequest): Promise<readonly unknown[]> {
  const owner = (isSubtle ? load('crypto')['subtle'] : load('crypto')) as Readonly<Record<string, Callable>>;
  const method = (owner[name] as Callable).bind(owner, ...args);
  if (isSubtle) return (async () => [await method()])();
  let settle: Callable;
  const results = new Promise<readonly unknown[]>((resolve, reject) => {
    settle = (error, ...values) => (error ? reject(error as Error) : resolve(values));
  });
  method((...outcome: unknown[]) => settle(...outcome));
  return results;
}

serveCalls(async (request: CryptoRequest): Promise<CryptoResponse> => {
  stream = new RandomStream(request.seed, 'crypto');
  cost = 0;
  try {
    return call(request).then(
      (values) => ({ cost, values }),
      (error: unknown) => ({ cost, failure: failureOf(error) }),
    );
  } catch (error) {
    return { cost, failure: failureOf(error), isThrown: true };
  }
});
