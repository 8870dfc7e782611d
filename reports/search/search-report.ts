/** The report of a fault search: its failures, its warnings, its totals and its coverage. */
import { counted, grouped } from '../../explain/base/quantity.ts';
import { isGapOfPrograms } from '../../sim/base/diagnostics/of-programs.ts';
import { warningKey } from '../../sim/base/diagnostics/warning.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import type { SessionSummary } from '../../sim/run/session-summary.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';
import {
  caveatBlock,
  listBlock,
  literalBlock,
  plainSection,
  snippetBlock,
  tableBlock,
  verboseOnly,
  type Block,
  type Report,
  type Outline,
  type ReportStatus,
  type Section,
} from '../model/report.ts';
import type { CheckRow } from '../model/overview.ts';
import { acceptanceSection, searchGapBlock, warningSection } from '../model/warning-sections.ts';
import { failedRouteLines, rejectionNotes, sessionsHeadline } from '../summary/sessions.ts';
import { firstLines, joinedBlock, truncatedList } from './brief-lists.ts';
import { evidenceBlocks, sourceSection } from './code-evidence.ts';
import { callSection } from './call-texts.ts';
import { experimentCounts, experimentFailures, untestedTexts } from './experiment-texts.ts';
import { explorationSections, exploredFindings } from './explored-problems.ts';
import { groupEntries } from './failure-groups.ts';
import { faultTimeTexts } from './fault-times.ts';
import { findingSections } from './finding-section.ts';
import {
  changedTexts,
  countsText,
  divergenceText,
  notEvaluatedTexts,
  noVerdictBlocks,
  targetText,
  workTexts,
} from './finding-text.ts';
import { gapLine, gapTexts } from './gap-texts.ts';
import { hasOccurred, knownName, knownOccurrence, knownRemarks, narrowingOf } from './known-texts.ts';
import { outageSections, sloLimitTexts } from './outage-texts.ts';
import { excludedFaults } from './restriction-texts.ts';
import { assumptionsText } from './timing-texts.ts';
import { exampleSections, toleranceSection } from './tolerance-report.ts';
import { runSection } from './run-table.ts';
import type { SearchEntry } from './search-entry.ts';
import { searchOutline, undecidedReasons } from './search-outline.ts';
import { searchOverview } from './search-overview.ts';

export function searchReport(entry: SearchEntry): Report {
  const { summary, findings } = entry;
  const { calls = [], sessions = [] } = summary.coverage;
  const outline = searchOutline(entry);
  const warnings = [warningSection(outline), acceptanceSection(outline, summary.scenario)];
  if (summary.tolerances !== undefined) {
    const others = [...knownSections(summary), ...determinismSections(entry), ...warnings];
    const sections = [...exampleSections(entry), ...others, toleranceSection(entry, summary.tolerances)];
    return { outline, title: `tolerances: ${summary.scenario}`, sections };
  }
  const groups = groupEntries(findings);
  const overview = searchOverview(entry, groups);
  return {
    outline,
    overview,
    title: `search: ${summary.scenario}`,
    sections: [
      ...findingSections(groups, entry),
      ...explorationSections(entry),
      ...knownSections(summary),
      ...determinismSections(entry),
      ...(summary.strategy === 'systematic' ? [callSection(calls)] : []),
      ...sessions.map(sessionSection),
      ...warnings,
      plainSection(
        'Runs with these warnings',
        ...(summary.coverage.workWarnings ?? []).map((one, i) =>
          literalBlock(warningKey(one), entry.warningCommands?.[i], []),
        ),
      ),
      ...experimentSections(summary),
      ...outageSections(summary),
      ...totalSections(entry, outline, overview.checks),
      sourceSection(entry),
      ...coverageSections(summary),
      runSection(summary),
    ],
  };
}

const knownSections = (summary: SearchSummary): readonly Section[] =>
  (summary.known?.entries ?? []).map((entry) => ({
    kind: 'known',
    mark: hasOccurred(entry) ? 'violated' : 'undecided',
    title: knownName(entry),
    remarks: [knownOccurrence(entry, summary)],
    blocks: [
      listBlock('reason', entry.reason.replaceAll(/\s+/g, ' ')),
      snippetBlock('matched', narrowingOf(entry, summary)),
      literalBlock('file', summary.known?.file, []),
    ],
  }));

