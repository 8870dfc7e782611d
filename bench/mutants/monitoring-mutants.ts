/** Mutants of the monitoring models. */
import type { Mutant } from './mutant.ts';

const SILENCE = {
  scenario: 'silent-metrics-up',
  profile: 'crashes',
  property: 'an alert fires within 2 s of an outage',
} as const;

export const MONITORING_MUTANTS: readonly Mutant[] = [
  {
    ...SILENCE,
    name: 'silence-leaves-it-up',
    bug: 'A look that gets no answer writes nothing, so whoever was up stays so.',
    file: 'models/monitoring/scraping-monitor.ts',
    find: "own('up', Number(isUp)),",
    replace: "...(isUp ? [own('up', 1)] : []),",
  },
  {
    ...SILENCE,
    name: 'pending-begins-anew',
    bug: 'Each evaluation takes the condition for new, so it has never held for long enough.',
    file: 'models/monitoring/alert.ts',
    find: 'const began = since ?? at;',
    replace: 'const began = Math.max(since ?? at, at);',
  },
  {
    scenario: 'endless-label-dropped',
    profile: 'crashes',
    property: 'an alert fires within 2 s of an outage',
    name: 'dropped-labels-are-kept',
    bug: 'The monitor takes the label away that it is to drop by the name of its value.',
    file: 'models/monitoring/scraping-monitor.ts',
    find: '!sample.labels.some(([name]) => this.drops.includes(name))',
    replace: '!sample.labels.some(([, value]) => this.drops.includes(value))',
  },
];
