/** Repairs the state of Node that an interruption leaves, because it has skipped Node's own `catch` and `finally` blocks. */
import { withRealHost } from '../../world/host/calls.ts';
import { builtIn, hasInspector, realProcess, returnsWithin } from './interrupt.ts';

const currentAsyncId = (): number => builtIn('node:async_hooks').executionAsyncId();

/** Keeps the stores of interrupted code from the caller. `work` gets the id of its context, for `repairProcess`. */
export function inOwnAsyncContext<T>(work: (asyncId: number) => T): T {
  const context = withRealHost(
    () => new (builtIn('node:async_hooks').AsyncResource)('orrery', { requireManualDestroy: true }),
  );
  try {
    return context.runInAsyncScope(work, undefined, context.asyncId());
  } finally {
    context.emitDestroy();
  }
}

/**
 * Makes Node usable after an interruption. If the interrupted call owned the queues of ticks
 * and promise jobs, they are emptied, because the host would continue its loop.
 */
export function repairProcess(asyncId: number, ownsQueues: boolean): void {
  leaveAsyncHooks();
  if (ownsQueues) discardJobs();
  if (currentAsyncId() !== asyncId) closeAsyncContexts();
}

/** Node aborts if a callback returns while a context that it has opened is still open. */
function closeAsyncContexts(): void {
  const real = realProcess();
  const emitter: NodeJS.EventEmitter = real;
  const { emit } = emitter;
  emitter.emit = () => true;
  real._fatalException(new Error('the code was interrupted'));
  emitter.emit = emit;
}

const DISCARD_MS = 5;

/** A tick loses its callback just before it runs. V8 drops all promise jobs if one of them is interrupted. */
function discardJobs(): void {
  const { createHook, executionAsyncResource } = builtIn('node:async_hooks');
  let isDiscarding = true;
  const block = (): void => {
    // oxlint-disable-next-line no-unmodified-loop-condition -- The timeout ends it.
    while (isDiscarding);
  };
  const before = (): void => {
    const resource = executionAsyncResource();
    if ('callback' in resource && 'args' in resource) resource.callback = (): void => {};
    else block();
  };
  const hook = createHook({ before }).enable();
  // Async hooks are not notified of the promises that a run has created.
  const stopBlocking = builtIn('node:v8').promiseHooks.onBefore(block);
  while (!returnsWithin(DISCARD_MS, () => realProcess()._tickCallback())) leaveAsyncHooks();
  isDiscarding = false;
  stopBlocking();
  hook.disable();
}

/** The inspector's handle of a value. */
interface RemoteObject {
  readonly objectId?: string;
}

interface Property {
  readonly name: string;
  readonly value?: RemoteObject;
}

/**
 * While an async hook is running, Node postpones the enabling and disabling of others. An interrupted hook would count as running
 * forever, and break `AsyncLocalStorage`. Only the inspector can reach that counter.
 */
function leaveAsyncHooks(): void {
  if (!hasInspector()) return;
  const session = new (builtIn('node:inspector').Session)();
  // A session on the same thread responds synchronously.
  const post = <T>(method: string, params: object): T | undefined => {
    let response: object | undefined;
    session.post(method, params, (_, result) => (response = result));
    return response as T | undefined;
  };
  const property = (objectId: string | undefined, key: string): string | undefined => {
    const { result = [], internalProperties = [] } =
      post<Partial<Record<'result' | 'internalProperties', Property[]>>>('Runtime.getProperties', {
        objectId,
        ownProperties: true,
      }) ?? {};
    return [...result, ...internalProperties].find(({ name }) => name === key)?.value?.objectId;
  };
  try {
    session.connect();
    const expression = "process.getBuiltinModule('node:async_hooks').executionAsyncId";
    const inModule = post<{ result: RemoteObject }>('Runtime.evaluate', { expression })?.result.objectId;
    const objectId = ['[[Scopes]]', '0', 'active_hooks'].reduce(property, inModule);
    post('Runtime.callFunctionOn', { objectId, functionDeclaration: 'function () { this.call_depth = 0; }' });
  } catch {
    // Node's permission model forbids the inspector.
  }
  session.disconnect();
}
