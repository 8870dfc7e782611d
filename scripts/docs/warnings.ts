/** Generates the page of the warnings of designs. Each message comes from a run of its example. */
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { runWarnings } from '../../reports/index.ts';
import { run } from '../../sim/index.ts';
import { designText, WARNING_EXAMPLES, type WarningExample } from './warning-examples.ts';

/** @throws Error if the design is invalid, or does not pass. */
export function warningsOfPass(text: string): readonly { readonly code: string; readonly message: string }[] {
  const { design, problems } = parseDesign(text, 'example');
  if (design === undefined) throw new Error(problems.map(({ message }) => message).join('\n'));
  const result = run(scenarioOf(design), { traffic: true });
  const failed = result.verdicts.find(({ status }) => status !== 'held');
  if (failed !== undefined) throw new Error(failed.message);
  return runWarnings(result).map(({ code, rule = code, message }) => ({ code: rule, message }));
}

/** A fix changes adjacent lines. */
function diffOf(before: readonly string[], after: readonly string[]): readonly string[] {
  const added = after.filter((line) => !before.includes(line)).map((line) => `+${line}`);
  const marked = before.map((line) => `${after.includes(line) ? ' ' : '-'}${line}`);
  return marked.toSpliced(marked.findLastIndex((line) => line.startsWith('-')) + 1, 0, ...added);
}

function sectionOf(example: WarningExample): string {
  const text = designText(example);
  const diff = diffOf(text.split('\n'), text.replace(...example.fix).split('\n'));
  const messages = warningsOfPass(text).map(({ message }) => `> ${message}`);
  return [`### ${example.code}`, example.meaning, ['```diff', ...diff, '```'].join('\n'), ...messages].join('\n\n');
}

export function warningPages(): Record<string, string> {
  const page = [
    '# Warnings of designs',
    'A run warns about what its checks do not cover. It applies no objective of its own: staleness, lag and waiting time are metrics in the summary until a check limits them.',
    'Each example shows a design, the change that fixes it, and the warning that it gives before that change. [Output](output.md#warnings) explains `--strict`, and how to accept a warning.',
    ...Object.entries(WARNING_EXAMPLES).flatMap(([source, examples]) => [`## ${source}`, ...examples.map(sectionOf)]),
  ];
  return { 'docs/reference/warnings.md': page.join('\n\n') };
}
