/** Gives the top level of a scenario's modules the date and the repeatable randomness that a run has. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { World } from '../../sim/internal.ts';
import { interceptLoading } from '../../sim/world/host-calls.ts';
import { SimulatedHost } from '../../sim/world/simulated-host.ts';

const loads = new AsyncLocalStorage<{ host: SimulatedHost | undefined }>();

/** A library that keeps `Date.now` or `setTimeout` in a variable when it loads gets the function that later runs use. */
export async function withSimulatedHost<T>(evaluate: () => Promise<T>): Promise<T> {
  const load: { host: SimulatedHost | undefined } = { host: new SimulatedHost(new World({ seed: 'load' })) };
  const restore = interceptLoading(() => loads.getStore()?.host);
  try {
    return await loads.run(load, evaluate);
  } finally {
    // A timer that the file has set keeps this context.
    load.host = undefined;
    restore();
  }
}
