/** The table that says where the simulations of a search went. */
import { grouped } from '../../explain/base/quantity.ts';
import { sum } from '../../sim/base/collections.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';
import type { RunPurpose } from '../../sim/search/trials/run-counter.ts';
import { plainSection, tableBlock, type Section } from '../model/report.ts';

const MEANINGS: Readonly<Record<RunPurpose, string>> = {
  schedule: 'the run of each schedule',
  pilot: 'choosing faults, where that needs a run of its own',
  decide: 'longer runs and runs without faults, which a verdict needs',
  sample: 'repeating some schedules, to test determinism',
  known: 'telling accepted findings from new ones',
  confirm: 'repeating a failure before and after shrinking',
  trigger: 'finding the faults that a failure needs',
  shrink: 'making an example small',
  explain: 'the outcome without each fault, recovery, and the test to paste',
  identify: 'the entries that would accept a failure',
  report: 'steps and HTML reports',
  unrecorded: 'work of a lost worker or an earlier release, whose events are unknown',
};

export function runSection({ runsByPurpose = {} }: SearchSummary): Section {
  const rows = Object.entries(MEANINGS).flatMap(([purpose, meaning]) => {
    const { runs = 0, events = 0 } = runsByPurpose[purpose as RunPurpose] ?? {};
    return runs === 0 ? [] : [[purpose, grouped(runs), grouped(events), meaning]];
  });
  const total = (field: 'runs' | 'events'): string =>
    grouped(sum(Object.values(runsByPurpose).map((row) => row[field])));
  if (rows.length > 0) rows.push(['total', total('runs'), total('events'), '']);
  return plainSection('Runs', tableBlock(['purpose', 'runs', 'events', 'used for'], rows));
}
