/** Simulates the host for a scenario's modules while they load, but not for the other work of the command. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { ActorWarning } from '../../sim/world/guards/actor-warning.ts';
import { interceptLoading } from '../../sim/world/host/calls.ts';
import { newLoadingHost } from '../../sim/world/host/loading.ts';
import type { SimulatedHost } from '../../sim/world/host/simulated-host.ts';

const loads = new AsyncLocalStorage<{ host: SimulatedHost | undefined }>();
let loading = 0;

/**
 * A library that keeps `Date.now` or `setTimeout` in a variable when it loads gets the function that later runs use.
 * The timers that it leaves are added to `dropped`.
 */
export async function withSimulatedHost<T>(evaluate: () => Promise<T>, dropped: ActorWarning[]): Promise<T> {
  const load: { host: SimulatedHost | undefined } = { host: newLoadingHost() };
  const restore = interceptLoading(() => loads.getStore()?.host);
  loading++;
  try {
    return await loads.run(load, evaluate);
  } finally {
    dropped.push(...(load.host?.dropped.drops() ?? []).filter(({ subject }) => subject.startsWith('set')));
    // A timer that the file has set keeps this context.
    load.host = undefined;
    restore();
    // With `--no-async-context-frame`, every new promise of the thread would visit it.
    if (--loading === 0) loads.disable();
  }
}
