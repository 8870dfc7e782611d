import { execFileSync, spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import perfHooks from 'node:perf_hooks';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { wordList } from '../../sim/base/word-list.ts';
import { ORRERY } from '../support/command.ts';
import { KNOWN } from './node-versions/known-members.ts';
import { temporaryProjects } from './project.ts';
import { inPlainNode, simulate } from './simulate.ts';

const project = temporaryProjects();
const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const runCode = (code) => simulate(project({ 'main.mjs': code }), { app: { main: 'main.mjs' } });

test('the running Node has no unknown module, and no unknown member in a replaced binding', () => {
  const hooks = new URL('../runner/register.mjs', import.meta.url).href;
  const args = [...NODE_FLAGS, '--import', hooks, pathOf('node-versions/list-bindings.ts')];
  const found = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
  expect(found.fs).toContain('FileHandle.close');
  const unknown = Object.entries(found).flatMap(([name, members]) => {
    // A word that starts with a dot is a method of the class before it.
    let owner;
    const known = wordList(KNOWN[name] ?? '').map((word) => (word.startsWith('.') ? owner + word : (owner = word)));
    return members.filter((member) => !known.includes(member)).map((member) => `${name}: ${member}`);
  });
  expect(unknown).toEqual([]);
});

test('files, keys, uninitialised memory and the clock of a new context are the same in every run', async () => {
  const code = `
    import crypto from 'node:crypto'; import fs from 'node:fs/promises'; import { Script } from 'node:vm';
    console.log(await fs.readFile('package.json', 'utf8'));
    console.log([100, 30_000, 90_000].some((size) => Buffer.allocUnsafe(size, 256).some(Boolean)));
    console.log(new Script('new Date().getFullYear()').runInNewContext());
    console.log(crypto.generateKeyPairSync('x448').privateKey.export({ format: 'jwk' }).d, Buffer.from('a').byteOffset);`;
  const first = (await runCode(code)).lines();
  const second = (await runCode(code)).lines();
  expect(first).toEqual(['{}', 'false', '2030', expect.stringMatching(/^[\w-]{75} \d+$/)]);
  expect(second).toEqual(first);
});

test('the functions that differ between versions give the results of plain Node', async () => {
  const folder = project({ 'main.cjs': readFileSync(pathOf('node-versions/newer-apis.cjs'), 'utf8') });
  const lines = (await simulate(folder, { app: { main: 'main.cjs' } })).lines();
  expect(lines).toEqual(await inPlainNode('main.cjs', { cwd: folder }));
  expect(lines.at(-1)).toBe('done');
});

test('a sliding window moves in virtual time', async () => {
  const { lines } = await runCode(`
    import hooks from 'node:perf_hooks';
    const window = hooks.createSlidingWindowHistogram?.({ chunks: 2, chunkDuration: 400 });
    window?.record(1);
    for (const delay of [790, 810]) setTimeout(() => console.log(window?.snapshot().count), delay);`);
  expect(lines()).toEqual(perfHooks.createSlidingWindowHistogram ? ['1', '0'] : ['undefined', 'undefined']);
});

test('an absolute path keeps bytes that are not UTF-8', async () => {
  const { lines } = await runCode(`
    import fs from 'node:fs';
    fs.mkdirSync(Buffer.from('/tmp/names/é', 'latin1'), { recursive: true });
    console.log(fs.readdirSync('/tmp/names', 'hex').join());`);
  expect(lines()).toEqual(['e9']);
});

test('UDP sockets share a port with reusePort', async () => {
  const { lines } = await runCode(`
    import { createSocket } from 'node:dgram';
    for (const reusePort of [true, true, false])
      createSocket({ type: 'udp4', reusePort }).on('error', ({ code }) => console.log(code)).bind(5000, () => console.log('bound'));`);
  expect(lines()).toEqual(['bound', 'bound', 'EADDRINUSE']);
});

test('native libraries are rejected', async () => {
  const { lines } = await runCode(`
    const ffi = process.getBuiltinModule('node:ffi');
    try { ffi?.dlopen('./absent.so'); } catch (error) { console.log(error.code); }`);
  expect(lines()).toEqual(isBuiltin('node:ffi') ? ['ERR_ORRERY_UNSUPPORTED'] : []);
});

test("a key is not loaded from the host's disk", async () => {
  const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
  const { lines } = await runCode(`
    import { createPrivateKey, sign } from 'node:crypto';
    const key = new URL('${pathToFileURL(join(project({ 'key.pem': pem }), 'key.pem'))}');
    for (const use of [() => createPrivateKey(key), () => sign(null, Buffer.alloc(1), { key })])
      try { use(); } catch (error) { console.log(error.code); }`);
  expect(lines()).toEqual(Array(2).fill(expect.stringMatching(/^ERR_(ORRERY_UNSUPPORTED|INVALID_ARG_TYPE)$/)));
});

describe('on an untested major version', () => {
  const scenario = (build) => `
    import { always, defineScenario, holds, s } from 'orrery'; import { machines } from 'orrery/programs';
    export default defineScenario({ name: 'any', question: 'Does it run?', duration: s(1), recovery: false,
      build: ({ world }) => { ${build} }, checks: () => [always('true', () => true)], expect: holds() });`;
  function runOnNode99(build, variables = {}) {
    const cwd = project({
      'node_modules/orrery': { link: pathOf('../..') },
      'version.cjs': "Object.defineProperty(process.versions, 'node', { value: '99.1.0' });",
      'main.js': '',
      'any.scenario.ts': scenario(build),
    });
    const env = { ...process.env, ORRERY_ALLOW_UNTESTED_NODE: '', NODE_OPTIONS: '-r ./version.cjs', ...variables };
    const args = [...NODE_FLAGS, ORRERY, 'run', 'any.scenario.ts', '--jobs', '1'];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
    return { status, output: stdout + stderr };
  }
  const PROGRAM = "machines(world, { app: { main: 'main.js' } })";

  test('a program is rejected with advice', () =>
    expect(runOnNode99(PROGRAM)).toEqual({
      status: 2,
      output: expect.stringMatching(/99\.1\.0.*ORRERY_ALLOW_UNTESTED_NODE/s),
    }));

  test('the opt-out runs it, and other scenarios need none @slow', () => {
    expect(runOnNode99(PROGRAM, { ORRERY_ALLOW_UNTESTED_NODE: '1' })).toMatchObject({ status: 0 });
    expect(runOnNode99("world.node('n', { actor: { role: 'idle', init: () => ({}) } })")).toMatchObject({ status: 0 });
  });
});
