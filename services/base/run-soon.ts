import type { ServiceHost } from '../../programs/hosting/host.ts';
import type { Incarnation } from '../../programs/os/machine/incarnation.ts';

/** Runs `act` in an event of the service's own machine at the present time. Another machine's event can call it. */
export function runSoon(host: ServiceHost, act: () => void): void {
  host.after(0, act);
  (host.thread.machine as Incarnation).storage.wake?.();
}
