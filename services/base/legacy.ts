/** Keeps the verdicts of stored repros when a service becomes more faithful. */
import type { ServerHost, ServiceHost } from '../../programs/hosting/host.ts';

/** Whether the run repeats one of version 0.4.0 or earlier. */
export const isLegacyRun = (host: ServerHost): boolean =>
  host.legacyTiming === true || (host as Partial<ServiceHost>).ctx?.legacyBehaviour === true;
