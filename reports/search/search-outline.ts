/** The status, the findings and the warnings of a fault search, and what it has not tested. */
import { counted } from '../../explain/base/quantity.ts';
import { withSourceLine } from '../../explain/facts/headline.ts';
import { warning, warningKey, type Warning } from '../../sim/base/diagnostics/warning.ts';
import type { UndecidedReason } from '../../sim/search/coverage/undecided-reasons.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';
import { untested, type Outline, type ReportStatus } from '../model/report.ts';
import { oldReproWarning, unchangedCodeText } from '../model/old-repros.ts';
import { reviewed } from '../model/warning-sections.ts';
import { untestedCode } from './code-evidence.ts';
import { untestedCalls } from './call-texts.ts';
import { experimentFailures, experimentWarnings, gapWarnings } from './experiment-texts.ts';
import { exploredFindings, exploredProblems, isAccepted, isGap } from './explored-problems.ts';
import { groupEntries } from './failure-groups.ts';
import { sourceLineOf } from './finding-text.ts';
import { untestedFaults } from './gap-texts.ts';
import { excludedFaults } from './restriction-texts.ts';
import { assumptionWarnings } from './timing-texts.ts';
import { failsSearch, toleranceStatus, untestedTolerances } from './tolerance-report.ts';
import { evidenceGaps } from './search-gaps.ts';
import type { SearchEntry } from './search-entry.ts';

type Counts = Pick<SearchSummary, 'held' | 'violated' | 'broke' | 'undecided' | 'unjudged'>;

/** Returns the status that follows from the verdicts of many runs, or undefined if nothing speaks against a pass. */
export function statusOfCounts({ held, violated, broke, undecided, unjudged }: Counts): ReportStatus | undefined {
  if (violated + broke > 0) return 'failed';
  return undecided > 0 || (unjudged > 0 && held === 0) ? 'undecided' : undefined;
}

/** Returns the reason why a search has no verdict if all its schedules ended with accepted errors. */
function unfinishedReasons({ schedules, known, coverage }: SearchSummary): readonly UndecidedReason[] {
  const hasFinished = Object.keys(coverage.mixes).length > 0;
  if (hasFinished || schedules === 0 || known?.schedules !== schedules) return [];
  return [{ text: 'no run finished: each ended with an accepted error', runs: schedules }];
}

/** Returns the reasons why a search has no verdict on a check. One run of an exercise need not reach each of its checks. */
export function undecidedReasons(summary: SearchSummary): readonly UndecidedReason[] {
  return [
    ...(summary.coverage.reasons ?? unfinishedReasons(summary)),
    ...unobservedReasons(summary),
    ...oldReproReasons(summary),
  ];
}

const oldReproReasons = ({ oldRepros = [], schedules }: SearchSummary): readonly UndecidedReason[] =>
  oldRepros
    .filter(({ hasSameCode }) => hasSameCode)
    .map(({ path, release }) => ({
      code: 'stale-repro',
      subject: path,
      text: unchangedCodeText(path, release),
      runs: schedules,
    }));

function unobservedReasons({
  isExercise,
  from,
  schedules,
  findings,
  coverage,
}: SearchSummary): readonly UndecidedReason[] {
  const { checks = {}, verdicts = {}, sometimes } = coverage;
  if (!isExercise || from !== undefined || findings.length > 0) return [];
  return Object.keys(checks)
    .filter((check) => !Object.hasOwn(verdicts, check) && !Object.hasOwn(sometimes, check))
    .map((subject) => ({
      code: 'nothing-to-evaluate',
      subject,
      text: `“${subject}” had nothing to evaluate; a single run of the scenario shows why`,
      runs: schedules,
    }));
}

/**
 * Non-determinism takes precedence, because it invalidates the search. Any violation counts next, even one that the
 * scenario expects, unless it is a known finding.
 */
function statusOf(entry: SearchEntry): ReportStatus {
  const { summary, determinism, extent } = entry;
  if (summary.notReproduced.length + (summary.coverage.unrepeatable ?? 0) + (determinism?.diverged.length ?? 0) > 0)
    return 'not deterministic';
  if (summary.tolerances !== undefined) return toleranceStatus(summary, extent?.interrupted === true);
  const explored = exploredProblems(entry);
  if (experimentFailures(summary) > 0 || !explored.every(isGap)) return 'failed';
  const status = statusOfCounts({ ...summary, held: summary.held + (summary.known?.schedules ?? 0) });
  if (status !== undefined) return status;
  if (extent?.interrupted) return 'interrupted';
  const obstacles = [...unfinishedReasons(summary), ...unobservedReasons(summary), ...oldReproReasons(summary)];
  if (summary.experiments?.isUndecided || obstacles.length + explored.length > 0) return 'undecided';
  if (summary.schedules > 0 || (extent?.planned === 0 && summary.experiments?.tested.length)) return 'passed';
  // A shard may have had nothing to do, whereas a whole search without schedules was to run experiments.
  return extent?.planned === 0 && extent.shards === extent.of ? 'undecided' : 'empty';
}

