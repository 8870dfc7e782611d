/**
 * Writes GitHub Actions annotations: an `::error` for each run with an unexpected outcome, and a `::warning` for each
 * warning.
 */
import { isBroken, nameOf, type ReportEntry, seedOf } from '../model/entry.ts';
import { locatedSentence } from '../../explain/facts/headline.ts';
import { isSuccess } from '../model/report.ts';
import { runOutline } from '../model/run-outline.ts';
import { formatOutcome } from '../views/outcome.ts';
import { annotation } from './annotation.ts';

/** Returns GitHub Actions workflow commands that annotate unexpected outcomes and warnings. */
export function githubReport(entries: readonly ReportEntry[]): string {
  const lines = entries.flatMap((entry) => [...errorOf(entry), ...warningsOf(entry)]);
  return lines.join('\n');
}

function errorOf(entry: ReportEntry): string[] {
  const { status, findings } = runOutline(entry);
  if (isSuccess(status)) return [];
  const title = isBroken(entry) || status === 'not deterministic' ? status : formatOutcome(entry.result);
  const lines = isBroken(entry) ? entry.error.split('\n') : [entry.divergence ?? locatedSentence(entry.result)];
  const sentences = new Set([...lines, ...findings.map((one) => one.message)]);
  const seed = seedOf(entry) === '' ? [] : [`seed ${seedOf(entry)}`];
  return [annotation('error', `${nameOf(entry)}: ${title}`, [...sentences, ...seed, `replay: ${entry.replayCommand}`])];
}

const warningsOf = (entry: ReportEntry): string[] =>
  runOutline(entry).warnings.map(({ code, message }) => annotation('warning', `${nameOf(entry)}: ${code}`, [message]));