const fieldRow = ({ field }: { readonly field?: string }): string[] =>
  field === undefined ? [] : [`state          ${field}`];

function determinismSections({
  summary: { notReproduced, coverage },
  determinism,
  isForTest,
}: SearchEntry): readonly Section[] {
  const { checked = 0, diverged = [] } = determinism ?? {};
  const [first] = diverged;
  const remarks: string[] = [];
  if (notReproduced.length > 0)
    remarks.push(
      `the failure in schedule ${truncatedList(notReproduced.map(String))} did not reproduce${determinism || isForTest ? '' : '; use --check-determinism to find the divergence'}`,
    );
  if (coverage.unrepeatable)
    remarks.push(`${counted(coverage.unrepeatable, 'schedule')} gave different results in two runs`);
  const more = diverged.length > 1 ? `; so do ${diverged.length - 1} more of ${checked}` : '';
  if (first !== undefined) remarks.push(`schedule ${first.index} diverges in a fresh worker${more}`);
  const where = listBlock('where', first && [...divergenceText(first.divergence), ...fieldRow(first.divergence)]);
  const hint = listBlock(
    'hint',
    'look for a module’s variable that outlives a run, such as a library’s counter or random pool. If only an object’s internals differ, give it a toJSON() method',
  );
  if (remarks.length > 0) return [{ ...plainSection('not deterministic', where, hint), mark: 'violated', remarks }];
  const title = `deterministic: ${counted(checked, 'schedule')} produced the same events in a fresh worker`;
  return determinism === undefined ? [] : [{ ...plainSection(title), mark: 'held', remarks }];
}

function sessionSection(load: SessionSummary): Section {
  const rows = load.routes.map(({ route, sent, succeeded, reason = '' }) => [route, `${sent}`, `${succeeded}`, reason]);
  const routes = {
    ...tableBlock(['operation', 'sent', 'succeeded', 'why it never succeeded'], rows),
    brief: failedRouteLines(load),
  };
  const notes = [listBlock('', rejectionNotes(load)), caveatBlock('', load.advice)];
  return { ...plainSection(sessionsHeadline(load), routes, ...notes), remarks: [] };
}

const MAX_REASONS = 5;

function experimentSections(summary: SearchSummary): readonly Section[] {
  const { tested = [], untested = [], isUndecided, businessWrites } = summary.experiments ?? {};
  const exception = tested.length === 0 ? '' : ` other than ${truncatedList(tested)}`;
  const shortfall = businessWrites?.tested
    ? `tested only ${businessWrites.tested} of ${businessWrites.total} business writes, which is less than half. To test only a part, list the other writes under \`exclude\``
    : `tested no write${exception}`;
  const hasGap = untested.some(({ code }) => isGapOfPrograms(code));
  const obstacle = hasGap ? 'have met a gap' : summary.from ? 'could not repeat a repro' : shortfall;
  const gapBlock = (label: string, ofData: boolean): Block => {
    const gaps = untested.filter(({ isData = false }) => isData === ofData);
    const shown = firstLines(untestedTexts(gaps, truncatedList), MAX_REASONS, 'more reasons in the search report');
    return listBlock(label, untestedTexts(gaps), shown);
  };
  const blocks = [
    gapBlock('not tested', false),
    gapBlock('not compared', true),
    caveatBlock('no verdict', isUndecided && `the search cannot pass, because its experiments ${obstacle}`),
  ];
  return experimentCounts(summary).map((title) => ({ kind: 'totals', title, remarks: [], blocks }));
}

/** Says briefly what a search has left out, apart from its coverage gaps and the faults that its scenario excludes. */
function untestedLine(summary: SearchSummary, hasEvidence: boolean): readonly string[] {
  const sparesAll = Object.values(summary.reach ?? {}).every(({ length }) => length === 0);
  const kinds = Object.entries({
    'any fault, because every node is spared': sparesAll ? (summary.restrictions?.sparedNodes ?? []) : [],
    'crashes of the role client': summary.restrictions?.sparesClients && !hasEvidence ? ['client'] : [],
    'faults unlike those of the repros': (!summary.isExercise && summary.from) || [],
    'SLOs in total outages': summary.coverage.reasons?.filter(({ code }) => code === 'total-outage') ?? [],
    'checks in some schedules': [...notEvaluatedTexts(summary), ...(summary.coverage.reasons ?? [])],
  }).flatMap(([kind, { length }]) => (length === 0 ? [] : kind));
  return kinds.length === 0 ? [] : [`${kinds.join(', ')}; see the search report`];
}

