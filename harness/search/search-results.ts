/** Turns the summary of a search into its search file, and that into the entry for its reports. */
import { coveredSources } from '../pages/project-sources.ts';
import type { FindingEntry, SearchEntry } from '../../reports/index.ts';
import { runFields, runsOf, type SearchSummary } from '../../sim/search/results/summary.ts';
import { countsIn } from '../../sim/search/trials/run-counter.ts';
import { changedParams, commandFor } from '../load/command-text.ts';
import type { LoadedScenario } from '../load/loaded-scenario.ts';
import { hasSameFiles, isOldFailure } from '../load/old-repros.ts';
import type { Uses } from '../load/uses.ts';
import { sourceFor } from '../load/source-fields.ts';
import { formatOf } from './finding-report.ts';
import { isExercise, searchesWorkload, searchName } from './plan-search.ts';
import { withRepros, type DeterminismReport, type SearchFile } from './search-file.ts';
import { shareOf, type SearchPlan } from './search-plan.ts';
import type { ShardRecord } from './shard-record.ts';

export interface SearchEnd {
  readonly summary: SearchSummary;
  readonly isOver: boolean;
  /** Whether a systematic search has run out of schedules. */
  readonly isExhausted: boolean;
  readonly unexamined: number;
  readonly determinism?: DeterminismReport | undefined;
  readonly record?: ShardRecord | undefined;
  /** The files and versions that the runs have used. */
  readonly uses?: Uses;
}

/** Lists the repros of other releases whose failure the search has not met again. */
function oldReprosOf({ from = [] }: SearchPlan, summary: SearchSummary, uses?: Uses): Pick<SearchSummary, 'oldRepros'> {
  // A known finding is a recurrence, but does not say of which repro.
  const hasKnown = summary.known?.entries.some(({ count, inExperiment }) => count > 0 || inExperiment) === true;
  if (summary.findings.length > 0 || (hasKnown && from.length === 1)) return {};
  const oldRepros = from
    .filter(({ repro }) => isOldFailure(repro))
    .map(({ path, repro, hasSameScenario }) => ({
      path,
      release: repro.engine,
      hasSameCode: !hasKnown && hasSameScenario && hasSameFiles(repro, uses),
    }));
  return oldRepros.length === 0 ? {} : { oldRepros };
}

export function searchFileOf(
  { summary, isOver, isExhausted, unexamined, determinism, record, uses }: SearchEnd,
  plan: SearchPlan,
  folder: string,
): SearchFile {
  const { one, shard, schedules, params } = plan;
  const source = sourceFor(one, folder);
  const { code: _, ...place } = source;
  const { restrictions: _restrictions, ...unrestricted } = summary;
  const file: SearchFile = {
    ...(searchesWorkload(plan) || plan.from ? { ...unrestricted, gaps: { ...summary.gaps, cells: [] } } : summary),
    ...(plan.from && { from: plan.from.map(({ path }) => path) }),
    ...(isOver && oldReprosOf(plan, summary, uses)),
    ...(isExercise(one.scenario) && { isExercise: true as const }),
    name: searchName(plan),
    changed: changedParams(one.scenario, params),
    parts: [
      {
        ...shard,
        ...(schedules === Infinity || isExhausted ? {} : { planned: shareOf(shard, schedules) }),
        ...(isOver ? {} : { interrupted: true }),
      },
    ],
    ...place,
    unexamined,
    ...(determinism && { determinism }),
    ...(record === undefined ? {} : { record }),
  };
  return withRepros(file, (repro) => ({ ...repro, ...source }));
}

/** Adds the runs for the reports of the findings, and the findings that those could not repeat. */
export function withReportRuns(file: SearchFile, findings: readonly FindingEntry[]): SearchFile {
  const diverged = findings.filter(({ hasDiverged }) => hasDiverged).map(({ finding }) => finding.index);
  return {
    ...file,
    notReproduced: [...new Set([...file.notReproduced, ...diverged])],
    ...runFields(runsOf(file), ...findings.map(countsIn)),
  };
}

export const commandWith = (
  { seed, schedule }: { readonly seed: string; readonly schedule: readonly unknown[] },
  one: LoadedScenario,
  { changed = {} }: SearchFile,
): string => commandFor(one, { seed, params: changed, faults: JSON.stringify(schedule) });

export function entryOf(
  file: SearchFile,
  one: LoadedScenario | undefined,
  findings: readonly FindingEntry[],
  warnings: readonly FindingEntry[],
): SearchEntry {
  const { unexamined, determinism, changed, parts } = file;
  const planned = parts.map((part) => part.planned ?? NaN).reduce((sum, one) => sum + one, 0);
  return {
    summary: file,
    findings,
    warnings,
    warningCommands: (file.coverage.workWarnings ?? []).flatMap((example) =>
      one === undefined ? [] : commandWith(example, one, file),
    ),
    isCompose: formatOf(one).isCompose === true,
    ...(one && file.coverage.files && { sources: coveredSources(one, file.coverage.files) }),
    unexamined,
    extent: {
      ...(Number.isNaN(planned) ? {} : { planned }),
      interrupted: parts.some(({ interrupted = false }) => interrupted),
      shards: parts.length,
      of: parts[0]?.of ?? 1,
    },
    ...(changed === undefined ? {} : { changed }),
    ...(determinism === undefined ? {} : { determinism }),
  };
}
