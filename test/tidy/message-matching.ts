/** Rule: no code compares a message, or the title of a check, with words. It reads a code or another field instead. */
import type { Rule } from './finding.ts';
import { isInside, isProduct } from './layers.ts';
import { nameOf, walk } from './syntax.ts';

const PROSE = ['message', 'sentence', 'warning', 'advice', 'reason', 'why', 'check'];
const SEARCHES = ['includes', 'startsWith', 'endsWith', 'indexOf', 'match', 'matchAll', 'search', 'split'];

/** These read the messages of other software, which have no fields. */
const FOREIGN = [
  'cli/commands/usage-errors.ts', // yargs
  'cli/fleet/broker-errors.ts', // BullMQ
  'cli/load/node-modules.ts', // esbuild
  'harness/search/search-file.ts', // valibot
  'programs/clients/har/file.ts', // V8
  'programs/clients/openapi/', // The programs under test
  'programs/wasi/host/system.ts', // V8
];

const isProse = (node) => node !== undefined && PROSE.includes(nameOf(node.property ?? node));
const hasWords = (node) =>
  /[a-z]{3} | [a-z]{3}/i.test(
    node?.pattern ?? node?.quasis?.map(({ value }) => value.raw).join('#') ?? node?.value ?? '',
  );

function matchesWords({ callee, arguments: given }) {
  const method = nameOf(callee?.property ?? {});
  if (SEARCHES.includes(method)) return isProse(callee.object) && hasWords(given[0]);
  return ['test', 'exec'].includes(method) && hasWords(callee.object) && isProse(given[0]);
}

export const messageMatching: Rule = (modules) => {
  const findings = [];
  const advice = 'matches the words of a message: give its source a code or a field, and read that';
  for (const { path, program } of modules.filter((one) => isProduct(one.path) && !isInside(one.path, FOREIGN)))
    walk(program, (node) => {
      if (matchesWords(node)) findings.push({ path, line: node.loc.start.line, rule: 'message matching', advice });
    });
  return findings;
};
