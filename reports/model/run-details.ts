/** The complete report of one run, with the code, the operations and the events around its failure. */
import { clipped } from '../../explain/base/printable.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { RunEntry } from './entry.ts';
import { failureInstants, headline, locatedSentence } from '../../explain/facts/headline.ts';
import { datedHeadline } from '../../explain/trace/dated-headline.ts';
import { explainOperations } from '../../explain/facts/operation-explanation.ts';
import { formatResponse, formatRequest } from '../../explain/base/operation-text.ts';
import { inScript } from '../base/markup.ts';
import { formatOutcome, outcomeOf } from '../views/outcome.ts';
import { counted, instant, length } from '../../explain/base/quantity.ts';
import { isRecorded, recordedWindowOf } from '../../explain/facts/recording.ts';
import { witnessOperations } from '../../explain/facts/witness-operations.ts';
import { rowText } from '../../explain/facts/row-text.ts';
import { versionsText } from '../views/versions.ts';
import { excerptsOf } from '../evidence/excerpts.ts';
import { logLine } from '../log/log-entries.ts';
import { hasPrograms } from '../../explain/base/programs.ts';
import { recordedLog } from '../log/recorded-log.ts';
import { checkTexts } from '../summary/check-texts.ts';
import { readerOf } from '../../explain/facts/trace-reader.ts';
import {
  listBlock,
  literalBlock,
  markOfStatus,
  plainSection,
  snippetBlock,
  tableBlock,
  textBlock,
  type Block,
  type Report,
  type Section,
} from './report.ts';
import { runOutline } from './run-outline.ts';
import { explanationSections, stepRows } from './run-sections.ts';
import { acceptanceSection, warningSection } from './warning-sections.ts';

const EVENTS_AROUND = 24;
/** These keep a report within the 65,536 characters of a GitHub issue. */
const MAX_EXCERPTS = 6;
const MAX_LINE = 300;

export function runReport(entry: RunEntry): Report {
  const { result, regression, repro } = entry;
  const { status, verdict } = headline(result);
  const outline = runOutline(entry);
  // `held` would look like a success, and `violated` like a failure.
  const outcome = status === markOfStatus(outline.status) ? status : outcomeOf(result);
  const keyCalls = (result.evidence?.events ?? [])
    .filter(({ isKey }) => isKey)
    .map(({ at, where, text, outcome: end }) => ({
      at,
      text: `${where} ${clipped(text, MAX_LINE)}${end ? `: ${clipped(end, MAX_LINE)}` : ''}`,
    }));
  const intro = 'Save this as repro.json in the project, and give it to "orrery replay" or "orrery logs"';
  return {
    outline,
    title: `${outcome}: ${result.scenario}${verdict === undefined ? '' : ` · ${verdict.check}`}`,
    sections: [
      { ...verdictSection(entry), kind: 'totals' },
      warningSection(outline),
      acceptanceSection(outline, result.scenario),
      ...explanationSections(entry, stepRows(result, keyCalls)),
      codeSection(result),
      plainSection('Regression test', snippetBlock('', regression)),
      // The evidence of an experiment has its requests.
      ...(result.experiment === undefined ? [operationSection(result)] : []),
      (hasPrograms(result) && logSection(result)) || eventSection(result),
      plainSection('Repro', {
        style: 'code',
        intro,
        language: 'json',
        lines: repro ? [inScript(JSON.stringify(repro))] : [],
      }),
    ],
  };
}

const verdictSection = ({ result, replayCommand }: RunEntry): Section =>
  plainSection(
    'Verdict',
    textBlock(locatedSentence(result)),
    listBlock('title', result.title),
    listBlock('question', result.experiment === undefined ? result.question : []),
    listBlock('explanation', result.expectation.met ? result.explanation : []),
    literalBlock('fixed by', result.fixedBy),
    literalBlock('fixes', result.fixes),
    listBlock('outcome', formatOutcome(result)),
    ...failureInstants(datedHeadline(result)).map(([name, at]) => listBlock(name, at)),
    literalBlock('seed', result.seed),
    literalBlock('digest', result.digest),
    listBlock('versions', [`Orrery ${result.version}`, versionsText(result)].filter(Boolean).join(', ')),
    literalBlock('replay', replayCommand),
    ...result.verdicts.map((one) => listBlock(one.status, `${one.check} (${one.kind}): ${checkTexts(one).join('; ')}`)),
  );

