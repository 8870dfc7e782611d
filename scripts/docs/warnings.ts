/** Generates the page of the violations, gaps and warnings of designs. Each message comes from a run of its example. */
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { runWarnings } from '../../reports/index.ts';
import { run } from '../../sim/index.ts';
import { designText, WARNING_EXAMPLES, type WarningExample } from './warning-examples.ts';

/** Returns the checks that did not hold, and the warnings. @throws Error if the design is invalid. */
export function noticesOf(text: string): readonly { readonly code: string; readonly message: string }[] {
  const { design, problems } = parseDesign(text, 'example');
  if (problems.length > 0) throw new Error(problems.map(({ message }) => message).join('\n'));
  const result = run(scenarioOf(design), { traffic: true });
  const failed = result.verdicts.filter(({ status }) => status !== 'held');
  return [
    ...failed.map(({ type = '', message }) => ({ code: type, message })),
    ...runWarnings(result).map(({ code, rule = code, message }) => ({ code: rule, message })),
  ];
}

/** A fix changes adjacent lines. */
function diffOf(before: readonly string[], after: readonly string[]): readonly string[] {
  const added = after.filter((line) => !before.includes(line)).map((line) => `+${line}`);
  const marked = before.map((line) => `${after.includes(line) ? ' ' : '-'}${line}`);
  const firstChange = after.findIndex((line) => !before.includes(line));
  return marked.toSpliced(Math.max(firstChange, marked.findLastIndex((line) => line.startsWith('-')) + 1), 0, ...added);
}

function sectionOf(example: WarningExample): string {
  const text = designText(example);
  const diff = diffOf(text.split('\n'), text.replace(...example.fix).split('\n'));
  const messages = noticesOf(text).map(({ message }) => `> ${message}`);
  return [`### ${example.code}`, example.meaning, ['```diff', ...diff, '```'].join('\n'), ...messages].join('\n\n');
}

export function warningPages(): Record<string, string> {
  const page = [
    '# Default checks and warnings of designs',
    'Orrery reports these beside the checks that a design lists. A violation fails the run, a gap leaves it undecided, and advice is a warning that changes no verdict. Staleness, lag and waiting time are metrics in the summary until a check limits them.',
    'Each example shows a design, the change that fixes it, and the message before that change. If the behaviour is right for your system, declare it [`intended`](yaml-behaviour.md#intended-behaviour).',
    ...Object.entries(WARNING_EXAMPLES).flatMap(([heading, examples]) => [`## ${heading}`, ...examples.map(sectionOf)]),
  ];
  return { 'docs/reference/warnings.md': page.join('\n\n') };
}
