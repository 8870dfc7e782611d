import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { crash } from '../../sim/index.ts';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();
const linesOf = async (files, program, options) => (await simulate(project(files), { app: program }, options)).lines();

/** Expects the same output as in plain Node, on the first boot and on the later ones, which use cached code. */
async function expectAsInNode(files, main, execArgv = []) {
  const cwd = project(files);
  const { lines } = await simulate(cwd, { a: { main, execArgv }, b: { main, execArgv }, c: { main, execArgv } });
  const { stdout } = await promisify(execFile)(process.execPath, [...execArgv, main], { cwd });
  const expected = stdout.trimEnd().replaceAll(cwd, '/app').split('\n');
  expect(expected.at(-1)).toBe('done');
  for (const node of ['a', 'b', 'c']) expect(lines(node)).toEqual(expected);
}

const ATTEMPT = `const attempt = async (f) => { try { console.log(JSON.stringify(await f())); } catch (e) { console.log(e.code ?? e.name); } };`;

const PACKAGES = {
  'package.json': {
    name: 'self',
    exports: { './me': './me.cjs' },
    imports: { '#db': { custom: './me.cjs', default: './no.cjs' }, '#dual': 'dual' },
  },
  'me.cjs': 'exports.me = 1;',
  'data.json': '\ufeff{ "a": 1 }',
  'folder/index.js': 'module.exports = "index";',
  'node_modules/dual/package.json': {
    exports: { '.': { import: './m.mjs', require: './c.js' }, './x/*': './x/*.js', './x/hidden': null },
  },
  'node_modules/dual/m.mjs': 'export default "esm"; export let n = 0; export const add = () => n++;',
  'node_modules/dual/c.js': 'module.exports = "cjs";',
  'node_modules/dual/x/y.js': 'exports.y = 2;',
  'node_modules/old/package.json': { main: 'lib' },
  'node_modules/old/lib/index.js': 'module.exports = require("../more");',
  'node_modules/old/more.js': 'exports.named = 3;',
  'detected.js': 'const a=1;export{a}',
  'waits.mjs': 'await 0;',
  'throws.mjs': 'throw new RangeError("no");',
};

test('require resolves and fails as in Node @slow', async () => {
  const main = `${ATTEMPT}
    (async () => {
      for (const id of ['self/me', '#db', '#dual', '#none', './data', './folder', './folder/', 'dual', 'dual/x/y', 'dual/x/hidden',
        'dual/c.js', 'old', 'none', './none', 'node:none', 'internal/errors', '', 1, './detected', './waits.mjs', './throws.mjs', './throws.mjs'])
        await attempt(() => require(id));
      const live = require('./node_modules/dual/m.mjs');
      live.add();
      console.log(live.n, live.__esModule, require.main === module, module.id, module.paths[0], module.children.length > 3);
      console.log(require.resolve('./y', { paths: ['node_modules/dual/x'] }), require.resolve('fs'), require.resolve.paths('fs'));
      const first = require('./me.cjs');
      delete require.cache[require.resolve('./me.cjs')];
      console.log(first === require('./me.cjs'), require.cache[require.resolve('./me.cjs')].parent === module);
      console.log((await new Function('return import("dual")')()).default);
      console.log('done');
    })();`;
  await expectAsInNode({ ...PACKAGES, 'main.js': main }, 'main.js', ['-C', 'custom']);
});

