/** The section of a search's report about one failure: its example, and its further triggers. */
import { preparedRowTexts } from '../../sim/base/prepared-row.ts';
import { withoutLabel } from '../../explain/facts/fault-role.ts';
import { withTiming } from '../../explain/facts/fault-window.ts';
import { brief, withSourceLine } from '../../explain/facts/headline.ts';
import { isSloMiss, kindKey } from '../../sim/search/results/groups.ts';
import type { Finding, SearchSummary } from '../../sim/search/results/summary.ts';
import {
  caveatBlock,
  listBlock,
  literalBlock,
  snippetBlock,
  tableBlock,
  textBlock,
  verboseOnly,
  type Block,
  type Section,
} from '../model/report.ts';
import { dockerTexts } from '../views/docker-terms.ts';
import { firstLines, joinedBlock } from './brief-lists.ts';
import {
  endedText,
  momentText,
  originText,
  permanenceText,
  recoveryText,
  seedText,
  shrinkText,
  sourceLineOf,
  UNHEALED_TEXT,
  whenText,
  withoutText,
} from './finding-text.ts';
import { barsOf, noReturnText, POINT_HEADS, pointCells, spanText } from './inevitability-text.ts';
import { acceptanceOf } from './known-texts.ts';
import { outageBlock } from './outage-texts.ts';
import { regressionOf } from './regression-text.ts';
import type { FindingEntry, SearchEntry } from './search-entry.ts';
import type { GroupEntry } from './failure-groups.ts';
import { timingNeedText, timingTexts } from './timing-texts.ts';
import { triggerBlocks } from './trigger-table.ts';

const TOLERANCES_HINT = 'other schedules may fail with less; search with --tolerances to measure that';

/** The number of examples that the terminal shows in full. */
const MAX_EXAMPLES = 3;
/** The number of `accept` lines that it shows for one failure. */
const MAX_ENTRIES = 3;
/** The lines of steps and evidence that its examples may have together, unless the first has more. */
const MAX_LINES = 70;

/** Beside a worse failure, missed SLOs are only a table in the terminal. */
export function findingSections(groups: readonly GroupEntry[], search: SearchEntry): readonly Section[] {
  let lines = 0;
  return groups.map((group, i) => {
    const { finding, steps = [], evidence = [] } = group.example;
    lines += steps.reduce((sum, { changes }) => sum + 1 + changes.length, evidence.length);
    return findingSection(group, i === 0 || (i < MAX_EXAMPLES && lines <= MAX_LINES && !isSloMiss(finding)), search);
  });
}

function findingSection(group: GroupEntry, isFull: boolean, search: SearchEntry): Section {
  const { summary, isForTest = false, isMerged = false } = search;
  const { id, title, example, entries } = group;
  const { finding, replayCommand, page, pagePath, steps = [], evidence = [] } = example;
  const source = sourceLineOf(evidence);
  const details = (...blocks: readonly Block[]): readonly Block[] =>
    isFull ? blocks : blocks.map((block) => ({ ...block, brief: [], terse: [] }));
  const note = caveatBlock('note', endedText(finding, { isForTest }));
  const remarks = [
    momentText(finding),
    ...((entries.length === 1 && !summary.stoppedEarly) || finding.experiment ? [originText(finding)] : []),
  ];
  return {
    kind: 'finding',
    mark: 'violated',
    id,
    title,
    remarks: [`seed ${seedText(finding)}`, ...remarks],
    ...(!isMerged && { terseRemarks: remarks }),
    page,
    blocks: [
      {
        ...textBlock(withSourceLine(finding.message, source)),
        brief: [withSourceLine(brief(finding.message, source !== undefined), source)],
      },
      ...details({ style: 'steps', rows: steps }, { style: 'rows', rows: evidence }),
      listBlock('prepared', preparedRowTexts(finding.repro)),
      joinedBlock('also in', finding.experiment?.otherRoutes ?? []),
      joinedBlock('new data', finding.experiment?.newData ?? []),
      outageBlock(finding, summary, example.isDesign),
      ...details(listBlock('recovery', recoveryText(finding))),
      ...details(listBlock('default', finding.defaults ?? [])),
      literalBlock('replay', replayCommand),
      verboseOnly(literalBlock('retest', example.retestCommand)),
      literalBlock('remedy', example.remediesCommand),
      literalBlock('report', page, [pagePath ?? []].flat()),
      ...faultBlocks(finding),
      ...(example.isCompose ? [] : assumptionBlocks(example, isForTest)),
      ...details(
        verboseOnly(listBlock('docker', example.isCompose ? dockerTexts(finding.schedule) : [])),
        ...inevitabilityBlocks(finding),
        finding.minimising.ended === 'done' ? verboseOnly(note) : note,
        verboseOnly(snippetBlock('test', regressionOf(finding, { ...example, isForTest }))),
      ),
      ...joinedViolations(group),
      ...triggerBlocks(group),
      verboseOnly(acceptBlock(group, summary, isForTest)),
    ],
  };
}

