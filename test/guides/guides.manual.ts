/**
 * The code samples and API names of the guides exist, with the types that the guides use.
 * If a correct name is rejected, declare it in context.ts or context.yaml, or list it as foreign in names.ts.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import * as v from 'valibot';
import { parse, stringify } from 'yaml';
import { parseDesign } from '../../design/index.ts';
import { SETTINGS } from '../../compose/settings/settings-schema.ts';
import { parseKnownFindings } from '../../sim/search/known/known-finding.ts';
import { PAGES } from '../support/manual-pages.ts';
import { codeIn, problemAt } from './markdown.ts';
import { unknownNames } from './names.ts';
import { typeErrors } from './type-errors.ts';

const GUIDES = PAGES.filter((page) =>
  /^README|^docs\/(install|tutorials\/|concepts\/|guides\/|reference\/custom-components)/.test(page),
);

const codeOf = (page) => codeIn(page, readFileSync(page, 'utf8'));

/** Checks a complete design, or a YAML fragment as a part of context.yaml. */
function yamlProblems(code) {
  if (code.language !== 'yaml') return [];
  const base = parse(readFileSync('test/guides/context.yaml', 'utf8'));
  const fragment = parse(code.text, { merge: true });
  // consoles.manual.ts runs the examples of other formats.
  if (code.example !== undefined && !('components' in fragment)) return [];
  // Only a file of known findings is a list. Its parser throws if an entry is invalid.
  if (Array.isArray(fragment) && parseKnownFindings(fragment, 'fragment').length > 0) return [];
  const design = { ...base, ...fragment, components: { ...base.components, ...fragment.components } };
  const problems =
    'x-orrery' in fragment
      ? (v.safeParse(SETTINGS, fragment['x-orrery']).issues ?? [])
      : parseDesign(code.example === undefined ? stringify(design) : code.text, 'fragment').problems;
  return problems.map(({ message }) => problemAt(code, message));
}

test('the TypeScript and JavaScript of the guides has no type errors', () => {
  expect(typeErrors(GUIDES.flatMap(codeOf))).toEqual([]);
});

test.each(GUIDES)('%s has only known names, flags and YAML keys', (page) => {
  const code = codeOf(page);
  expect([...unknownNames(code), ...code.flatMap(yamlProblems)]).toEqual([]);
});

test('each kind of mistake is reported at its line, and its correction is not', () => {
  const block = (language, text) => `\`\`\`${language}\n${text}\n\`\`\``;
  const pairs = [
    ['| `ctx.now` | The clock |', '| `ctx.clock.monotonic` | The clock |'],
    ['`ctx.clock.wall()`', '`ctx.clock.wall`'],
    ['`ctx.self.name`', '`ctx.self.id`'],
    ['`ctx.cancelTimer(name, after)`', '`ctx.setTimer(name, after)`'],
    ['`world.links({ transport: "pipe", … })`', '`world.links({ transport: "stream", … })`'],
    ['`eventually(name, predicate, { after })`', '`eventually(name, predicate, { within })`'],
    ['`expect: passes()`', '`expect: holds()`'],
    ['`readMyWrites`', '`readYourWrites`'],
    ['`serialisable`', '`serializable`'],
    ['`CallFailed`', '`CallError`'],
    ['`queue limit size: 3`', '`max queue: 3`'],
    ['`orrery/model`', '`orrery/models`'],
    ['`orrery run --bail`', '`orrery search --bail`'],
    [block('sh', 'npx orrery serach'), block('sh', 'npx orrery search')],
    [block('ts', 'crash({ node: "a", when: s(1) });'), block('ts', 'crash({ node: "a", at: s(1) });')],
    [block('ts', 'checks: () => [linear(register())],'), block('ts', 'checks: () => [linearizable(register())],')],
    [block('js', "import { walk } from 'orrery';"), block('js', "import { run } from 'orrery';")],
    [block('yaml', 'checks: { uptimes: 99% }'), block('yaml', 'checks: { availability: 99% }')],
    [block('yaml', 'x-orrery: { length: 9s }'), block('yaml', 'x-orrery: { duration: 9s }')],
  ];
  const pages = pairs.flatMap(([wrong, right], i) => [codeIn(`wrong${i}`, wrong), codeIn(`right${i}`, right)]);
  const code = pages.flat();
  const problems = [...typeErrors(code), ...pages.flatMap(unknownNames), ...code.flatMap(yamlProblems)];
  const places = new Set(problems.map((problem) => problem.split(': ')[0]));
  expect(places).toEqual(new Set(pairs.map(([wrong], i) => `wrong${i}:${wrong.startsWith('```') ? 2 : 1}`)));
});
