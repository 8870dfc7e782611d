/** The violations and gaps that the exploration before a search has met, and that no schedule has repeated. They have no repro. */
import { intendedLine } from '../../sim/base/diagnostics/exceptions.ts';
import { isGapOfPrograms } from '../../sim/base/diagnostics/of-programs.ts';
import { oneLine } from '../../sim/base/text.ts';
import { reviewWarnings } from '../../sim/base/diagnostics/warning.ts';
import type { SearchedWarning } from '../../sim/search/coverage/route-warnings.ts';
import { listBlock, plainSection, type Outline, type Section } from '../model/report.ts';
import type { SearchEntry } from './search-entry.ts';

export const isGap = ({ code }: SearchedWarning): boolean => isGapOfPrograms(code);

function isReported({ summary }: SearchEntry, one: SearchedWarning): boolean {
  if (isGap(one)) return summary.coverage.reasons?.some(({ code }) => code === one.code) === true;
  const { check = '', ways = [] } = one.violates ?? {};
  const known = summary.known?.entries.filter(({ faults = [] }) => faults.length === 0) ?? [];
  const found = summary.findings.flatMap(({ identities = [] }) => identities);
  return [...known, ...found].some(
    ({ check: title, violation }) =>
      title === check && (violation === undefined || ways.map(oneLine).includes(violation)),
  );
}

export const isAccepted = ({ policy }: SearchEntry, one: SearchedWarning): boolean =>
  reviewWarnings([one], policy).warnings.length === 0;

export const exploredProblems = (entry: SearchEntry): readonly SearchedWarning[] =>
  (entry.summary.coverage.routeWarnings ?? []).filter((one) => !isAccepted(entry, one) && !isReported(entry, one));

/** The message of a gap has its line already. */
const exploredText = (one: SearchedWarning): string =>
  isGap(one) ? one.message : `${one.message}. If that is intended, add ${intendedLine([one])}`;

export const exploredFindings = (entry: SearchEntry): Outline['findings'] =>
  exploredProblems(entry)
    .filter((one) => !isGap(one))
    .map((one) => ({ check: one.violates?.check ?? one.code, message: exploredText(one) }));

export function explorationSections(entry: SearchEntry): readonly Section[] {
  const problems = exploredProblems(entry);
  if (problems.length === 0) return [];
  const section = plainSection('the exploration has found problems', listBlock('problem', problems.map(exploredText)));
  return [{ ...section, mark: problems.every(isGap) ? 'undecided' : 'violated', remarks: ['without any fault'] }];
}
