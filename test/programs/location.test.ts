import { mkdirSync, symlinkSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();
const under = (folder, files) =>
  Object.fromEntries(
    Object.entries({ 'package.json': {}, ...files }).map(([name, text]) => [`${folder}/${name}`, text]),
  );
const linesOf = async (folder, options = {}) =>
  (await simulate(folder, { a: { main: 'main.js', ...options } })).lines();
const NAMED = 'module.exports = __filename;';

test('a program sees /app, and its digest is the same in every folder @slow', async () => {
  const files = {
    'main.js': `
      console.log(__filename, process.cwd(), process.argv[1], require.resolve('dep'), module.paths.join());
      console.log(require('fs').readdirSync('/tmp').length, require('fs').realpathSync('.'), 'GET /app/main.js');
      try { require('dep')(); } catch (error) { console.log(error.stack); console.log(btoa(error.stack)); }
      console.log(require('fs').readdirSync('/').join());
      new (require('worker_threads').Worker)('./worker.mjs');`,
    'worker.mjs': 'console.log(import.meta.url, import.meta.dirname);',
  };
  const runs = [];
  for (const place of ['shop', 'deep (1)/with späce/app']) {
    const top = project({ ...under(place, files), 'node_modules/dep/index.js': 'module.exports = () => null.a;' });
    runs.push(await simulate(`${top}/${place}`, { a: { main: 'main.js' } }));
  }
  const [near, deep] = runs.map((run) => run.lines());
  expect(near[0]).toBe('/app/main.js /app /app/main.js /node_modules/dep/index.js /app/node_modules,/node_modules');
  expect(near[1]).toBe('0 /app GET /app/main.js');
  expect(near.at(-1)).toBe('file:///app/worker.mjs /app');
  expect(near[3]).toContain('(../node_modules/dep/index.js:1:');
  expect(deep[3]).toContain('(../../../node_modules/dep/index.js:1:');
  expect(deep[4]).toContain('(./main.js:4:');
  expect(runs[0].digest).toEqual(expect.any(String));
  expect(runs[1].digest).toBe(runs[0].digest);
});

test('two projects at /app keep their own files', async () => {
  const files = (name) => under(name, { 'main.js': "import('./m.mjs');", 'm.mjs': `console.log('${name}');` });
  const folder = project({ ...files('x'), ...files('y') });
  const { lines } = await simulate(folder, { x: { main: 'x/main.js', instances: 2 }, y: { main: 'y/main.js' } });
  expect([lines('x-2'), lines('y')]).toEqual([['x'], ['y']]);
});

test('modules outside the project resolve as on the host', async () => {
  const requests = ['../lib/a.js', '../../lib/a.js', '../app/a.js', 'near', 'far'];
  const folder = project({
    ...under('all/api', {
      'main.js': `(async () => {
        for (const one of ${JSON.stringify(requests)}) console.log(require(one), (await import(one)).default);
      })();`,
    }),
    'all/lib/a.js': 'module.exports = 1;',
    'lib/a.js': 'module.exports = 2;',
    'all/app/a.js': 'module.exports = 3;',
    'all/node_modules/near/index.js': 'module.exports = 4;',
    'node_modules/near/index.js': 'module.exports = 5;',
    'node_modules/far/index.js': "module.exports = require('near');",
  });
  expect(await linesOf(`${folder}/all/api`)).toEqual(['1 1', '2 2', '3 3', '4 4', '5 5']);
});

test('symbolic links do not reveal where the host has packages', async () => {
  const store = project({
    'a/node_modules/one/index.js': "module.exports = require('two');",
    'a/node_modules/two/index.js': NAMED,
  });
  const main = "console.log(require('one'), require('fs').realpathSync('node_modules/one'));";
  const whole = project({ 'main.js': main, node_modules: { link: `${store}/a/node_modules` } });
  expect(await linesOf(whole)).toEqual(['/app/node_modules/two/index.js /app/node_modules/one']);
  const single = project({ 'main.js': main, 'node_modules/one': { link: `${store}/a/node_modules/one` } });
  expect(await linesOf(single)).toEqual(['/mnt/packages-1/node_modules/two/index.js /mnt/packages-1/node_modules/one']);
  const workspace = project({ 'pnpm-workspace.yaml': '', ...under('api', { 'main.js': main }), 'one/index.js': NAMED });
  mkdirSync(`${workspace}/api/node_modules`);
  symlinkSync(`${workspace}/one`, `${workspace}/api/node_modules/one`);
  expect(await linesOf(`${workspace}/api`)).toEqual(['/app/one/index.js /app/one']);
});

test("the host's absolute paths in options are translated, and still open files", async () => {
  const folder = `${project(
    under('my shop', {
      'main.js': `const read = (path) => require('fs').readFileSync(path, 'utf8');
        const { LIST, HIDDEN } = process.env;
        console.log(process.cwd(), process.argv[2], LIST, read('given'), read('/etc/given'), require('gone'));
        console.log(read(atob(HIDDEN) + '/sub/text'), require(atob(HIDDEN) + '/stub.js'));`,
      'sub/text': 'text',
      'stub.js': NAMED,
      'first.mjs': 'console.log(import.meta.url);',
    }),
  )}/my shop`;
  const lines = await linesOf(folder, {
    main: `${folder}/main.js`,
    cwd: `${folder}/sub`,
    args: [`--out=${folder}/out/`],
    execArgv: ['--import', pathToFileURL(`${folder}/first.mjs`).href],
    env: { LIST: `${folder}:${folder}/sub:${folder}s`, HIDDEN: btoa(folder) },
    files: { [`${folder}/sub/given`]: 'a', '/etc/given': 'b' },
    alias: { gone: `${folder}/stub.js` },
  });
  expect(lines).toEqual([
    'file:///app/first.mjs',
    `/app/sub --out=/app/out/ /app:/app/sub:${folder}s a b /app/stub.js`,
    'text /app/stub.js',
  ]);
});
