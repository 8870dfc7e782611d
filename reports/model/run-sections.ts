/** The sections of the report of a run that every format has. run-details.ts adds those for documents. */
import { untabbed } from '../../explain/base/printable.ts';
import { counted, instant } from '../../explain/base/quantity.ts';
import { faultRole, withoutLabel } from '../../explain/facts/fault-role.ts';
import { faultWindow, withEnd, withTiming } from '../../explain/facts/fault-window.ts';
import { experimentOf, failureText, headline, locatedSentence } from '../../explain/facts/headline.ts';
import { datedHeadline } from '../../explain/trace/dated-headline.ts';
import { exitsOf, type ProgramExit } from '../../explain/facts/program-exits.ts';
import { errorLinesIn, stderrExcerpt } from '../../explain/facts/stderr-excerpt.ts';
import { stepsOf, type Step } from '../../explain/trace/steps.ts';
import { preparedRowTexts } from '../../sim/base/prepared-row.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import type { PrintedLine } from '../../sim/world/recording/output.ts';
import { evidenceLines } from '../evidence/text.ts';
import { hasPrograms } from '../../explain/base/programs.ts';
import { checkTexts } from '../summary/check-texts.ts';
import { maelstromMetrics } from '../views/maelstrom-metrics.ts';
import { nodeMetricRows, UNKNOWN } from '../views/node-metrics-table.ts';
import { usesGo, versionsText } from '../views/versions.ts';
import { isBroken, seedOf, type ReportEntry, type RunEntry } from './entry.ts';
import {
  listBlock,
  literalBlock,
  plainSection,
  tableBlock,
  type Block,
  type Row,
  type Section,
  type StepRow,
} from './report.ts';
import { acceptanceSection } from './warning-sections.ts';

/** Returns the final metrics that each node knows, which are shown for every outcome. A summary has the hit rates. */
function metricRows({ result }: RunEntry, hasSummary: boolean): Row[] {
  const lines = nodeMetricRows(result).flatMap(({ node, metrics }) => {
    const shown = metrics.filter(([name, value]) => value !== UNKNOWN && !(hasSummary && name === 'hit ratio'));
    const type = result.components?.find(({ instances }) => instances.includes(node))?.type ?? node;
    const label = node.startsWith(type) ? node : `${node} (${type})`;
    return shown.length === 0 ? [] : `${label}: ${shown.map(([name, value]) => `${name} = ${value}`).join(', ')}`;
  });
  return lines.map((line, i) => [i === 0 ? 'metrics' : '', line]);
}

function maelstromRows(result: RunResult): Row[] {
  const metrics = maelstromMetrics(result);
  const width = Math.max(...metrics.map(({ name }) => name.length));
  return metrics.map(({ name, value }, i) => [i === 0 ? 'metrics' : '', `${name.padEnd(width)}  ${value}`]);
}

/** Explains every violated and undecided check, the leading one first. */
function checkBlocks({ result }: RunEntry): Block[] {
  const reported = datedHeadline(result);
  if (reported.verdict === undefined) return [listBlock('why', reported.sentence)];
  const others = result.verdicts.filter((verdict) => verdict.status !== 'held' && verdict !== reported.verdict);
  return [reported.verdict, ...others].map((verdict) => {
    const at = verdict === reported.verdict && reported.at !== undefined ? ` ${failureText(reported)}`.trimEnd() : '';
    return listBlock(verdict.status, [verdict.check + at, ...checkTexts(verdict, locatedSentence(result, verdict))]);
  });
}

type PrintedStep = Pick<Step, 'at' | 'text' | 'briefText' | 'changes' | 'source' | 'excerpt' | 'isDecisive'>;

