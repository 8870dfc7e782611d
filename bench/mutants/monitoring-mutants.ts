/** Mutants of the monitoring models. */
import type { Mutant } from './mutant.ts';

const SILENCE = {
  scenario: 'absent-metrics-alert',
  profile: 'crashes',
  property: 'an alert fires within 2 s of an outage',
} as const;

export const MONITORING_MUTANTS: readonly Mutant[] = [
  {
    ...SILENCE,
    name: 'silence-leaves-it-up',
    bug: 'A failed scrape records nothing, so the target stays up.',
    file: 'models/monitoring/scraping-monitor.ts',
    find: "own('up', Number(isUp)),",
    replace: "...(isUp ? [own('up', 1)] : []),",
  },
  {
    ...SILENCE,
    name: 'pending-begins-anew',
    bug: 'Each evaluation restarts the pending time of an alert, so it never fires.',
    file: 'models/monitoring/alert.ts',
    find: 'const began = since ?? at;',
    replace: 'const began = Math.max(since ?? at, at);',
  },
  {
    scenario: 'cardinality-explosion-label-dropped',
    profile: 'crashes',
    property: 'an alert fires within 2 s of an outage',
    name: 'dropped-labels-are-kept',
    bug: 'The monitor matches a label to drop by its value instead of its name.',
    file: 'models/monitoring/scraping-monitor.ts',
    find: '!sample.labels.some(([name]) => this.drops.includes(name))',
    replace: '!sample.labels.some(([, value]) => this.drops.includes(value))',
  },
];
