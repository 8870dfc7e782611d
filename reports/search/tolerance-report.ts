/** The status and the sections of a measurement of tolerances. An amount without a failure is evidence, and never called safe. */
import { counted, grouped } from '../../explain/base/quantity.ts';
import { brief } from '../../explain/facts/headline.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { needsBound } from '../../sim/base/timing-kinds.ts';
import type { Finding, SearchSummary } from '../../sim/search/results/summary.ts';
import type { Tolerance, Tolerances } from '../../sim/search/results/tolerance.ts';
import { listBlock, literalBlock, textBlock, untested } from '../model/report.ts';
import type { Block, ReportStatus, Scale, ScaleMark, Section } from '../model/report.ts';
import { joinedBlock } from './brief-lists.ts';
import { changedTexts, momentText } from './finding-text.ts';
import { hasOccurred } from './known-texts.ts';
import type { SearchEntry } from './search-entry.ts';
import { amountText, assumptionLine, needText, TIMING_NAMES } from './timing-texts.ts';

const REASONS: Readonly<Record<NonNullable<Tolerance['notTested']>, string>> = {
  excluded: 'the profiles or the limits exclude its faults',
  'no-wall-clock': 'no node was seen to read its wall clock',
  'no-fault': 'no evaluated schedule had such a fault with an effect',
  'no-verdict': 'no schedule could be evaluated',
  stopped: 'the measurement ended first',
};

const toleranceOf = ({ index }: Finding, { tolerances }: SearchSummary): Tolerance | undefined =>
  tolerances?.kinds.find(({ failed }) => failed?.index === index);

/** Every finding fails its search, unless it needs more bad timing than the scenario assumes. */
export const failsSearch = (finding: Finding, summary: SearchSummary): boolean =>
  toleranceOf(finding, summary)?.failed?.isWithinAssumptions ?? true;

export function toleranceStatus(summary: SearchSummary, isInterrupted: boolean): ReportStatus {
  if (summary.findings.some((finding) => failsSearch(finding, summary))) return 'failed';
  if (isInterrupted) return 'interrupted';
  return summary.tolerances?.kinds.some(({ notTested }) => notTested === undefined) ? 'passed' : 'undecided';
}

export const untestedTolerances = ({ kinds }: Tolerances): readonly Warning[] =>
  kinds.flatMap(({ kind, notTested }) =>
    notTested ? untested(notTested, TIMING_NAMES[kind], REASONS[notTested]) : [],
  );

export const exampleSections = ({ summary, findings }: SearchEntry): readonly Section[] =>
  findings.map(({ finding, replayCommand, retestCommand, page, pagePath, steps = [], isDesign = false }) => {
    const { kind, failed, suggested } = toleranceOf(finding, summary) ?? {};
    const isFailure = failsSearch(finding, summary);
    const need = kind && failed && `with ${needText(kind, failed.amount)}`;
    return {
      ...(isFailure ? { kind: 'finding', mark: 'violated' } : { kind: 'other' }),
      title: finding.property,
      remarks: [
        `fails ${need ?? 'without bad timing'}`,
        momentText(finding),
        counted(finding.schedule.length, 'fault'),
      ],
      page,
      blocks: [
        { ...textBlock(finding.message), brief: [brief(finding.message, false)] },
        { style: 'steps', rows: steps, brief: [] },
        literalBlock('replay', replayCommand),
        literalBlock('retest', isFailure ? retestCommand : undefined),
        literalBlock('assume', kind && suggested ? assumptionLine(kind, suggested, isDesign) : undefined),
        literalBlock('report', page, [pagePath ?? []].flat()),
      ],
    };
  });

/** Returns the texts about the failing amount, the passing search and the assumption. Each may be empty. */
function cellsOf({ kind, failed, noFailure, notTested }: Tolerance, summary: SearchSummary): readonly string[] {
  const assumed = summary.restrictions?.timing?.[kind];
  const noun = summary.known?.entries.some(hasOccurred) ? 'new failure' : 'failure';
  const isRefuted = failed?.isWithinAssumptions === true;
  const evidence =
    noFailure &&
    `no ${noun} in ${counted(noFailure.schedules, 'schedule')} up to ${amountText(kind, noFailure.amount)} (${grouped(noFailure.reached)} reached it)`;
  return [
    failed ? `fails at ${amountText(kind, failed.amount)} (${failed.check})` : '',
    notTested ? `not tested: ${REASONS[notTested]}` : (evidence ?? ''),
    assumed === undefined ? '' : `assumed ≤ ${amountText(kind, assumed)}${isRefuted ? ', and fails within that' : ''}`,
  ];
}