/** Returns the steps and `calls` in order. The check's message precedes them, so the violation does not repeat it. */
export const stepRows = (result: RunResult, calls: readonly PrintedStep[] = []): StepRow[] =>
  [...stepsOf(result), ...calls]
    .sort((a, b) => a.at - b.at)
    .map(({ at, text, briefText = text, source, excerpt, changes = [], isDecisive }: PrintedStep) => ({
      time: instant(at),
      text: isDecisive ? `▶ point of no return: ${briefText}` : briefText,
      source,
      changes,
      ...(excerpt && { excerpt }),
    }));

const stepSection = (rows: readonly StepRow[]): Section => plainSection('What happened', { style: 'steps', rows });

/** Answers the question of a passing scenario with its numbers, beside those of the scenario that it fixes. */
function answerSection({ result, contrast }: RunEntry): Section {
  if (contrast === undefined) return plainSection('Answer');
  return plainSection(
    'Answer',
    listBlock('question', result.question),
    ...contrast.checks.map(({ check, here, there }) =>
      listBlock('check', [check, `✓ here: ${here}`, `✗ ${contrast.scenario}: ${there}`]),
    ),
  );
}

/** Returns the scenario's own explanation, which describes its expected outcome, and the related scenarios. */
const lessonSection = ({ explanation, fixedBy, fixes }: RunResult): Section =>
  plainSection(
    'Explanation',
    listBlock('why', explanation || []),
    listBlock('fixed by', fixedBy?.join(', ') || []),
    listBlock('fixes', fixes?.join(', ') || []),
  );

const endedRow = ({ node, at, text }: ProgramExit): Row => ['ended', `${node}  at ${instant(at)} with ${text}`];

/**
 * Returns the last error of each program that exited early, because a check may have held only because the program did
 * nothing.
 */
function endedRows({ result }: RunEntry): Row[] {
  const complaints = errorLinesIn(result);
  const exits = exitsOf(result);
  const ended = result.nodes.filter(({ phase }) => phase === 'ended');
  return ended.flatMap(({ id }): Row[] => {
    const exit = exits.findLast(({ node, code }) => node === id && code !== 0);
    if (exit !== undefined) return [endedRow(exit)];
    const last = complaints.findLast(({ node }) => node === id);
    return last === undefined ? [] : [['ended', `${id}  ${untabbed(last.text)}`]];
  });
}

/** Returns the first failure of each program whose exit is not among the steps. */
function otherExitRows(result: RunResult): Row[] {
  const failures = exitsOf(result).filter(({ code }) => code !== 0);
  const isReported = ({ node, at }: ProgramExit): boolean =>
    stepsOf(result).some((step) => step.kind === 'note' && step.node === node && step.at === at);
  return result.nodes.flatMap(({ id }) => {
    const own = failures.filter(({ node }) => node === id);
    return own.some(isReported) ? [] : own.slice(0, 1).map(endedRow);
  });
}

const printedText = ({ at, node, text }: PrintedLine): string =>
  `${instant(at).padStart(12)}  ${node}  ${untabbed(text)}`;

const stderrRows = (result: RunResult): Row[] => stderrExcerpt(result).map((line) => ['stderr', printedText(line)]);

const MAX_OUTPUT_LINES = 50;

/** Returns the last lines that actors have printed, except those that `steps` quote. Programs print too much for that. */
function outputSection(result: RunResult, steps: readonly StepRow[]): Section {
  const { lines: all = [], omitted = 0 } = hasPrograms(result) ? {} : (result.output ?? {});
  const isQuoted = ({ at, stream, text }: PrintedLine): boolean =>
    steps.some(({ time, changes }) => time === instant(at) && changes.includes(`“${stream}: ${text}”`));
  const lines = all.filter((line) => !isQuoted(line));
  const shown = lines.slice(-MAX_OUTPUT_LINES).map((line): Row => [line.stream, printedText(line)]);
  const earlier = omitted + lines.length - shown.length;
  const note: Row[] = earlier === 0 ? [] : [['output', `${counted(earlier, 'earlier line')} omitted; --json has more`]];
  return rowSection('Output', [...note, ...shown]);
}

const rowSection = (title: string, rows: readonly Row[]): Section => plainSection(title, { style: 'rows', rows });