/** Says which checks of a failed search were violated and which were not, and how to continue after an early stop. */
function failureBlocks(
  { summary, extent, unexamined = 0 }: SearchEntry,
  checks: readonly CheckRow[],
): readonly Block[] {
  const textsOf = (status: 'held' | 'violated'): readonly string[] =>
    checks
      .filter((one) => one.status === status && (one[status] > 0 || one.routes !== undefined))
      .map((one) => `${one.check} (${one[status] > 0 ? counted(one[status], 'schedule') : 'experiments'})`);
  const skipped = unexamined === 0 ? '' : `; ${counted(unexamined, 'violation')} may have further triggers`;
  const { sinceNewFailure: since, stoppedEarly } = summary;
  const last = since ? `${counted(since.schedules, 'schedule')}, with ${counted(since.events, 'event')},` : 'schedules';
  const withoutVerdict = checks.filter(({ status }) => status === 'undecided').map(({ check }) => check);
  const isWhole = summary.schedules === extent?.planned;
  const countBlock = (label: string, status: 'held' | 'violated'): Block => {
    const block = joinedBlock(label, textsOf(status));
    // The counts of a search that has ended at its first failure say little.
    return !isWhole && !stoppedEarly && summary.violated + summary.broke === 1 ? verboseOnly(block) : block;
  };
  const advice = [
    `the last ${last} showed no new kind of failure${skipped}`,
    `for everything, repeat the command with the same --seed, and add --resume or --schedules ${extent?.planned ?? 'N'}`,
  ];
  return [
    countBlock('violated', 'violated'),
    joinedBlock('note', knownRemarks(summary)),
    summary.isExercise && summary.findings.length === 0
      ? listBlock('held', textsOf('held'))
      : countBlock(isWhole ? 'held' : 'held so far', 'held'),
    joinedBlock('no verdict yet', stoppedEarly ? withoutVerdict : []),
    listBlock('stopped early', stoppedEarly && advice),
  ];
}

/** Says what the limit of events has cut from a design's default search, and how to run it. */
function eventLimitText({ summary, extent, isForTest }: SearchEntry): string | undefined {
  const planned = extent?.planned;
  if (!summary.reachedEventLimit || planned === undefined) return undefined;
  const remedy = isForTest
    ? `set schedules: ${planned}`
    : `repeat the command with --seed ${quoted(summary.seed)} --resume`;
  return `the search has reached its default limit, with ${counted(summary.events, 'event')}; for the other ${counted(planned - summary.schedules, 'schedule')}, ${remedy}`;
}

/** Lists what a search has not checked. For a pass or an early stop, the terminal sums up the checks in one line. */
function gapBlocks(summary: SearchSummary, status: ReportStatus): readonly Block[] {
  const reasons = noVerdictBlocks(undecidedReasons(summary));
  const notEvaluated = joinedBlock('not evaluated', notEvaluatedTexts(summary));
  const hasEvidence = status === 'passed' && summary.coverage.handlers !== undefined;
  const excluded = listBlock(
    'scenario limits',
    excludedFaults(summary, !hasEvidence).map(({ message }) => message),
  );
  // The limits of a scenario qualify a pass, but not a failure.
  const limits = status === 'failed' ? verboseOnly(excluded) : excluded;
  if (status !== 'passed' && !summary.stoppedEarly) {
    const label = summary.experiments === undefined ? 'not tested' : 'untested faults';
    return [...reasons, limits, verboseOnly(listBlock(label, [], gapLine(summary))), notEvaluated];
  }
  const inDocuments = (block: Block): Block => ({ ...block, brief: [] });
  const untested = untestedLine(summary, hasEvidence);
  return [
    ...reasons.map(inDocuments),
    status === 'passed' ? limits : inDocuments(limits),
    inDocuments(notEvaluated),
    {
      ...listBlock('not tested', [], [...untested, ...gapLine(summary, hasEvidence ? 'models' : 'all')]),
      terse: untested,
    },
    ...(hasEvidence ? evidenceBlocks(summary) : []),
  ];
}