/** Names the bad timing and the permanent faults that an example needs, which its scenario could assume away. */
function assumptionBlocks(example: FindingEntry, isForTest: boolean): readonly Block[] {
  const { finding, canMeasureTolerances } = example;
  return [
    { ...listBlock('timing', timingTexts(finding, example)), terse: finding.timing?.map(timingNeedText) ?? [] },
    verboseOnly(listBlock('hint', finding.timing && !isForTest && canMeasureTolerances ? TOLERANCES_HINT : [])),
    { ...caveatBlock('unhealed', permanenceText(finding, example)), terse: finding.neverHeals ? [UNHEALED_TEXT] : [] },
  ];
}

/** Describes the other violations of a group: first those of the example, and then those that only other repros show. */
function joinedViolations({ entries, checks, example: { finding: example } }: GroupEntry): readonly Block[] {
  const sentence = (text: string): Block => listBlock('also', text, [brief(text, true)]);
  const own = example.alsoViolates?.filter(({ property }) => checks.includes(property)) ?? [];
  const shown = [example, ...own].map(kindKey);
  // The table of triggers names the SLOs that other repros miss.
  const others = entries.filter(({ finding }) => !shown.includes(kindKey(finding)) && !isSloMiss(finding));
  return [
    ...own.map(({ property, message }) => sentence(`violates “${property}”: ${message}`)),
    ...[...Map.groupBy(others, ({ finding }) => kindKey(finding)).values()].flatMap((alike) => {
      const { finding, replayCommand } = alike[0] as FindingEntry;
      return [
        sentence(`another run violates “${finding.property}”: ${finding.message}`),
        literalBlock('replay', replayCommand),
      ];
    }),
  ];
}

function acceptBlock({ entries, example: { finding } }: GroupEntry, summary: SearchSummary, isForTest: boolean): Block {
  const snippet = acceptanceOf(
    entries.map((one) => one.finding),
    summary,
  );
  if (snippet === undefined) {
    const isOutOfRuns = finding.minimising.ended === 'budget' && finding.patterns !== undefined;
    return listBlock(
      'accept',
      isOutOfRuns
        ? `finding the faults for its entry needs shrinking with a larger ${isForTest ? 'budget, which only the command has' : '--budget'}`
        : [],
    );
  }
  // The last line is a comment, so that it can be pasted with the others.
  const shown = firstLines(snippet.lines, MAX_ENTRIES, 'more in the search report').map((line, i) =>
    line === snippet.lines[i] ? line : `# ${line}`,
  );
  return { ...snippetBlock('accept', snippet), brief: [`${snippet.advice}:`, ...shown] };
}

function faultBlocks(finding: Finding): readonly Block[] {
  const { necessity, schedule, drawn } = finding;
  const shrink = shrinkText(finding);
  if (necessity.length === 0) {
    if (finding.faultsUnknown === true || (finding.experiment ?? finding.repro?.limited?.choices) !== undefined)
      return [];
    const words =
      schedule.length === 0 ? 'fails without any fault' : 'the search did not test which of them are needed';
    return [listBlock('faults', drawn.length === 0 ? words : `${shrink}   ${words}`)];
  }
  const width = Math.max(...necessity.map(({ id, text }) => `${id} ${text}`.length));
  const lines = necessity.flatMap((fault, i) => {
    const lead = (i === 0 ? shrink : '').padEnd(shrink.length + 3);
    const line = `${lead}${`${fault.id} ${fault.text}`.padEnd(width)}  ${whenText(fault)}  ${withoutText(fault)}`;
    return fault.timing === undefined ? line : [line, ' '.repeat(lead.length + fault.id.length + 1) + fault.timing];
  });
  const rows = necessity.map((one) => [
    `${one.id} ${withTiming(one)}`,
    whenText(one),
    withoutLabel(one.without, one.isKnown),
  ]);
  return [listBlock('faults', shrink, lines), tableBlock(['fault', 'when', 'without it'], rows)];
}

function inevitabilityBlocks({ inevitability: future }: Finding): readonly Block[] {
  if (future === undefined) return [];
  return [
    listBlock('resample', [`${barsOf(future)}  ${noReturnText(future)}`, spanText(future)]),
    { style: 'table', heads: POINT_HEADS, rows: future.points.map(pointCells), curve: future.points },
  ];
}
