/** Formats the experiments of a search. */
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { ignoreLine } from '../../sim/base/ignore-line.ts';
import { onePerSubject, warning, type Warning } from '../../sim/base/diagnostics/warning.ts';
import { untested } from '../model/report.ts';
import type { ExperimentSummary, SearchSummary } from '../../sim/search/results/summary.ts';
import { failureGroups } from '../../sim/search/results/groups.ts';
import type { Oracle } from '../../sim/world/clients/experiment.ts';
import { counted } from '../../explain/base/quantity.ts';
import { hasOccurred } from './known-texts.ts';
import type { SearchEntry } from './search-entry.ts';
import { writesTestedText } from './writes-tested.ts';

const TOPICS: Readonly<Record<Oracle, string>> = { race: 'races', fault: 'partial writes', cache: 'stale caches' };

export const experimentFailures = ({ findings }: Pick<SearchSummary, 'findings'>): number =>
  findings.filter(({ experiment }) => experiment !== undefined).length;

/** Returns `3 failures`, and says where they were found if experiments have found any. */
export function failuresText(summary: Pick<SearchSummary, 'findings' | 'known'>): string {
  const all = failureGroups(summary.findings).length;
  const proven = experimentFailures(summary);
  const hasKnown = summary.known?.entries.some(hasOccurred) === true;
  if (all === 0) return hasKnown ? 'no new failures' : 'no failures';
  const origins = proven === 0 ? '' : `: ${proven} in experiments, ${all - proven || 'none'} in schedules`;
  return counted(all, hasKnown ? 'new failure' : 'failure') + origins;
}

/** Returns the line `experiments: 412 executions, 9 of 9 writes tested, 2 failures`, or no line if there were none. */
export function experimentCounts(summary: SearchSummary): string[] {
  if (summary.experiments === undefined) return [];
  const { executions } = summary.experiments;
  const failures = experimentFailures(summary);
  const parts = [
    counted(executions, 'execution'),
    writesTestedText(summary.experiments),
    ...(failures === 0 ? [] : [counted(failures, 'failure')]),
  ];
  return [`experiments: ${parts.join(', ')}`];
}

/** A route has a method and a path. A subject of one word is a table, a pattern of keys or a service. */
const subjectText = (subject: string): string => (subject.includes(' ') ? subject : `the data in "${subject}"`);

/** Returns one text for each reason: `the search ended first: POST /orders, POST /carts (races); PUT /prices (stale caches)`. */
export function untestedTexts(
  untested: ExperimentSummary['untested'],
  list = (subjects: readonly string[]): string => subjects.join(', '),
): string[] {
  return [...Map.groupBy(untested, ({ reason }) => reason)].map(([reason, gaps]) => {
    const subjects = [...Map.groupBy(gaps, ({ subject }) => subject)].map(([subject, own]) => {
      const topics = own.flatMap(({ oracle }) => (oracle === undefined ? [] : TOPICS[oracle]));
      return {
        text: own[0]?.isData ? subject : subjectText(subject),
        scope: topics.length < own.length ? '' : ` (${topics.sort().join(', ')})`,
      };
    });
    const groups = [...Map.groupBy(subjects, ({ scope }) => scope)].map(
      ([scope, own]) => list(own.map(({ text }) => text)) + scope,
    );
    return `${reason}: ${groups.join('; ')}`;
  });
}

/**
 * Returns the warnings with which `--strict` fails for the gaps of experiments. The routes that a time limit cuts off
 * depend on the machine, so they are one warning.
 */
export function gapWarnings({ experiments }: SearchSummary): Warning[] {
  const gaps = (experiments?.untested ?? []).filter(({ code }) => code !== 'other-shard');
  return onePerSubject(
    gaps.map(({ code = 'inconclusive', subject, reason, isData }) =>
      code === 'search-stopped'
        ? untested(code, 'experiments', `some experiments did not run: ${reason}`)
        : untested(code, subject, `not ${isData ? 'compared' : 'tested'}: ${subject}: ${reason}`),
    ),
  );
}

function ignoreAdvice(ignore: readonly string[], isCompose: boolean): string {
  if (ignore.length === 0) return '';
  const place = isCompose ? 'under x-orrery' : 'to the options of machines()';
  return `; to ignore it, add ${place}: ${ignoreLine(ignore)}`;
}

const clause = (sentence: string): string => sentence.replace(/\.$/, '');

/** Lists the confirmed differences that orrery.known.yaml accepts, and then the harmless ones. */
export const experimentWarnings = ({ summary, warnings = [], isCompose = false }: SearchEntry): Warning[] => [
  ...warnings.map(({ finding, replayCommand }) =>
    diagnostic(
      'tolerated-difference',
      finding.experiment?.route ?? '',
      `${finding.experiment?.diagnosis ?? `"${finding.property}" is violated`}: ${clause(finding.message)}; replay: ${replayCommand}`,
    ),
  ),
  ...(summary.experiments?.harmless ?? []).map(({ route, subject = route, message, ignore }) =>
    warning('harmless-difference', subject, clause(message) + ignoreAdvice(ignore, isCompose)),
  ),
];
