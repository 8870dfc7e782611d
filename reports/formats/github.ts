/**
 * Writes GitHub Actions annotations: an `::error` for each run with an unexpected outcome, and a `::warning` for each
 * warning.
 */
import { printable } from '../../explain/base/printable.ts';
import { isBroken, nameOf, type ReportEntry, seedOf } from '../model/entry.ts';
import { locatedSentence } from '../../explain/facts/headline.ts';
import { runOutline, repetitionText } from '../model/run-outline.ts';
import { formatOutcome } from '../views/outcome.ts';

/** Escapes a message. A workflow command ends at a line break, and `%` starts an escape sequence. */
const inMessage = (text: string): string => text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
const inProperty = (text: string): string => inMessage(printable(text)).replaceAll(':', '%3A').replaceAll(',', '%2C');

/** Returns GitHub Actions workflow commands that annotate unexpected outcomes and warnings. */
export function githubReport(entries: readonly ReportEntry[]): string {
  const lines = entries.flatMap((entry) => [...errorOf(entry), ...warningsOf(entry)]);
  return lines.join('\n');
}

function errorOf(entry: ReportEntry): string[] {
  const { status, findings } = runOutline(entry);
  if (status === 'passed') return [];
  const title = isBroken(entry) || status === 'not deterministic' ? status : formatOutcome(entry.result);
  const lines = isBroken(entry) ? entry.error.split('\n') : [repetitionText(entry) ?? locatedSentence(entry.result)];
  const sentences = new Set([...lines, ...findings.map((one) => one.message)]);
  const seed = seedOf(entry) === '' ? [] : [`seed ${seedOf(entry)}`];
  const message = [...sentences, ...seed, `replay: ${entry.replayCommand}`].map(printable).join('\n');
  return [`::error title=${inProperty(`${nameOf(entry)}: ${title}`)}::${inMessage(message)}`];
}

const warningsOf = (entry: ReportEntry): string[] =>
  runOutline(entry).warnings.map(
    ({ code, message }) =>
      `::warning title=${inProperty(`${nameOf(entry)}: ${code}`)}::${inMessage(printable(message))}`,
  );
