/** The manual's example of each warning gives that warning, and its fix removes it. */
import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { designText, WARNING_EXAMPLES } from '../../../scripts/docs/warning-examples.ts';
import { warningsOfPass } from '../../../scripts/docs/warnings.ts';

const EXAMPLES = Object.values(WARNING_EXAMPLES).flat();
const COLUMNS = 120;

test.each(EXAMPLES)('$code takes at most two lines, and its fix works', (example) => {
  const text = designText(example);
  const warnings = warningsOfPass(text);
  expect(warnings).toMatchObject([{ code: example.code }]);
  expect(`warning: ${warnings[0].message} [${example.code}]`.length).toBeLessThanOrEqual(2 * COLUMNS);
  expect(warningsOfPass(text.replace(...example.fix))).toEqual([]);
});

test('every code in the source of designs has an example', () => {
  const sources = ['design', 'sim/check/steady-state'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .map((name) => readFileSync(`${folder}/${name}`, 'utf8')),
  );
  const codes = [...sources.join().matchAll(/\b(?:warning|flaw)\(\s*'([a-z-]+)'/g)].map(([, code]) => code);
  expect(codes).toContain('lost-work');
  expect(codes.filter((code) => !EXAMPLES.some((one) => one.code === code))).toEqual([]);
});
