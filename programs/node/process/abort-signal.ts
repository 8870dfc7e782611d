/**
 * Each thread has its own `AbortSignal`, because `AbortSignal.timeout` needs its timers. Shared modules, such as the
 * stream operators, call `any` of the host's class, which cannot follow the signals of another class.
 */
import { acceptChanges } from '../realm/patches.ts';
import { currentMachine, sharedModule } from '../realm/turn.ts';
import type { Thread } from '../runtime/thread.ts';

export const ABORT_MODULE = 'internal/abort_controller';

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
  acceptChanges();
}
