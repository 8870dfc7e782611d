/**
 * Writes JUnit XML for CI systems. Each run is a test case, and an unexpected outcome is a failure. The output follows
 * the schema of the Jenkins xUnit plugin, which has no test case properties, so the details of a run are in
 * `system-out`.
 */
import { isAsExpected, isBroken, nameOf, type ReportEntry, seedOf } from './entry.ts';
import { headline } from '../analysis/headline.ts';
import { escapeMarkup } from '../base/markup.ts';
import { formatOutcome } from '../analysis/outcome.ts';
import { faultWindow } from '../analysis/fault-window.ts';
import { instant } from '../base/quantity.ts';

/** Escapes text and removes the two characters that XML 1.0 forbids even as references. */
const xml = (text: string): string => escapeMarkup(text).replace(/[\ufffe\uffff]/g, '');

const seconds = (ms: number | undefined): string => ((ms ?? 0) / 1000).toFixed(3);

/** Returns a JUnit XML report with one test case for each run. */
export function junitReport(entries: readonly ReportEntry[], suite = 'orrery'): string {
  const failures = entries.filter((entry) => !isAsExpected(entry) && !isBroken(entry)).length;
  const errors = entries.filter(isBroken).length;
  const time = seconds(entries.reduce((sum, entry) => sum + (entry.elapsedMs ?? 0), 0));
  const counts = `tests="${entries.length}" failures="${failures}" errors="${errors}" time="${time}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="${xml(suite)}" ${counts}>`,
    `  <testsuite name="${xml(suite)}" ${counts}>`,
    ...entries.map((entry) => testCase(entry, suite)),
    '  </testsuite>',
    '</testsuites>',
  ].join('\n');
}

function testCase(entry: ReportEntry, suite: string): string {
  const lines = [
    `    <testcase name="${xml(nameOf(entry))}" classname="${xml(suite)}" time="${seconds(entry.elapsedMs)}">`,
  ];
  if (!isAsExpected(entry)) lines.push(outcome(entry));
  lines.push(`      <system-out>${factsOf(entry).map(xml).join('\n')}</system-out>`);
  lines.push('    </testcase>');
  return lines.join('\n');
}

function factsOf(entry: ReportEntry): readonly string[] {
  const seed = `seed: ${seedOf(entry)}`;
  if (isBroken(entry)) return [seed];
  const { digest, status, expectation, engine } = entry.result;
  return [
    seed,
    `digest: ${digest}`,
    `outcome: ${formatOutcome(entry.result)}`,
    `status: ${status}`,
    `expectation: ${expectation.text}`,
    `virtual time: ${instant(engine.reached)}`,
  ];
}

function outcome(entry: ReportEntry): string {
  if (isBroken(entry)) {
    return `      <error message="${xml(entry.error)}" type="error">${xml(`replay: ${entry.replayCommand}`)}</error>`;
  }
  const { result, replayCommand } = entry;
  const { sentence, verdict } = headline(result);
  const body = [
    formatOutcome(result),
    ...(verdict === undefined ? [] : [`${verdict.check}: ${verdict.status}`]),
    sentence,
    ...result.verdicts
      .filter((other) => other.status !== 'held' && other !== verdict)
      .flatMap(({ check, status, witness, message }) => [`${check}: ${status}`, witness?.sentence ?? message]),
    ...result.faults.map(
      (fault) => `fault ${fault.id}: ${fault.text}, ${faultWindow(fault, result)}, ${fault.effects} effects`,
    ),
    `seed: ${result.seed}`,
    `replay: ${replayCommand}`,
  ];
  return `      <failure message="${xml(sentence)}" type="${result.status}">${body.map(xml).join('\n')}</failure>`;
}
