/** Mutants of the time-series store. */
import type { Mutant } from './mutant.ts';

const LATE = {
  scenario: 'out-of-order-samples-window',
  profile: 'mixed',
  property: 'no acknowledged write is lost',
  file: 'models/engines/time-series-background.ts',
} as const;

export const TIME_SERIES_MUTANTS: readonly Mutant[] = [
  {
    ...LATE,
    name: 'head-not-in-the-new-log',
    bug: 'A new log omits the samples that stay in memory.',
    find: '      if (recent.size > 0) appendToLog(host.disk, state.log, logOf(recent));\n',
    replace: '      void [appendToLog, logOf];\n',
  },
  {
    ...LATE,
    name: 'late-samples-replace-a-block',
    bug: 'The block of late samples is written without those that it had.',
    find: 'samplesWithin({ head: new Map(), frozen, blocks }, name,',
    replace: 'samplesWithin({ head: new Map(), frozen, blocks: [] }, name,',
  },
  {
    name: 'series-limit-for-each-request',
    bug: 'The limit on series counts those of one request only.',
    file: 'models/engines/time-series-admission.ts',
    find: 'this.series = state.head.size;',
    replace: 'this.series = 0;',
    scenario: 'time-series-series-limit',
    profile: 'mixed',
    property: 'the series fit into memory',
  },
];