/** The report lists every gap anyway, so a gap is a warning only if the policy has a use for it. */
const reviewedGaps = ({ summary, policy }: SearchEntry): readonly Warning[] =>
  gapWarnings(summary).filter(
    (gap) => policy?.strict || policy?.accepted.some((one) => warningKey(one) === warningKey(gap)),
  );

const routeWarnings = (entry: SearchEntry): readonly Warning[] =>
  (entry.summary.coverage.routeWarnings ?? [])
    .filter((one) => isAccepted(entry, one))
    .map(({ code, subject, message, seed }) => ({ code, subject, message: `${message} (seed ${seed})` }));

export const undecidedChecks = (reasons: readonly UndecidedReason[] = []): readonly Warning[] =>
  reasons.map(({ code = 'inconclusive', subject = '', text }) => untested(code, subject, text));

export const unreachedChecks = (checks: readonly string[]): readonly Warning[] =>
  checks.map((check) => untested('never-reached', check, 'no run has met this check'));

export function searchOutline(entry: SearchEntry): Outline {
  const { summary, notices = [], unexamined = 0 } = entry;
  const findings = entry.findings.filter(({ finding }) => failsSearch(finding, summary));
  const { coverage, experiments } = summary;
  const notAnalysed = `${counted(unexamined, 'more failure')} not analysed, because the search ended first`;
  const status = statusOf(entry);
  const outline: Outline = {
    status,
    findings: [
      ...findings.map(({ finding, evidence }) => ({
        check: finding.property,
        message: withSourceLine(finding.message, sourceLineOf(evidence)),
        violation: finding.violation,
        otherChecks: [...new Set(finding.triggers?.map((one) => one.property))].filter(
          (one) => one !== finding.property,
        ),
      })),
      ...exploredFindings(entry),
    ],
    ...(summary.tolerances === undefined && {
      groups: groupEntries(findings).map(({ impact, checks, entries }) => ({
        impact,
        checks,
        findings: entries.map((one) => findings.indexOf(one)),
      })),
    }),
    warnings: [
      ...(unexamined > 0 && !summary.stoppedEarly ? [warning('not-analysed', '', notAnalysed)] : []),
      ...notices,
      ...(summary.oldRepros ?? []).flatMap(({ path, release, hasSameCode }) =>
        hasSameCode ? [] : oldReproWarning(path, release),
      ),
      ...(coverage.workWarnings ?? []).map(({ code, subject, message, count, cause }) => ({
        code,
        subject,
        ...(cause !== undefined && { cause }),
        message: `in ${count} of ${counted(summary.schedules, 'schedule')}, for example: ${message}`,
      })),
      ...(coverage.actorWarnings ?? []),
      ...(status === 'passed' && summary.tolerances === undefined ? evidenceGaps(entry) : []),
      ...experimentWarnings(entry),
      ...routeWarnings(entry),
      ...reviewedGaps(entry),
    ],
    untested: [
      ...undecidedChecks(undecidedReasons(summary)),
      ...unreachedChecks(summary.gaps.sometimes),
      ...(experiments?.untested ?? []).map(({ code = 'inconclusive', subject, reason, isData }) => ({
        ...untested(code, subject, reason),
        ...(isData && { isData }),
      })),
      ...(coverage.sessions ?? []).flatMap(({ routes }) =>
        routes.flatMap(({ route, reason }) => (reason === undefined ? [] : untested('never-succeeded', route, reason))),
      ),
      ...untestedCalls(coverage.calls ?? []),
      ...(status === 'failed' ? [] : untestedCode(summary)),
      ...untestedFaults(summary),
      ...excludedFaults(summary),
      ...(summary.tolerances ? untestedTolerances(summary.tolerances) : assumptionWarnings(summary)),
    ],
  };
  return reviewed(outline, entry.policy, Object.keys(coverage.intended ?? {}));
}
