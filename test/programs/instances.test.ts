import { expect, test } from '@jest/globals';
import { settingsFrom } from '../../programs/machines-options.ts';
import { crash, kill } from '../../sim/index.ts';
import { simulate } from './simulate.ts';

const FOLDER = 'test/programs/load';
const script = (text) => ({ main: 'script.mjs', files: { 'script.mjs': text }, cwd: '.' });
const api = { main: 'server.mjs', instances: 3 };

test('HTTP requests of every kind reach every instance, over reused connections @slow', async () => {
  const { lines } = await simulate(FOLDER, 'setups.ts#instances');
  for (const instance of ['api-1', 'api-2']) {
    for (const path of ['/0', '/1'])
      expect(lines(instance).filter((line) => line.startsWith(`GET ${path}`)).length).toBeGreaterThan(20);
    expect(lines(instance).filter((line) => line === 'connection').length).toBeLessThan(4);
  }
}, 30_000);

test.each(['instances', 'grpcInstances'])(
  'the load avoids a stopped instance and returns to it: %s @slow',
  async (setup) => {
    const faults = [kill({ node: 'api-1', at: '2s', for: '1s' })];
    const { operations, output } = await simulate(FOLDER, `setups.ts#${setup}`, { faults });
    const during = operations.filter(({ invokedAt }) => invokedAt > 2.01e6 && invokedAt < 4.9e6);
    expect(new Set(during.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
    for (const instance of ['api-1', 'api-2'])
      expect(output.lines.filter(({ node, at }) => node === instance && at > 3.2e6).length).toBeGreaterThan(8);
  },
);

test('lookups of a program with instances rotate, also under another name, and those of a list do not', async () => {
  const lookups = script(`import { lookup } from 'node:dns/promises';
    for (const name of ['api', 'api', 'api', 'api.internal', 'api.internal', 'fixed', 'fixed'])
      console.log((await lookup(name, { all: true })).map(({ address }) => address.at(-1)).join(''));`);
  const settings = { names: { 'api.internal': 'api', fixed: ['api-2', 'api-1'] } };
  const { lines } = await simulate(FOLDER, { api, app: { ...lookups, instances: 2 } }, { settings, duration: '1s' });
  expect(lines('app-1')).toEqual(['123', '231', '312', '123', '231', '21', '21']);
  expect(lines('app-2')[0]).toBe('231');
});

test('instances and peers form one component, and different programs with numbered names do not', async () => {
  const other = { main: 'other.mjs', files: { 'other.mjs': '' } };
  const programs = {
    api,
    auth1: { ...other, cwd: '.' },
    auth2: { main: 'grpc-echo.mjs' },
    peer1: script(''),
    peer2: script(''),
  };
  const { components } = await simulate(FOLDER, programs, { duration: '10ms' });
  expect(components.map(({ name, instances }) => `${name} ${instances.length}`)).toEqual([
    'api 3',
    'auth1 1',
    'auth2 1',
    'peer 2',
  ]);
});

test("an instance's idle timeout takes precedence over its program's", () => {
  const known = new Map([
    ['api-1', ['api-1']],
    ['api-2', ['api-2']],
    ['api', ['api-1', 'api-2']],
  ]);
  const { idleTimeouts } = settingsFrom({ idleTimeout: { 'api-2': '2s', api: '1s' } }, known, {});
  expect(Object.fromEntries(idleTimeouts)).toEqual({ 'api-1': 1e6, 'api-2': 2e6 });
});

test('a fault on a program with instances, and a machine with the name of an instance, are rejected', async () => {
  await expect(simulate(FOLDER, { api }, { faults: [crash({ node: 'api', at: '1s' })] })).rejects.toThrow(
    /"api" has 3 instances.*"api-1"/,
  );
  await expect(simulate(FOLDER, { api, 'api-2': api })).rejects.toThrow(/another name/);
});

test('a program starts when those of startAfter have finished or listen, and never after a failure', async () => {
  const after = (ms, code) => script(`setTimeout(() => { ${code} }, ${ms});`);
  const waiting = (...startAfter) => ({ ...script('console.log("started")'), startAfter });
  const programs = {
    job: after(500, ''),
    failing: after(0, 'process.exit(1)'),
    server: {
      ...script(`import net from 'node:net'; setTimeout(() => net.createServer().listen(1), 900);`),
      instances: 2,
    },
    first: waiting('job'),
    second: waiting('job', 'server'),
    never: waiting('failing'),
    down: waiting('job'),
  };
  const faults = [
    kill({ node: 'second', at: '100ms', for: '100ms' }),
    crash({ node: 'first', at: '100ms', for: '1ms' }),
    crash({ node: 'down', at: '100ms' }),
  ];
  const { output, verdicts } = await simulate(FOLDER, programs, { duration: '2s', faults });
  expect(verdicts.filter(({ id }) => id !== 'failing starts')).toMatchObject([
    { id: 'never starts', status: 'undecided', message: expect.stringContaining('failing') },
  ]);
  expect(output.lines.map(({ node, at }) => [node, Math.floor(at / 1e5)])).toEqual([
    ['first', 5],
    ['second', 9],
  ]);
  await expect(simulate(FOLDER, { a: waiting('b'), b: waiting('a') })).rejects.toThrow(/machines\.a\.startAfter/);
  await expect(simulate(FOLDER, { a: { ...waiting('a-2'), instances: 2 } })).rejects.toThrow(/machines\.a\.startAfter/);
  await expect(simulate(FOLDER, { a: waiting('c') })).rejects.toThrow(/machines\.a\.startAfter/);
});
