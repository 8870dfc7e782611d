/** The report of an exploration of event orders: the violated checks with their orders, and the coverage. */
import { NO_CHECKS } from '../../sim/base/diagnostics/vacuity.ts';
import type { OrderFinding } from '../../sim/search/orders/order-finding.ts';
import type { OrderSummary } from '../../sim/search/orders/explore-orders.ts';
import { counted, grouped, length } from '../../explain/base/quantity.ts';
import {
  caveatBlock,
  listBlock,
  literalBlock,
  textBlock,
  untested,
  type Outline,
  type Report,
  type Section,
} from '../model/report.ts';
import { acceptanceSection, reviewed, searchGapBlock, warningSection } from '../model/warning-sections.ts';
import { firstLines, joinedBlock } from './brief-lists.ts';
import { momentText, noVerdictBlocks } from './finding-text.ts';
import { fixedDrawsText } from './fixed-draws.ts';
import type { OrderEntry, OrderFindingEntry, OrderReport } from './order-entry.ts';
import { statusOfCounts, undecidedChecks, unreachedChecks } from './search-outline.ts';

/** Formats the counts of verdicts: `1,000 orders (pct, depth 3): 988 held, 12 violated`. */
function orderCountsText({
  runs,
  strategy,
  held,
  violated,
  undecided,
  unjudged,
  broke,
  safetyOnly,
}: OrderSummary): string {
  const parts = Object.entries({
    held,
    violated,
    undecided,
    'not evaluated': unjudged,
    'ended with an error': broke,
  }).flatMap(([word, n]) => (n === 0 ? [] : [`${grouped(n)} ${word}`]));
  const scope = safetyOnly.length === 0 ? '' : ', liveness not checked';
  return `${counted(runs, 'order')} (${strategy}): ${parts.join(', ') || 'nothing ran'}${scope}`;
}

/** Formats the totals: `1 violated check`, `3.3 min virtual`, `512 decisions in the longest run`. */
const orderWorkTexts = ({ findings, virtualTime, mostChoices, states }: OrderReport): string[] => [
  findings.length === 0 ? 'no failures' : counted(findings.length, 'violated check', 'violated checks'),
  `${length(virtualTime)} virtual`,
  `${counted(mostChoices, 'decision')} in the longest run`,
  ...(states === undefined ? [] : [`${counted(states, 'distinct state')}`]),
];

/** States whether the exploration covered all orders and, if not, why. */
function completenessText(summary: OrderSummary): string {
  const { complete, everyOrder, ended, rules, mostChoices, strategy } = summary;
  if (complete)
    return `complete: every order that the rules allow was explored, up to equivalence${earlyText(summary)}`;
  const fixed = fixedDrawsText(summary);
  if (everyOrder === true) return `not complete: every order was explored, but ${fixed}`;
  const why: Record<OrderSummary['ended'], string> = {
    exhausted: 'every order within the bounds was explored, but more orders exist beyond them',
    runs: strategy.startsWith('exhaustive')
      ? 'unexplored orders remain'
      : 'orders were sampled at random, not enumerated',
    bail: 'stopped at the first failure',
    stopped: 'stopped early',
  };
  const cut =
    mostChoices >= rules.choices ? `; only the first ${grouped(rules.choices)} decisions of a run are explored` : '';
  return `not complete: ${why[ended]}${cut}${boundText(summary)}${fixed === undefined ? '' : `; ${fixed}`}`;
}

/** States the simplification of `timers: 'clock'`, if latencies can vary. */
const earlyText = ({ rules: { timers, latency } }: OrderSummary): string =>
  timers === 'clock' && latency.atLeast !== latency.atMost
    ? ', with each message as early as its order allows; --timers node also delays the timers that it starts'
    : '';

/**
 * Describes PCT's guarantee: one run finds a bug of depth d with probability at least 1 / (n · k^(d−1)). n and k are
 * the largest numbers of chains and decisions in any run.
 */