function totalSections(entry: SearchEntry, outline: Outline, checks: readonly CheckRow[]): readonly Section[] {
  const { status } = outline;
  const { summary } = entry;
  const { coverage, question, seed, profile, strategy = 'random', from, isExercise } = summary;
  const [failures, ...work] = workTexts(summary);
  // The line about the schedules must not seem to count the failures of experiments.
  const isApart = experimentFailures(summary) > 0;
  // Runs that cannot be repeated do not show that there is no failure, and that of an exploration is no finding.
  const isUnknown =
    (status === 'not deterministic' || exploredFindings(entry).length > 0) && summary.findings.length === 0;
  // Documents have sections of their own for the gaps and for the faults without an effect.
  const blocks = [
    // The checks of an exercise follow from the options of its fakes, so a pass lists them too.
    ...(summary.findings.length > 0 || isExercise ? failureBlocks(entry, checks) : []),
    listBlock('question', question, []),
    listBlock(
      'settings',
      [
        `seed ${seed}`,
        ...(from ? [`from ${from.join(', ')}`] : [`strategy ${strategy}`, `profiles ${profile.replaceAll('+', ', ')}`]),
        ...changedTexts(entry),
      ].join('; '),
      [],
    ),
    // A repro keeps the seed of its storm, although it has only a few faults.
    profile === 'none'
      ? listBlock('faults injected', isExercise ? [] : 'none; only the seed varies')
      : verboseOnly(listBlock('faults injected', isExercise ? [] : faultTimeTexts(coverage, from === undefined))),
    listBlock(
      'allowed',
      Object.entries(coverage.allowed ?? {}).map(([text, count]) => `${text} (${counted(count, 'time')})`),
    ),
    joinedBlock('never reached', summary.gaps.sometimes),
    listBlock('SLOs judged', sloLimitTexts(summary)),
    listBlock('assumed', assumptionsText(summary)),
    listBlock('limit', eventLimitText(entry)),
    searchGapBlock(outline),
    ...gapBlocks(summary, status),
  ];
  const totals: Section = {
    kind: 'totals',
    title: countsText(entry),
    remarks: isApart || isUnknown ? work : [failures, ...work],
    blocks,
  };
  return isApart ? [totals, { kind: 'totals', mark: 'violated', title: failures, remarks: [], blocks: [] }] : [totals];
}

function coverageSections(summary: SearchSummary): readonly Section[] {
  const { cells, phases, faults, mixes, sometimes } = summary.coverage;
  const columns = Object.entries(phases).flatMap(([role, seen]) => Object.keys(seen).map((phase) => ({ role, phase })));
  // A systematic search is measured by its calls.
  const rows = Object.entries(summary.strategy === 'systematic' ? {} : cells).map(([kind, byRole]) => [
    kind,
    ...columns.map(({ role, phase }) => {
      const { felt = 0, planned = 0 } = byRole[role]?.[phase] ?? {};
      return planned === 0 ? '–' : felt === planned ? grouped(felt) : `${felt} of ${planned}`;
    }),
  ]);
  const countRows = <K extends string>(
    all: Readonly<Record<string, Record<NoInfer<K>, number>>>,
    ...keys: K[]
  ): string[][] => Object.entries(all).map(([name, counts]) => [name, ...keys.map((key) => grouped(counts[key]))]);
  return [
    plainSection('Not tested', listBlock('', gapTexts(summary), [])),
    plainSection(
      'Coverage: faults that had an effect, by role and phase',
      tableBlock(['fault', ...columns.map(targetText)], rows),
    ),
    plainSection(
      'Statistics',
      tableBlock(['fault', 'scheduled', 'had no effect'], countRows(faults, 'planned', 'ineffective')),
      tableBlock(['fault mix', 'runs', 'operations started', 'completed'], countRows(mixes, 'runs', 'begun', 'ok')),
      tableBlock(['sometimes check', 'runs', 'runs that reached it'], countRows(sometimes, 'runs', 'held')),
    ),
  ];
}