function codeSection({ evidence }: RunResult): Section {
  const excerpts = evidence === undefined ? [] : excerptsOf(evidence).slice(0, MAX_EXCERPTS);
  const blocks = excerpts.map(({ location, lines }): Block => ({
    style: 'code',
    intro: location,
    lines: lines.map(({ number, text, isMarked }) => `${isMarked ? '>' : ' '}${String(number).padStart(5)} | ${text}`),
  }));
  return plainSection('Code', ...blocks);
}

function operationSection(result: RunResult): Section {
  const { verdict } = headline(result);
  const rows = witnessOperations(verdict, result.operations).map((one) => [
    one.client,
    formatRequest(one),
    formatResponse(one),
    instant(one.invokedAt),
    instant(one.completedAt),
  ]);
  const story = rows.length === 0 ? undefined : explainOperations(result).find(({ check }) => check === verdict?.check);
  return plainSection(
    'Operations in the violation',
    ...(story?.lines ?? []).map(([name, text]) => listBlock(name, text)),
    tableBlock(['client', 'operation', 'response', 'invoked', 'completed'], rows),
  );
}

/** A check of the final state fails long after its cause, so the log centres on the first thing that went wrong. */
function logSection(result: RunResult): Section | undefined {
  const entries = recordedLog(result);
  if (entries.length === 0) return undefined;
  const events = result.evidence?.events ?? [];
  const first =
    events.find(({ kind, isBad }) => kind === 'exit' && isBad) ??
    events.find(({ kind, isKey }) => kind === 'call' && isKey) ??
    events.find(({ kind, isBad }) => kind === 'fault' || isBad) ??
    events.at(-1);
  const at = first?.at ?? headline(result).at ?? result.engine.reached;
  const middle = entries.findLastIndex((entry) => entry.at < at) + 1;
  const shown = entries.slice(Math.max(0, middle - EVENTS_AROUND), middle + EVENTS_AROUND);
  const width = Math.max(...shown.map(({ machine = '' }) => machine.length));
  const lines = shown.map((entry) => clipped(logLine(entry, width), MAX_LINE));
  return plainSection(`Log nearest to ${instant(at)}`, textBlock('"orrery logs" prints the whole log.'), {
    style: 'code',
    lines,
  });
}

function eventSection(result: RunResult): Section {
  const { trace } = result;
  if (trace === undefined) return plainSection('Events', textBlock('Not recorded.'));
  const reader = readerOf(trace);
  if (reader.rows === 0) return plainSection('Events', textBlock('The recorded window contains no events.'));
  const at = headline(result).at ?? trace.to;
  const middle = reader.firstAt(at);
  const from = Math.max(1, middle - EVENTS_AROUND);
  const to = Math.min(reader.rows, middle + 4);
  const lines: string[] = [];
  for (let row = from; row <= to; row++)
    lines.push(`${instant(reader.row(row).at).padStart(12)}  ${rowText(reader.row(row))}`);
  const omitted = trace.omitted === 0 ? '' : ` The trace is truncated: ${counted(trace.omitted, 'event')} did not fit.`;
  const partly = recordedWindowOf(result) === undefined ? '' : ' Only this window was recorded.';
  const title =
    result.status === 'held' ? 'at the end' : isRecorded(result, at) ? 'at the failure' : 'nearest to the failure';
  const range = `Events ${from} to ${to} of ${reader.rows}; recorded from ${length(trace.from)} to ${length(trace.to)}.${partly}`;
  return plainSection(`Events ${title}`, textBlock(range + omitted), { style: 'code', lines });
}
