/** docs/catalogue.md is written from the scenario files: `ORRERY_UPDATE=1 npm run unit -- test/scenarios/catalogue`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { scenarioFile } from '../../cli/host/package-paths.ts';
import { readParams, type Scenario } from '../../sim/index.ts';
import { questions } from '../../scenarios/index.ts';

const PAGE = 'docs/catalogue.md';

const INTRODUCTION = `# Catalogue

The questions that the bundled scenarios answer. Where several designs answer one, they have the same world and seed: the first is the naive one,
and the last holds. \`orrery run dead-backend\` runs one, \`orrery compare dead-backend dead-backend-probed\` puts two side by side, and
\`orrery list\` shows their parameters. Their code is in \`scenarios/\`, a file for each question.

| question | designs, and what they expect | what goes wrong |
|---|---|---|
`;

/** The first sentence of the file's first comment. */
function goesWrong(file: string): string {
  const [, comment = ''] = /\/\*\*([\s\S]*?)\*\//.exec(readFileSync(file, 'utf8')) ?? [];
  const text = comment.replace(/\s*\n \* ?/g, ' ').trim();
  return /^.*?\.(?= |$)/.exec(text)?.[0] ?? '';
}

function designText({ name, params, expect: answer }: Scenario): string {
  const expected = answer(readParams(params));
  return `\`${name}\` ${expected.kind === 'holds' ? 'holds' : `violates *${expected.checks.join('*, *')}*`}`;
}

function catalogue(): string {
  const rows = questions.map((designs) => {
    const [{ name, question }] = designs as [Scenario];
    return `| ${question} | ${designs.map(designText).join('<br>')} | ${goesWrong(scenarioFile(name))} |\n`;
  });
  return INTRODUCTION + rows.join('');
}

test('the catalogue says what the scenario files say', () => {
  if (process.env['ORRERY_UPDATE'] === '1') writeFileSync(PAGE, catalogue());
  expect(readFileSync(PAGE, 'utf8')).toBe(catalogue());
});

test('every scenario file begins with what goes wrong', () => {
  const silent = questions.flatMap(([first]) => {
    const file = scenarioFile((first as Scenario).name);
    return readFileSync(file, 'utf8').startsWith('/**') && goesWrong(file) !== '' ? [] : [file];
  });
  expect(silent).toEqual([]);
});
