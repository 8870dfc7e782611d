/**
 * Each thread has its own `AbortSignal`, because `AbortSignal.timeout` needs its timers. Shared modules, such as the
 * stream operators, call `any` of the host's class, which cannot follow the signals of another class.
 */
import { acceptChanges } from '../realm/patches.ts';
import { currentMachine, sharedModule } from '../realm/turn.ts';
import type { Exports, Thread } from '../runtime/thread.ts';

export const ABORT_MODULE = 'internal/abort_controller';
export const WEBIDL_MODULE = 'internal/webidl';

type Converters = Record<string, ((...args: unknown[]) => unknown) | undefined>;

/** Since Node 24, the abort module registers the type check for its class in `converters`, so each thread needs its own. */
export function ownWebidl(): Exports {
  const shared = sharedModule(WEBIDL_MODULE) as Exports;
  return { ...shared, converters: { ...(shared['converters'] as Converters) } };
}

/** Makes shared functions, such as `util.aborted`, accept the signals of the running thread. */
function delegateTypeCheck(): void {
  const { converters } = sharedModule(WEBIDL_MODULE) as { readonly converters: Converters };
  const ofHost = converters['AbortSignal'];
  if (ofHost === undefined) return;
  converters['AbortSignal'] = (signal, ...rest) => {
    const own = (currentMachine() as Thread | undefined)?.library(ABORT_MODULE)['AbortSignal'];
    return own !== undefined && signal instanceof (own as typeof AbortSignal) ? signal : ofHost(signal, ...rest);
  };
}

let isInstalled = false;

/** Makes the host's `AbortSignal.any` use the class of the running thread. Call it outside a turn. */
export function delegateAbortSignalAny(): void {
  if (isInstalled) return;
  isInstalled = true;
  const { AbortSignal: shared } = sharedModule(ABORT_MODULE) as { readonly AbortSignal: typeof AbortSignal };
  const ofHost = shared.any.bind(shared);
  shared.any = function any(signals) {
    const own = (currentMachine() as Thread | undefined)?.library(ABORT_MODULE)['AbortSignal'];
    return own === undefined ? ofHost(signals) : (own as typeof AbortSignal).any(signals);
  };
  delegateTypeCheck();
  acceptChanges();
}
