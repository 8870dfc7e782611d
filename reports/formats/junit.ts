/**
 * Writes JUnit XML for CI systems. Each run is a test case, and an unexpected outcome is a failure. The output follows
 * the schema of the Jenkins xUnit plugin, which has no test case properties, so the details of a run are in
 * `system-out`.
 */
import { PLAIN } from '../base/paint.ts';
import { errorOf, isBroken, nameOf, type ReportEntry, seedOf } from '../model/entry.ts';
import { locatedSentence } from '../../explain/facts/headline.ts';
import { escapeMarkup } from '../base/markup.ts';
import { isSuccess, markOfStatus, type Outline, type ReportStatus, type Section } from '../model/report.ts';
import { replayOutcomeText, runOutline } from '../model/run-outline.ts';
import { runSections } from '../model/run-sections.ts';
import { warningSection } from '../model/warning-sections.ts';
import { sectionLines } from '../print/terminal.ts';
import { formatOutcome } from '../views/outcome.ts';
import { instant } from '../../explain/base/quantity.ts';

/** Escapes text and removes the two characters that XML 1.0 forbids even as references. */
const xml = (text: string): string => escapeMarkup(text).replace(/[\ufffe\uffff]/g, '');

const seconds = (ms: number | undefined): string => ((ms ?? 0) / 1000).toFixed(3);

export interface JunitCase {
  readonly name: string;
  readonly elapsedMs?: number | undefined;
  /** The reason why the case did not pass, if it did not. */
  readonly problem?: JunitProblem | undefined;
  /** The reason why the case counts as skipped, if it does. */
  readonly skipped?: string | undefined;
  readonly facts: readonly string[];
}

interface JunitProblem {
  readonly element: 'failure' | 'error';
  readonly message: string;
  readonly type: string;
  readonly lines: readonly string[];
}

/** Returns a JUnit XML report with one test case for each run. */
export const junitReport = (entries: readonly ReportEntry[], suite = 'orrery'): string =>
  junitDocument(entries.map(caseOf), suite);

function problemOf(entry: ReportEntry, outline: Outline): JunitProblem | undefined {
  const { status } = outline;
  const sections = runSections(entry);
  if (isBroken(entry) || status === 'error') return junitProblem('error', errorOf(entry) as string, sections);
  if (entry.divergence !== undefined) return junitProblem(status, entry.divergence, sections, status);
  const { result } = entry;
  return result.expectation.met
    ? junitProblem(status, formatOutcome(result), [warningSection(outline), ...sections])
    : junitProblem(status, locatedSentence(result), sections, result.status);
}

function caseOf(entry: ReportEntry): JunitCase {
  const outline = runOutline(entry);
  return {
    name: nameOf(entry),
    elapsedMs: entry.elapsedMs,
    problem: problemOf(entry, outline),
    facts: [...factsOf(entry), ...junitFacts(outline)],
  };
}

/** Returns undefined for a pass. */
export function junitProblem(
  status: ReportStatus,
  message: string,
  sections: readonly Section[],
  type: string = status === 'error' ? status : markOfStatus(status),
): JunitProblem | undefined {
  if (isSuccess(status)) return undefined;
  const lines = sections.flatMap((section) => sectionLines(section, PLAIN, Infinity));
  return { element: status === 'error' ? status : 'failure', message, type, lines };
}

export const junitFacts = ({ status, findings, warnings, untested }: Outline): readonly string[] => [
  `result: ${status.toUpperCase()}`,
  ...findings.map(({ check, message }) => `violated: ${check}: ${message}`),
  ...warnings.map(({ message }) => `warning: ${message}`),
  ...untested.map(
    ({ subject, message, isData }) =>
      `not ${isData ? 'compared' : 'tested'}: ${[subject, message].filter(Boolean).join(': ')}`,
  ),
];

export function junitDocument(cases: readonly JunitCase[], suite: string): string {
  const count = (element: string): number => cases.filter(({ problem }) => problem?.element === element).length;
  const time = seconds(cases.reduce((sum, one) => sum + (one.elapsedMs ?? 0), 0));
  const skipped = cases.filter((one) => one.skipped !== undefined).length;
  const counts = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" time="${time}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="${xml(suite)}" ${counts}>`,
    `  <testsuite name="${xml(suite)}" ${counts}${skipped === 0 ? '' : ` skipped="${skipped}"`}>`,
    ...cases.map((one) => testCase(one, suite)),
    '  </testsuite>',
    '</testsuites>',
  ].join('\n');
}

function testCase({ name, elapsedMs, problem, skipped, facts }: JunitCase, suite: string): string {
  const lines = [`    <testcase name="${xml(name)}" classname="${xml(suite)}" time="${seconds(elapsedMs)}">`];
  if (problem !== undefined) {
    const { element, message, type } = problem;
    const body = problem.lines.map(xml).join('\n');
    lines.push(`      <${element} message="${xml(message)}" type="${type}">${body}</${element}>`);
  }
  if (skipped !== undefined) lines.push(`      <skipped message="${xml(skipped)}"/>`);
  lines.push(`      <system-out>${facts.map(xml).join('\n')}</system-out>`);
  lines.push('    </testcase>');
  return lines.join('\n');
}

function factsOf(entry: ReportEntry): readonly string[] {
  const seed = `seed: ${seedOf(entry)}`;
  if (isBroken(entry)) return entry.seed === '' ? [] : [seed];
  const { digest, status, expectation, engine } = entry.result;
  return [
    seed,
    `digest: ${digest}`,
    `outcome: ${formatOutcome(entry.result)}`,
    `status: ${status}`,
    `expectation: ${expectation.text}`,
    `virtual time: ${instant(engine.reached)}`,
    ...(entry.replay === undefined ? [] : [`replay: ${replayOutcomeText(entry.replay)}`]),
  ];
}