function faultSection({ result, necessity = [], docker }: RunEntry): Section {
  const summary = datedHeadline(result);
  const effectOf = ({ effects }: FaultOutcome): string =>
    effects === 0 ? 'had no effect' : `affected ${counted(effects, 'event')}`;
  const rows = result.faults.map((fault) => {
    const known = necessity.find(({ id }) => id === fault.id);
    const role = faultRole(withEnd(fault, result), summary);
    const text = withTiming({ text: fault.text, timing: fault.timing ?? known?.timing });
    const cells = [
      fault.id,
      text,
      faultWindow(fault, result),
      effectOf(fault),
      role.inForce || fault.unneeded ? role.text : '',
    ];
    return necessity.length === 0 ? cells : [...cells, withoutLabel(known?.without)];
  });
  const when = summary.acknowledged === undefined ? 'at the failure' : 'from acknowledgement to loss';
  const heads = ['id', 'fault', 'window', 'effect', when, ...(necessity.length === 0 ? [] : ['without it'])];
  const brief = rows.map(
    (cells, i) => cells.slice(0, 4).join('  ') + (result.faults[i]?.unneeded ? '; fails without it too' : ''),
  );
  return plainSection('Faults', { ...tableBlock(heads, rows), label: 'fault', brief }, listBlock('docker', docker));
}

/** Returns the sections that explain the outcome of a run. The proof of an experiment has its own steps. */
export function explanationSections(
  entry: RunEntry,
  steps: readonly StepRow[] = stepRows(entry.result),
): readonly Section[] {
  const { result } = entry;
  const { verdict } = headline(result);
  const causes = [
    rowSection('Evidence', evidenceLines(result, verdict)),
    plainSection('Prepared rows', listBlock('prepared', preparedRowTexts(result))),
    faultSection(entry),
    plainSection('Defaults', listBlock('default', result.defaults ?? [])),
  ];
  if (experimentOf(verdict) !== undefined) return causes;
  const hasOutput = result.evidence?.events.some(({ kind }) => kind === 'output' || kind === 'exit');
  return [
    stepSection(steps),
    ...causes,
    rowSection('Programs', [
      ...otherExitRows(result),
      ...(hasOutput || !hasPrograms(result) ? [] : stderrRows(result)),
    ]),
  ];
}

/** A run with the expected outcome needs no explanation. `hasSummary` says that the caller prints the checks and a summary. */
export function runSections(entry: ReportEntry, hasSummary = false): readonly Section[] {
  const replay = [literalBlock('seed', seedOf(entry) || []), literalBlock('replay', entry.replayCommand)];
  if (isBroken(entry)) return [plainSection('Error', literalBlock('error', entry.error.split('\n')), ...replay)];
  const { result } = entry;
  const metrics = rowSection('Metrics', [...metricRows(entry, hasSummary), ...maelstromRows(result)]);
  const acceptance =
    result.review && (hasSummary || result.review.failsStrict)
      ? [acceptanceSection(result.review, result.scenario)]
      : [];
  if (result.expectation.met) {
    const steps = hasSummary && result.status === 'violated' ? stepRows(result) : undefined;
    return [
      ...(steps ? [stepSection(steps)] : []),
      ...(hasSummary ? [answerSection(entry), lessonSection(result)] : []),
      rowSection('Programs', endedRows(entry)),
      outputSection(result, steps ?? []),
      ...acceptance,
      metrics,
    ];
  }
  const hasVersions = result.nodes.some(({ service }) => service !== undefined) || usesGo(result);
  return [
    plainSection('Checks', ...(hasSummary ? [] : checkBlocks(entry))),
    ...explanationSections(entry),
    outputSection(result, stepRows(result)),
    plainSection(
      'Replay',
      listBlock('versions', hasVersions ? versionsText(result) : []),
      ...replay,
      literalBlock('report', entry.pagePath ?? entry.page),
    ),
    metrics,
  ];
}
