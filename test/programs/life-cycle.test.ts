import { expect, test } from '@jest/globals';
import { crash, kill, pause, rollingRestart, terminate } from '../../sim/index.ts';

import { runFile } from '../../entries/programs.ts';
import { simulate } from './simulate.ts';

const programsFor = (MODE) => ({
  a: { main: 'server.mjs', env: { MODE }, node: { disk: { crashKeeps: 'nothing' } } },
  b: { main: 'server.mjs', env: { MODE } },
  client: { main: 'client.mjs', env: { TO: 'a', AT: '900,1500,3500' } },
});
const runWith = (mode, options) => simulate('test/programs/life-cycle', programsFor(mode), options);
const window = { node: 'a', at: '1s', for: '1s' };

async function linesUnder(mode, ...faults) {
  const { output } = await runWith(mode, { faults });
  const of = (node) => output.lines.filter((line) => line.node === node);
  const startsOf = (node) =>
    of(node).flatMap(({ at, text }) => (text.startsWith('starts') ? Math.round(at / 1e5) / 10 : []));
  return { a: of('a').map(({ text }) => text), client: of('client').map(({ text }) => text), startsOf };
}

test('a kill keeps the page cache, breaks open connections and refuses new ones', async () => {
  const { a, client } = await linesUnder('drain', kill(window));
  expect(a).toEqual(['starts after 0 requests', 'starts after 1 requests']);
  expect(client).toEqual(['ECONNRESET', 'ECONNREFUSED', 'done']);
});

test.each([
  ['default', kill, { exitCode: null, signal: 'SIGKILL' }],
  ['default', terminate, { exitCode: null, signal: 'SIGTERM' }],
  ['drain', terminate, { exitCode: 0, signal: undefined }],
])('only a program that exits by itself has an exit code (%#)', async (mode, fault, expected) => {
  const { exitCode, signal } = (await runWith(mode, { faults: [fault({ node: 'a', at: '1s' })] })).states.a;
  expect({ exitCode, signal }).toEqual(expected);
  expect((await runWith(mode, { faults: [fault(window)] })).states.a).not.toHaveProperty('signal');
});

test('a crash loses the page cache', async () => {
  expect((await linesUnder('drain', crash(window))).a).toEqual(['starts after 0 requests', 'starts after 0 requests']);
});

test('SIGTERM ends a process without a handler at once, without its exit event', async () => {
  const { a, client } = await linesUnder('default', terminate(window));
  expect(a).not.toContain('exit 0');
  expect(client).toEqual(['ECONNRESET', 'ECONNREFUSED', 'done']);
});

test('a process that drains answers its open request and then exits', async () => {
  const { a, client, startsOf } = await linesUnder('drain', terminate(window));
  expect(a).toContain('exit 0');
  expect(client).toEqual(['done', 'ECONNREFUSED', 'done']);
  expect(startsOf('a')).toEqual([0, 2.1]);
});

test('a process that ignores SIGTERM is killed after the grace period, even if the fault has ended', async () => {
  const { client, startsOf } = await linesUnder('ignore', terminate({ ...window, grace: '2s' }));
  expect(client).toEqual(['done', 'done', 'done']);
  expect(startsOf('a')).toEqual([0, 3.1]);
});

test('a paused process handles SIGTERM when it resumes', async () => {
  const { startsOf } = await linesUnder('drain', pause({ node: 'a', at: '0.5s', for: '2s' }), terminate(window));
  expect(startsOf('a')[1]).toBeGreaterThan(2.5);
});

test('a rolling restart starts each process again as soon as it has drained', async () => {
  const { startsOf } = await linesUnder('drain', rollingRestart({ nodes: ['a', 'b'], at: '1s', stagger: '2s' }));
  expect([startsOf('a'), startsOf('b')]).toEqual([
    [0, 1.3],
    [0, 3.1],
  ]);
});

test('a program ends when its event loop is empty', async () => {
  const result = await runWith('default');
  expect(result.states.client.exitCode).toBe(0);
});

test('a check on a machine does not fail because another one boots first @slow', async () => {
  const { status } = await runFile('test/programs/life-cycle/life-cycle.ts');
  expect(status).toBe('held');
});
