/** The outages of a search: that of a finding, and the table of all single failures. */
import { counted, grouped, length } from '../../explain/base/quantity.ts';
import { s } from '../../sim/base/time.ts';
import type { FailureOutage } from '../../sim/search/coverage/failure-outages.ts';
import type { Finding, SearchSummary } from '../../sim/search/results/summary.ts';
import { listBlock, tableBlock, type Block, type Section } from '../model/report.ts';
import { outageText } from '../summary/outage-text.ts';
import { percent } from '../summary/tables.ts';
import { firstLines } from './brief-lists.ts';

const MAX_ROWS = 8;

/** Returns the line that accepts outages of this length, with a margin for other seeds. */
function acceptingLine(lengthUs: number, recoveryUs: number | undefined): string {
  const seconds = 5 * Math.ceil((1.1 * lengthUs + s(2)) / s(5));
  // The deadline of a fault that never heals counts from its start, so it must cover the outage.
  const deadline = recoveryUs === undefined ? '' : `within ${Math.max(seconds, Math.ceil(recoveryUs / s(1)))}s, `;
  return `recovery: ${deadline}outages up to ${seconds}s`;
}

/** The advice covers the longest outage of the search that has ended by itself, so that one edit suffices. */
export function outageBlock({ outage }: Finding, { coverage }: SearchSummary, isDesign = false): Block {
  if (outage === undefined) return listBlock('outage', []);
  const ended = [outage, ...(coverage.outages ?? []).flatMap((one) => one.outage ?? [])].filter(
    ({ end }) => end === 'by itself',
  );
  const line = acceptingLine(Math.max(...ended.map(({ lengthUs }) => lengthUs)), outage.recoveryUs);
  const advice = isDesign && outage.end === 'by itself' ? [`to accept it, write \`${line}\` under \`checks\``] : [];
  const given = outage.faultUs === undefined ? '' : `if the fault lasts ${length(outage.faultUs)}: `;
  return listBlock('outage', [outageText(outage).replace('outage of ', given), ...advice]);
}

/** States the faults under which the SLOs were judged, and how often they were missed under the others. */
export function sloLimitTexts({ restrictions, coverage, from }: SearchSummary): readonly string[] {
  const limit = restrictions?.maxSloFailures;
  if (limit === undefined || from !== undefined) return [];
  const failures = limit === 1 ? 'one machine, link or zone fails' : `up to ${limit} machines, links or zones fail`;
  const misses = (coverage.reasons ?? []).filter(({ code }) => code === 'several-failures');
  const listed = misses.map(({ text, runs }) => `${text} in ${counted(runs, 'schedule')}`).join(', and ');
  const others =
    misses.length === 0 ? [] : [`under other faults, ${listed}; \`limits: { slo failures: any }\` fails those too`];
  return [`while ${failures}`, ...others];
}

const FAILURES: Readonly<Record<string, string>> = {
  isolate: 'isolation of',
  'partition-partial': 'cut from',
  'zone-outage': 'outage of',
};

function cellsOf({
  target,
  kind,
  check,
  outage,
  endedBy,
}: Required<Pick<FailureOutage, 'outage'>> & FailureOutage): string[] {
  const isOver = outage.end === 'by itself';
  return [
    `${FAILURES[kind] ?? `${kind} of`} ${target}`,
    `${isOver ? '' : 'over '}${length(outage.lengthUs)}`,
    `${percent(outage.share, 0)} miss ${check}`,
    isOver ? (endedBy ?? 'timeouts and retries') : 'nothing while the fault lasts',
    isOver ? grouped(outage.perMonth) : '–',
  ];
}

const HEADS = ['failure', 'outage', 'effect', 'ended by', 'affordable a month'];

/** Lists the worst failure of each machine, link and zone that has caused an outage. */
export function outageSections({ coverage: { outages = [] } }: SearchSummary): readonly Section[] {
  if (outages.length === 0) return [];
  const harmful = outages
    .flatMap(({ outage, ...failure }) => (outage === undefined ? [] : { ...failure, outage }))
    .toSorted(
      ({ outage: a }, { outage: b }) =>
        Number(a.end === 'by itself') - Number(b.end === 'by itself') || b.lengthUs - a.lengthUs,
    );
  const rows = [...Map.groupBy(harmful, ({ target }) => target).values()].flatMap((all) =>
    all.slice(0, 1).map(cellsOf),
  );
  const widths = HEADS.map((_, i) => Math.max(...[HEADS, ...rows].map((row) => row[i]?.length ?? 0)));
  const lines = [HEADS, ...rows].map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  const milder = harmful.length - rows.length;
  const notes = milder === 0 ? [] : [`and ${counted(milder, 'milder failure')} in the same places`];
  const table = {
    ...tableBlock(HEADS, harmful.map(cellsOf)),
    brief: rows.length === 0 ? [] : [...firstLines(lines, MAX_ROWS + 1, 'more in the search report'), ...notes],
  };
  const remarks = [`${harmful.length === 0 ? 'none' : harmful.length} caused an outage`];
  return [{ kind: 'other', title: `${counted(outages.length, 'single failure')} tried`, remarks, blocks: [table] }];
}
