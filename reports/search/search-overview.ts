/** Builds the overview of a search from its coverage and its failures. */
import { counted } from '../../explain/base/quantity.ts';
import { byName } from '../../sim/base/by-name.ts';
import { FAULT_FAMILIES, type FaultFamily } from '../../sim/faults/core/family.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';
import type { CheckRow, FailureLink, GridCell, Overview } from '../model/overview.ts';
import type { GroupEntry } from './failure-groups.ts';
import { countsText, faultNoun } from './finding-text.ts';
import { knownRemarks } from './known-texts.ts';
import type { SearchEntry } from './search-entry.ts';
import { triggerName } from './trigger-table.ts';

const ORDER: readonly CheckRow['status'][] = ['violated', 'accepted', 'undecided', 'held'];

/** Returns every check, the violated ones first. A search file from before release 0.7.0 has no counts, and gets none. */
function checkRows(summary: SearchSummary, groups: readonly GroupEntry[]): readonly CheckRow[] {
  const { schedules, coverage, experiments, known, notReproduced } = summary;
  if (coverage.verdicts === undefined && schedules > 0) return [];
  const verdicts = byName(coverage.verdicts);
  const ofExperiments = byName(experiments?.checks);
  const failed = groups.flatMap(({ checks }) => checks);
  const declared = Object.keys(coverage.checks ?? {});
  const sometimes = byName(coverage.sometimes);
  const rows = [...new Set([...failed, ...Object.keys(ofExperiments), ...declared, ...Object.keys(verdicts)])].map(
    (check): CheckRow => {
      const { held = 0, violated = 0 } = verdicts[check] ?? {};
      const isAccepted = known !== undefined && notReproduced.length === 0;
      const { routes, differences = 0 } = ofExperiments[check] ?? {};
      const reached = sometimes[check]?.held;
      let status: CheckRow['status'] = held + (routes ?? reached ?? 0) > 0 ? 'held' : 'undecided';
      if (differences > 0) status = 'accepted';
      if (violated > 0) status = isAccepted ? 'accepted' : 'violated';
      if (failed.includes(check)) status = 'violated';
      return { check, status, held, violated, undecided: schedules - held - violated, routes, reached };
    },
  );
  return rows.sort((a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status));
}

function linkOf({ id, title, example, checks, triggers: [first, ...others] }: GroupEntry): FailureLink {
  const also = checks.length > 1 ? `with ${checks.slice(1).join(', ')} · ` : '';
  const more = others.length > 0 ? `, and ${counted(others.length, 'more trigger')}` : '';
  const remark = example.finding.experiment || first === undefined ? '' : also + triggerName(first) + more;
  return { id, title, page: example.page, remark };
}

function failureAt(component: string, family: FaultFamily, groups: readonly GroupEntry[]): GridCell['failure'] {
  for (const [i, { id, example, triggers }] of groups.entries()) {
    const row = triggers.find(({ targets }) =>
      targets.some((one) => one.component === component && one.family === family),
    );
    if (row === undefined) continue;
    return { number: i + 1, ...(row === triggers[0] ? { id, page: example.page } : { id: row.id, page: undefined }) };
  }
  return undefined;
}

function gridOf(
  { coverage, componentReach, componentLabels }: SearchSummary,
  groups: readonly GroupEntry[],
): Pick<Overview, 'components' | 'grid'> {
  const reach = byName(componentReach);
  const targets = byName(coverage.targets);
  const cellAt = (component: string, family: FaultFamily): GridCell => {
    const { runs = 0, held = 0, failed = 0 } = targets[component]?.[family] ?? {};
    const failure = failureAt(component, family, groups);
    if (failure !== undefined) return { state: 'failed', runs, held, failed, failure };
    if (runs === 0) return { state: reach[component]?.includes(family) ? 'untried' : 'excluded', runs, held, failed };
    if (failed > 0) return { state: 'mixed', runs, held, failed };
    return { state: held > 0 ? 'held' : 'undecided', runs, held, failed };
  };
  const components = Object.keys(reach).filter(
    (component) =>
      reach[component]?.length || FAULT_FAMILIES.some((family) => cellAt(component, family).state === 'failed'),
  );
  const grid = FAULT_FAMILIES.map((family) => ({
    family: faultNoun(family),
    cells: components.map((component) => cellAt(component, family)),
  }));
  const labels = byName(componentLabels);
  return {
    components: components.map((name) => labels[name] ?? name),
    grid: grid.filter(({ cells }) => cells.some(({ state }) => state !== 'excluded')),
  };
}

export const searchOverview = (entry: SearchEntry, groups: readonly GroupEntry[]): Overview => ({
  question: 'Do the checks hold under generated faults?',
  totals: [
    countsText(entry),
    ...(entry.summary.experiments
      ? [`${counted(entry.summary.experiments.executions, 'execution')} in experiments`]
      : []),
    ...knownRemarks(entry.summary),
  ],
  checks: checkRows(entry.summary, groups),
  isPartial: entry.summary.stoppedEarly === true,
  failures: groups.map(linkOf),
  ...gridOf(entry.summary, groups),
});
