/** Adds the checks that the options of services ask for, such as `once` of a stub. They apply in every scenario. */
import { DEFAULT_CHECKS, type HasDefaultChecks } from '../../sim/check/core/default-checks.ts';
import type { ServiceMachine } from '../hosting/service.ts';

export const withServiceChecks = (
  { [DEFAULT_CHECKS]: checks }: HasDefaultChecks,
  servers: readonly ServiceMachine[],
): HasDefaultChecks => ({
  [DEFAULT_CHECKS]: {
    ...checks,
    finish: (...args) => [...servers.flatMap((server) => server.verdicts?.() ?? []), ...checks.finish(...args)],
  },
});
