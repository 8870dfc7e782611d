import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { withPageEngine } from '../../cli/html/engine.ts';
import { loadBundle, loadFile } from '../../cli/load/load-scenario.ts';
import { run } from '../../dist/sim/index.js';
import { temporaryProjects } from '../programs/project.ts';
import { runOrrery } from '../support/command.ts';

const project = temporaryProjects();

const FILES = {
  'scenario.ts': `
    import { readFileSync } from 'node:fs';
    import { defineScenario, holds } from 'orrery';
    import { word } from './data/word.ts';
    const { name } = JSON.parse(readFileSync('settings.json', 'utf8'));
    const build = () => ({ late: readFileSync(new URL('data/late.txt', import.meta.url), 'utf8') });
    export default defineScenario({ name, question: word, duration: '1s', build, checks: () => [], expect: holds() });`,
  'data/word.ts': `
    import { readFile } from 'fs/promises';
    import path from 'path';
    export const word = await readFile(path.join(import.meta.dirname, 'word.txt'), { encoding: 'utf8' });`,
  'settings.json': { name: 'reads' },
  'data/word.txt': 'Does it read?',
  'data/late.txt': 'late',
};
const loadWith = async (files) => (await loadFile(join(project({ ...FILES, ...files }), 'scenario.ts')))[0];

test('a scenario reads data files, and its runs record them', async () => {
  const one = await loadWith({});
  expect(one.scenario).toMatchObject({ name: 'reads', question: 'Does it read?' });
  expect(one.inputs).toContain(join(one.file, '../settings.json'));
  expect(Object.keys(run(one.scenario, { seed: '1' }).uses)).toEqual([
    'data/late.txt',
    'data/word.txt',
    'settings.json',
  ]);
  expect((await loadBundle(one.bundle, one.file))[0].code).toBe(one.code);
  expect((await withPageEngine(one)).pageScript).toBeUndefined();
});

test('the digest of the code depends on the data, but not on the folder', async () => {
  const { code } = await loadWith({});
  expect((await loadWith({})).code).toBe(code);
  expect((await loadWith({ 'data/word.txt': 'Does it change?' })).code).not.toBe(code);
});

test.each([`import { writeFileSync as f } from 'node:fs';`, `import { connect as f } from 'node:net';`])(
  'a scenario with %s gets an error that lists the supported functions',
  async (line) => {
    await expect(loadWith({ 'scenario.ts': `${line} export default f;` })).rejects.toThrow('readFileSync');
  },
);

test.each(["import fs from 'node:fs/promises'", "import all from 'node:fs'; const fs = all.promises"])(
  'a write after %s leaves the run undecided, even if the error is caught @slow',
  (line) => {
    const cwd = project({
      'scenario.ts': `${line};
        import { always, defineScenario, holds } from 'orrery';
        const start = () => { try { fs.writeFile('written.txt', ''); } catch {} };
        export default defineScenario({
          name: 'writes', question: 'Does it write?', duration: '1s', expect: holds(),
          build: ({ world }) => ({ node: world.node('a', { actor: { role: 'writer', init: () => ({}), start } }) }),
          checks: () => [always('nothing', () => true)],
        });`,
    });
    expect(runOrrery(['run', 'scenario.ts'], { cwd }).status).toBe(3);
    expect(existsSync(join(cwd, 'written.txt'))).toBe(false);
  },
);