/** The axis is logarithmic, and has a tick at each power of ten. */
function scaleOf({ kind, failed, noFailure }: Tolerance, assumed: number | undefined): Scale {
  const [first, last] = kind === 'drift' ? [1, 6] : [3, 8];
  const mark = (amount: number): ScaleMark => ({
    position: Math.min(1, Math.max(0, (Math.log10(amount) - first) / (last - first))),
    text: amountText(kind, amount),
  });
  return {
    label: TIMING_NAMES[kind],
    ticks: Array.from({ length: last - first }, (_, i) => mark(10 ** (first + i))),
    noFailure: noFailure && mark(noFailure.amount),
    failed: failed && mark(failed.amount),
    assumed: assumed === undefined ? undefined : mark(assumed),
  };
}

function tableOf(kinds: readonly Tolerance[], summary: SearchSummary): Block {
  const assumed = summary.restrictions?.timing ?? {};
  const rows = kinds.map((one) => [TIMING_NAMES[one.kind], ...cellsOf(one, summary)]);
  const lines = rows.flatMap(([name = '', ...cells]) =>
    cells.filter(Boolean).map((text, i) => `${(i === 0 ? name : '').padEnd(15)} ${text}`),
  );
  const scales = kinds.filter(({ notTested }) => !notTested).map((one) => scaleOf(one, assumed[one.kind]));
  const heads = ['bad timing', 'smallest failure', 'evidence', 'assumption'];
  return { style: 'table', heads, rows, scales, brief: lines };
}

const UNTIMED = 'not measured, because a check fails without bad timing. Its retest command analyses that';
const BEYOND = 'none of these failures is within a declared assumption, so they do not fail the command';
const EVIDENCE =
  'a search without a failure is evidence, not proof: more --schedules may fail with less, and so may two kinds together';

function suggestionTexts(kinds: readonly Tolerance[], { restrictions }: SearchSummary): readonly string[] {
  const failing = kinds.filter((one) => needsBound(one, restrictions?.timing ?? {}));
  const open = failing.flatMap(({ kind, suggested }) => (suggested === undefined ? TIMING_NAMES[kind] : []));
  const texts: string[] = [];
  if (open.length < failing.length)
    texts.push(
      'an ordinary search has passed with all assume lines together. Kinds that break one check share its margin',
    );
  if (open.length > 0) texts.push(`no line for ${open.join(', ')}: no ordinary search has confirmed a bound`);
  return texts;
}

export function toleranceSection(entry: SearchEntry, tolerances: Tolerances): Section {
  const { summary } = entry;
  const { kinds, failsWithoutBadTiming, ignoredChecks } = tolerances;
  const hasPassed = toleranceStatus(summary, entry.extent?.interrupted === true) === 'passed';
  const settings = [`seed ${summary.seed}`, `profiles ${summary.profile.replaceAll('+', ', ')}`];
  return {
    kind: 'totals',
    title: 'tolerances',
    remarks: [counted(summary.schedules, 'schedule'), counted(summary.extraRuns, 'further run')],
    blocks: [
      failsWithoutBadTiming ? textBlock(UNTIMED) : tableOf(kinds, summary),
      joinedBlock(
        'ignored checks',
        ignoredChecks.filter((check) => summary.coverage.verdicts?.[check] !== undefined),
      ),
      listBlock('assumptions', suggestionTexts(kinds, summary)),
      listBlock('note', kinds.some(({ noFailure }) => noFailure) ? EVIDENCE : []),
      listBlock('verdict', kinds.some(({ failed }) => failed) && hasPassed ? BEYOND : []),
      listBlock('settings', [...settings, ...changedTexts(entry)].join('; '), []),
    ],
  };
}