test('import resolves and fails as in Node', async () => {
  const main = `${ATTEMPT}
    import { named } from 'old';
    import data from './data.json' with { type: 'json' };
    import fs, { existsSync } from 'node:fs';
    import { createRequire, syncBuiltinESMExports } from 'node:module';
    import './counts.mjs?1';
    import './counts.mjs?2';
    import './counts.mjs?1';
    for (const id of ['self/me', '#dual', './folder', './me', 'dual', 'dual/x/y', 'dual/c.js', 'none', 'node:none', './detected.js',
      './throws.mjs', './throws.mjs', './broken.mjs', './broken.mjs', './wrong.mjs', './wrong.mjs', 'data:text/javascript,export default 5', 'ftp://a/b'])
      await attempt(async () => { const m = await import(id); return m.default ?? m.a; });
    await attempt(() => import('./me.cjs', { with: { type: 'json' } }).catch((error) => error.name));
    const require = createRequire(import.meta.url);
    console.log(named, data === require('./data.json'), require.main, import.meta.filename, import.meta.resolve('./none.js'), import.meta.resolve('dual'));
    fs.existsSync = () => 'patched';
    syncBuiltinESMExports();
    console.log(existsSync());
    console.log('done');`;
  const more = {
    'counts.mjs': 'console.log(import.meta.url);',
    'broken.mjs': 'import "./none.js";',
    'wrong.mjs': 'import { no } from "dual";',
  };
  await expectAsInNode({ ...PACKAGES, ...more, 'main.mjs': main }, 'main.mjs');
});

test('the hooks of Module work as in Node, and do not reach other machines', async () => {
  const main = `
    const Module = require('module'), fs = require('fs');
    const wrap = (object, name, f) => { const original = object[name]; object[name] = function (...args) { return f(() => original.apply(this, args), args, this); }; };
    wrap(Module.prototype, 'require', (next, [id]) => (console.log('require', id), next()));
    wrap(Module, '_load', (next, [id]) => (id === 'virtual' ? 'made up' : next()));
    wrap(Module, '_resolveFilename', (next, args) => ((args[0] = args[0].replace('@', __dirname)), next()));
    wrap(Module, '_nodeModulePaths', (next) => [...next(), __dirname + '/extra']);
    wrap(Module.prototype, '_compile', (next, args) => ((args[0] = args[0].replace('WORD', 'changed')), next()));
    require.extensions['.txt'] = (module, file) => (module.exports = fs.readFileSync(file, 'utf8'));
    console.log(require('virtual'), require('@/word'), require('./note'), Module._load('fs') === fs, Module.Module === Module);
    const made = new Module('made', module);
    made._compile('module.exports = typeof require', __dirname + '/made.js');
    console.log(made.exports, module instanceof Module, Module.builtinModules.includes('fs'), Module.isBuiltin('node:fs'));
    console.log('done');`;
  const files = {
    'main.js': main,
    'word.js': 'module.exports = "WORD" + require("bonus");',
    'note.txt': 'text',
    'extra/bonus.js': 'module.exports = 1;',
  };
  await expectAsInNode(files, 'main.js');
});

const HOOKS = {
  'hooks.mjs': `
    let word = 'none';
    export const initialize = async (data) => void (word = data ?? word);
    export const resolve = async (id, context, next) => (id === 'word' ? { url: 'made:word', shortCircuit: true } : next(id));
    export async function load(url, context, next) {
      if (url === 'made:word') return { format: 'module', source: 'export default ' + JSON.stringify(word), shortCircuit: true };
      const loaded = await next(url);
      return url.endsWith('main.mjs') ? { ...loaded, source: String(loaded.source).replace('OLD', 'new') } : loaded;
    }`,
  'register.mjs': `import { register } from 'node:module'; register('./hooks.mjs', import.meta.url, { data: 'given' }); console.log('imported', preloaded);`,
  'first.cjs': `globalThis.preloaded = typeof require.main;`,
  'main.mjs': `import word from 'word'; import { a } from './a.cjs'; console.log(word, 'OLD', a); console.log('done');`,
  'a.cjs': 'exports.a = 1;',
};

test('--require, --import and module.register run before the main module', async () => {
  await expectAsInNode(HOOKS, 'main.mjs', ['--import', './register.mjs', '-r', './first.cjs']);
  expect(
    await linesOf(HOOKS, { main: 'main.mjs', env: { NODE_OPTIONS: '--loader ./hooks.mjs --max-old-space-size=64' } }),
  ).toEqual(['none new 1', 'done']);
});