function boundText({ strategy, mostChains, mostChoices }: OrderSummary): string {
  const [, depth] = /^pct, depth (\d+)$/.exec(strategy) ?? [];
  if (depth === undefined || mostChoices === 0) return '';
  const odds = Math.max(1, mostChains) * mostChoices ** (Number(depth) - 1);
  const text = Number.isSafeInteger(odds) ? grouped(odds) : odds.toExponential(0);
  return `; each run finds a bug of depth ${depth} with a probability of at least 1 in ${text}`;
}

/** Formats the rules: `timers: clock, latency 0 µs to 50 ms, 1 drop, 0 duplicates, at most 1,000 decisions`. */
function rulesText({ rules }: OrderSummary): string {
  const { timers, latency, drops, duplicates, choices, randomValues = 0 } = rules;
  const { atLeast, atMost } = latency;
  const flight = atMost === undefined ? `${length(atLeast)} or more` : `${length(atLeast)} to ${length(atMost)}`;
  return [
    `timers: ${timers}`,
    `latency ${flight}`,
    counted(drops, 'drop'),
    counted(duplicates, 'duplicate'),
    ...(randomValues < 2 ? [] : [`random choices among up to ${grouped(randomValues)} values`]),
    `at most ${counted(choices, 'decision')}`,
  ].join(', ');
}

/** Formats the number of decisions that deviate from the default order. */
const deviationsText = ({ deviations }: OrderFinding): string =>
  deviations.length === 0 ? 'fails in the default order, without deviations' : counted(deviations.length, 'deviation');

const NO_REPRO_TEXT = 'no repro file, because the run ends with an error; repeat the search to reproduce it';
const MAX_DEVIATIONS = 8;

function findingSection(
  { finding, replayCommand, page, pagePath }: OrderFindingEntry,
  { seed, runs }: OrderReport,
): Section {
  const order = [deviationsText(finding), ...finding.deviations];
  return {
    kind: 'finding',
    mark: 'violated',
    title: finding.property,
    remarks: [`seed ${seed}`, momentText(finding), `in ${grouped(finding.count)} of ${counted(runs, 'order')}`],
    page,
    blocks: [
      textBlock(finding.message),
      listBlock('order', order, firstLines(order, MAX_DEVIATIONS + 1)),
      replayCommand === undefined ? listBlock('replay', NO_REPRO_TEXT) : literalBlock('replay', replayCommand),
      literalBlock('report', page, [pagePath ?? []].flat()),
    ],
  };
}

export function orderReport({ summary, findings, notices = [], policy }: OrderEntry): Report {
  const { scenario, question, seed, schedule, reasons, safetyOnly, neverHappened } = summary;
  const advice = 'use --liveness to check liveness too';
  const unreviewed: Outline = {
    status: statusOfCounts(summary) ?? (summary.runs === 0 ? 'empty' : 'passed'),
    findings: findings.map(({ finding: { property: check, message, violation } }) => ({ check, message, violation })),
    warnings: [...(summary.lacksChecks ? [NO_CHECKS] : []), ...notices, ...(summary.actorWarnings ?? [])],
    untested: [
      ...undecidedChecks(reasons),
      ...unreachedChecks(neverHappened),
      ...safetyOnly.map((check) => untested('excluded', check, advice)),
    ],
  };
  const outline = reviewed(unreviewed, policy);
  const blocks = [
    listBlock('question', question, []),
    listBlock('settings', `seed ${seed}; ${counted(schedule.length, 'fault')} in every run`, []),
    searchGapBlock(outline),
    ...noVerdictBlocks(reasons, 'order'),
    (summary.complete ? listBlock : caveatBlock)('coverage', completenessText(summary)),
    caveatBlock('not evaluated', safetyOnly.length === 0 ? [] : `${safetyOnly.join(', ')}: ${advice}`),
    listBlock('rules', rulesText(summary)),
    joinedBlock('never reached', neverHappened),
  ];
  const totals: Section = { kind: 'totals', title: orderCountsText(summary), remarks: orderWorkTexts(summary), blocks };
  const sections = [
    ...findings.map((one) => findingSection(one, summary)),
    warningSection(outline),
    acceptanceSection(outline, scenario),
    totals,
  ];
  return { outline, title: `orders: ${scenario}`, sections };
}
