/** A YAML design without custom components is loaded as data. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { loadBundle, loadFile } from '../../cli/load/load-scenario.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { run } from '../../sim/index.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('design-bundle');

const text = (rate: number) => `question: 'Does ", {}); \`\${x}\` stay text?'
duration: 3s
components:
  users: { type: clients, rate: ${rate}/s, calls: api }
  api: { type: server }
checks:
  latency: 99% within 250ms
`;

async function load(name: string, rate: number) {
  const file = join(folder, name);
  writeFileSync(file, text(rate));
  const [one] = await loadFile(file);
  return one!;
}

test('a design gives the same run from its file, from its bundle and from the library', async () => {
  const one = await load('shop.yaml', 20);
  const [again] = await loadBundle(one.bundle!, one.file!);
  const direct = scenarioOf(parseDesign(text(20), 'shop').design, {});
  for (const { scenario } of [one, again!]) {
    expect(scenario.question).toBe(direct.question);
    expect(run(scenario, { seed: '1' }).digest).toBe(run(direct, { seed: '1' }).digest);
  }
  expect(again!.code).toBe(one.code);
  expect(one.inputs).toEqual([one.file]);
});

test('the code digest changes with the design', async () => {
  const { code } = await load('shop.yaml', 20);
  expect(code).toMatch(/^[0-9a-f]{16}$/);
  expect((await load('shop.yaml', 30)).code).not.toBe(code);
});