test('module.registerHooks applies to require and import where Node has it', async () => {
  const main = `
    const { registerHooks } = require('module');
    const hooks = registerHooks?.({
      resolve: (id, context, next) => next(id.replace('other', 'a'), context),
      load(url, context, next) { const loaded = next(url, context); return url.endsWith('js') ? { ...loaded, source: String(loaded.source).replace('1', '2') } : loaded; },
    });
    if (hooks) console.log(require('./other.cjs').a, typeof require('fs').open);
    import(hooks ? './other.mjs' : './a.mjs').then((m) => { hooks?.deregister(); console.log(m.default + '\\ndone'); });`;
  await expectAsInNode({ 'main.js': main, 'a.cjs': 'exports.a = 1;', 'a.mjs': 'export default 1;' }, 'main.js');
});

test("modules come from the machine's disk once it differs from the host's", async () => {
  const main = `
    const fs = require('fs');
    console.log(require('./given'), require('./old'));
    fs.writeFileSync('old.js', 'module.exports = "rewritten"', { flush: true });
    fs.writeFileSync('/tmp/new.mjs', 'export default "new"');
    fs.fsyncSync(fs.openSync('.', 'r'));
    fs.rmSync('gone.js', { force: true });
    try { require('./gone'); } catch (error) { console.log(error.code); }
    import('/tmp/new.mjs').then((m) => console.log(m.default));
    setInterval(() => {}, 1000);`;
  const files = { 'main.js': main, 'old.js': 'module.exports = "old"', 'gone.js': '' };
  const program = { main: 'main.js', files: { 'given.js': 'module.exports = "given"' } };
  const lines = await linesOf(files, program, { faults: [crash({ node: 'app', at: '1s', for: '1s' })] });
  expect(lines).toEqual(['given old', 'MODULE_NOT_FOUND', 'new', 'given rewritten', 'MODULE_NOT_FOUND', 'new']);
});

const NATIVE = {
  'node_modules/bcrypt/index.js': 'module.exports = require("./binding.node");',
  'node_modules/bcrypt/binding.node': '',
  'node_modules/bcryptjs/index.js': 'exports.hash = "pure";',
  'node_modules/login/index.js': 'exports.hash = require("bcrypt").hash;',
  'node_modules/optional/index.js': 'try { require("../bcrypt/binding.node"); } catch { exports.mode = "fallback"; }',
  'node_modules/spawner/index.js': 'module.exports = () => require("child_process").execSync("true");',
  'stub.js': 'exports.execSync = () => "stubbed";',
  'main.mjs': `
    console.log((await import('optional')).mode);
    for (const use of [async () => (await import('login')).hash, async () => (await import('bcrypt')).default.hash, async () => (await import('spawner')).default()])
      console.log(await use().catch((error) => error.message));`,
};

test('an unsupported feature names its package and an alternative, and alias substitutes it', async () => {
  const [optional, addon, , spawn] = await linesOf(NATIVE, { main: 'main.mjs' });
  expect(optional).toBe('fallback');
  expect(addon).toMatch(/binding\.node.* bcrypt .* login.*alias.*bcryptjs/);
  expect(spawn).toMatch(/ spawner .*alias/);
  const alias = { bcrypt: 'bcryptjs', child_process: './stub.js' };
  expect(await linesOf(NATIVE, { main: 'main.mjs', alias })).toEqual(['fallback', 'pure', 'pure', 'stubbed']);
});

test('a stub can require the module that it replaces, also from the folder of its caller', async () => {
  const files = {
    'node_modules/dep/index.js': 'exports.name = "real";',
    'stub.js': 'exports.name = `stub of ${require("dep").name}`;',
    'main.js': 'console.log(require("dep").name); console.log(require("dep").name);',
  };
  const lines = await linesOf(files, { main: 'main.js', alias: { dep: './stub.js' } });
  expect(lines).toEqual(['stub of real', 'stub of real']);
});

