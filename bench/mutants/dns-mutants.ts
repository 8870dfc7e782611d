/** Mutants of name servers. */
import type { Mutant } from './mutant.ts';

export const DNS_MUTANTS: readonly Mutant[] = [
  {
    name: 'last-checker-decides',
    bug: 'The health of a site depends only on the latest report of any checker.',
    file: 'models/dns/name-server.ts',
    find: 'const isSo = opinions.filter((one) => one).length > this.healthyShare * opinions.length;',
    replace: 'const isSo = isHealthy || opinions.length === 0;',
    scenario: 'health-check-multi-location',
    profile: 'partitions',
    property: 'no healthy region is taken out of rotation',
  },
  {
    name: 'back-at-once',
    bug: 'An unhealthy site is treated as always healthy after one good report.',
    file: 'models/dns/name-server.ts',
    find: 'known.healthySince = isSo ? ctx.clock.monotonic : undefined;',
    replace: 'known.healthySince = undefined;',
    scenario: 'flapping-region-hysteresis',
    profile: 'crashes',
    property: '90 % of requests meet the latency SLO',
  },
  {
    name: 'drained-and-answered',
    bug: 'A drained site is still returned while it is healthy.',
    file: 'models/dns/name-server.ts',
    find: 'state.drained[record.target.id] !== true && ',
    replace: '',
    scenario: 'region-shutdown-drained',
    profile: 'crashes',
    property: 'no request is lost while a replica is available',
  },
];
