/** The section of a search's report about one finding. */
import { withoutLabel } from '../../explain/facts/fault-role.ts';
import { withTiming } from '../../explain/facts/fault-window.ts';
import { brief, withSourceLine } from '../../explain/facts/headline.ts';
import type { Finding, SearchSummary } from '../../sim/search/results/summary.ts';
import {
  caveatBlock,
  listBlock,
  literalBlock,
  snippetBlock,
  tableBlock,
  textBlock,
  type Block,
  type Section,
} from '../model/report.ts';
import { dockerTexts } from '../views/docker-terms.ts';
import { firstLines, joinedBlock } from './brief-lists.ts';
import {
  endedText,
  headingText,
  momentText,
  originText,
  otherTriggerTexts,
  recoveryText,
  seedText,
  shrinkText,
  sourceLineOf,
  whenText,
  withoutText,
} from './finding-text.ts';
import { barsOf, noReturnText, POINT_HEADS, pointCells, spanText } from './inevitability-text.ts';
import { acceptanceOf } from './known-texts.ts';
import { regressionOf } from './regression-text.ts';
import type { FindingEntry } from './search-entry.ts';

const MOST_TRIGGERS = 3;

export function findingSection(entry: FindingEntry, summary: SearchSummary): Section {
  const { finding, replayCommand, page, pagePath, steps = [], evidence = [] } = entry;
  const source = sourceLineOf(evidence);
  const others = otherTriggerTexts(finding);
  return {
    kind: 'finding',
    mark: 'violated',
    title: headingText(finding),
    remarks: [`seed ${seedText(finding)}`, momentText(finding), originText(finding)],
    page,
    blocks: [
      {
        ...textBlock(withSourceLine(finding.message, source)),
        brief: [withSourceLine(brief(finding.message, source !== undefined), source)],
      },
      { style: 'steps', rows: steps },
      { style: 'rows', rows: evidence },
      joinedBlock('also in', finding.experiment?.otherRoutes ?? []),
      joinedBlock('new data', finding.experiment?.newData ?? []),
      listBlock('recovery', recoveryText(finding)),
      literalBlock('replay', replayCommand),
      literalBlock('report', page, [pagePath ?? []].flat()),
      ...faultBlocks(finding),
      listBlock('docker', entry.isCompose ? dockerTexts(finding.schedule) : []),
      listBlock('also', others, firstLines(others, MOST_TRIGGERS)),
      ...inevitabilityBlocks(finding),
      caveatBlock('note', endedText(finding)),
      snippetBlock('test', regressionOf(finding, entry)),
      snippetBlock('accept', acceptanceOf(finding, summary)),
    ],
  };
}

function faultBlocks(finding: Finding): readonly Block[] {
  const { necessity, schedule, drawn } = finding;
  const shrink = shrinkText(finding);
  if (necessity.length === 0) {
    if (finding.faultsUnknown === true || finding.experiment !== undefined) return [];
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