test('the extension of an import chooses between TypeScript files of the same name', async () => {
  const files = {
    ...Object.fromEntries(['ts', 'mts', 'cts'].map((ending) => [`a.${ending}`, `export const name = '${ending}';`])),
    'main.mts': `for (const ending of ['js', 'mjs', 'cjs']) console.log((await import('./a.' + ending)).name);`,
  };
  expect(await linesOf(files, { main: 'main.mts' })).toEqual(['ts', 'mts', 'cts']);
});

test('TypeScript follows tsconfig.json and loads the sources of workspace packages', async () => {
  const files = {
    'package.json': { workspaces: ['packages/*'] },
    'base.json': {
      compilerOptions: { experimentalDecorators: true, useDefineForClassFields: false, module: 'commonjs' },
    },
    'packages/app/package.json': {},
    'packages/app/tsconfig.json': {
      extends: '../../base.json',
      compilerOptions: { baseUrl: '.', paths: { '@lib/*': ['lib/*'] } },
    },
    'packages/app/lib/a/index.ts': 'export const enum Size { Big = 2 }\nexport interface Shape {}',
    'packages/app/lib/b.service.ts': 'export default "b";',
    'packages/app/main.ts': `
      import { Size, Shape } from '@lib/a';
      import b from 'lib/b.service';
      import { shared } from '@org/shared';
      const tag = (...given: unknown[]) => console.log(given[2]);
      class A { field?: Shape; m(@tag x: number) { return x; } }
      console.log(new A().m(Size.Big), Object.keys(new A()).length, b, shared, typeof __dirname);`,
    'packages/shared/package.json': { type: 'module', exports: './dist/index.js' },
    'packages/shared/tsconfig.json': { compilerOptions: { outDir: 'dist', rootDir: 'src' } },
    'packages/shared/src/index.ts': 'export { shared } from "./value.js";',
    'packages/shared/src/value.ts': 'export const shared: string = "shared";',
    'node_modules/@org/shared': { link: '../../packages/shared' },
  };
  const result = await simulate(project(files), { app: { main: 'packages/app/main.ts' } });
  expect(result.lines()).toEqual(['0', '2 0 b shared string']);
  expect(Object.keys(result.uses)).toEqual(
    expect.arrayContaining(['packages/app/tsconfig.json', 'packages/shared/src/value.ts']),
  );
});

test('ts-node is also replaced if a tool requires it by its absolute path', async () => {
  const files = {
    'main.js': 'require(__dirname + "/node_modules/ts-node/register/index.js"); require("./app");',
    'node_modules/ts-node/register/index.js': 'throw new Error("it would compile the output again");',
    'app.ts': 'console.log(1 as number);',
  };
  expect(await linesOf(files, { main: 'main.js' })).toEqual(['1']);
});

test('ts-node and tsx need not be installed', async () => {
  const files = {
    'main.js': 'require("ts-node").register(); require("./app");',
    'app.ts': 'console.log(1 as number, typeof require);',
  };
  expect(await linesOf(files, { main: 'main.js' })).toEqual(['1 function']);
  expect(await linesOf(files, { command: 'node --import tsx --experimental-strip-types app.ts' })).toEqual([
    '1 function',
  ]);
});

test('npm start runs with its environment and preloads', async () => {
  const files = {
    'package.json': {
      main: 'app',
      scripts: { start: 'cross-env A=1 node --env-file=.env -r ./pre . x | pino-pretty' },
    },
    '.env': 'A=file\nB="two words"',
    'pre.js': 'console.log(process.env.B);',
    'app.js': 'console.log(process.env.A, process.argv.slice(2).join(), process.execArgv.length);',
  };
  expect(await linesOf(files, { command: 'npm start', args: ['y'] })).toEqual(['two words', '1 x,y 3']);
});
