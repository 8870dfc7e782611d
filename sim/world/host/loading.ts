/** Gives the top level of a scenario's modules the date and the repeatable randomness that a run has. */
import { interceptLoading } from './calls.ts';
import { SimulatedHost } from './simulated-host.ts';
import { World } from '../world.ts';

export const newLoadingHost = (): SimulatedHost =>
  Object.assign(new SimulatedHost(new World({ seed: 'load' })), { isLoading: true });

/** Simulates the host for all code until the returned function is called. It is for modules that load synchronously. */
export function beginLoading(): () => void {
  let host: SimulatedHost | undefined = newLoadingHost();
  const restore = interceptLoading(() => host);
  return () => {
    host = undefined;
    restore();
  };
}
