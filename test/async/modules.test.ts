/** Module variables give no false pass: a file is evaluated at each boot, and an inline function is run twice. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  always,
  asyncNodes,
  crash,
  defineScenario,
  explore,
  holds,
  inOwnTurn,
  profileNamed,
  run,
} from '../../sim/index.ts';
import { watchLastingState } from '../../sim/run/lasting-state.ts';
import { faultSchedules } from '../../testing/index.ts';
import { temporaryFolders } from '../support/folders.ts';
import { play, scenarioOf, sleep, refusalOf } from './play.ts';

const newFolder = temporaryFolders('node-files');
const faults = [crash({ node: 'a', at: '1s', for: '100ms' })];
const fileOf = (text, others = {}) => ({ main: join(newFolder({ 'peer.ts': text, ...others }), 'peer.ts') });

/** The node `sink` tests whether the ids that it receives are unique. */
const UNIQUE_IDS = {
  around(world) {
    asyncNodes(world, 'client', ['sink'], (node) => {
      const ids = [];
      node.show(() => ({ ids }));
      node.listen((_, id) => void ids.push(id));
    });
  },
  checks: () => [
    always('ids are unique', (view) => {
      const { ids = [] } = view.state('sink') ?? {};
      return new Set(ids).size === ids.length;
    }),
  ],
};

const SOURCE = `import { nextId } from './ids.js';
export default (node) => void setInterval(() => node.send('sink', 'id', nextId()), 200);`;
const IDS = { 'ids.ts': 'let next = 0; export const nextId = (): number => ++next;' };

test('a file’s modules lose their variables in a crash, and are not shared between nodes', async () => {
  const main = fileOf(SOURCE, IDS);
  const statuses = [];
  for (const setting of [{}, { faults }, { ids: ['a', 'b'] }])
    statuses.push((await play(main, { ...UNIQUE_IDS, ...setting })).status);
  expect(statuses).toEqual(['held', 'violated', 'violated']);
});

test('the result lists the files, so that a replay notices a change', async () => {
  const digests = [];
  for (const text of [IDS['ids.ts'], `${IDS['ids.ts']} // changed`])
    digests.push(Object.values((await play(fileOf(SOURCE, { 'ids.ts': text }), UNIQUE_IDS)).uses));
  expect(digests[0].map((digest, i) => digest === digests[1][i])).toEqual([false, true]);
});

test('a file gets a copy of its config, packages, Node’s modules, Orrery and its own paths', async () => {
  const text = `import { basename } from 'node:path';
    import { setTimeout } from 'node:timers/promises';
    import { reject } from 'orrery';
    import data from 'package';
    export default async (node, config) => {
      node.listen(() => { throw reject(data); });
      await setTimeout(5);
      const code = await node.call(node.id, 'x').catch((error) => error.code);
      console.log(code, basename(import.meta.url), config.boots++);
    };`;
  const { main } = fileOf(text, {
    'node_modules/package/index.js': `require('net'); module.exports = require('fs').readFileSync(__dirname + '/data', 'utf8');`,
    'node_modules/package/data': 'own-data',
  });
  const { output } = await play({ main: pathToFileURL(main), config: { boots: 0 } }, { faults });
  expect(output.lines.map(({ text: line }) => line)).toEqual(['own-data peer.ts 0', 'own-data peer.ts 0']);
});

test.each([
  [
    'an exception',
    `export default async () => {\n  await null;\n  throw new Error('boom');\n};`,
    /^peer\.ts:3: .*boom/,
  ],
  [
    'real I/O',
    `import { connect } from 'node:net';\nexport default () => connect(9);`,
    /^peer\.ts:2: net\.connect\(\) is real I/,
  ],
])('%s is cited at the line of the source', async (_, text, message) => {
  const { error } = await play(fileOf(text)).catch((refusal) => ({ error: refusal.message }));
  expect(error).toMatch(message);
});

test('a file can import on demand, and a package can read a file through a descriptor', async () => {
  const text = `export default async () => {
    const modules = await Promise.all([import('node:path'), import('./ids.ts'), import('package')]);
    console.log(modules[0].basename('a/b'), modules[1].nextId(), modules[2].default);
  };`;
  const reader = `const fs = require('fs'), file = fs.openSync(__filename, 'r');
    module.exports = fs.readSync(file, Buffer.alloc(3));
    fs.close(file, () => {});`;
  const { output } = await play(fileOf(text, { ...IDS, 'node_modules/package/index.js': reader }), { faults });
  expect(output.lines.map(({ text: line }) => line)).toEqual(['b 1 3', 'b 1 3']);
});

test('a package that opens a file for writing is named', async () => {
  const writer = { 'node_modules/package/index.js': `require('fs').openSync(__dirname + '/log', 'w');` };
  const error = await refusalOf(play(fileOf(`import 'package'; export default () => {};`, writer)));
  expect(error).toMatch(/fs\.openSync\(\) in the package package is real I/);
});

test.each([
  ['is missing', () => ({ main: './missing.ts' }), /existing file.*test.async.missing\.ts/],
  ['has no default export', () => fileOf('export const main = () => {};'), /peer\.ts.* default export/],
  ['exports a class', () => fileOf('export default class {}'), /peer\.ts.* default export/],
  ['has a syntax error', () => fileOf('\nexport default (;'), /peer\.ts:2:17/],
  ['waits at its top level', () => fileOf('await 1; export default () => {};'), /move the await/],
])('a file that %s is rejected', async (_, main, message) => {
  await expect(play(main())).rejects.toThrow(message);
});

function inline() {
  let next = 0;
  return (node) => void setInterval(() => node.send('sink', 'id', ++next), 200);
}

const OUTLIVES = /state outlives a run.*a sends id \d+ at.*\{ main: '\.\/peer\.ts' \}/;

test('a pass after a reboot is an error if an inline function has state that outlives the run', async () => {
  await expect(play(inline(), { ...UNIQUE_IDS, faults })).rejects.toThrow(OUTLIVES);
});

test('the runs that a check starts are no lasting state', async () => {
  const main = async (node) => {
    node.listen(() => 1);
    while (node.id === 'b') {
      await sleep(100);
      await node.operation({ f: 'add' }, () => node.call('a', 'add').catch(() => new Promise(() => {})));
    }
  };
  const scenario = defineScenario({
    name: 'stuck',
    question: 'Does the client recover?',
    duration: '12s',
    build: ({ world }) => void asyncNodes(world, 'peer', ['a', 'b'], main),
    checks: () => [],
    expect: holds(),
  });
  watchLastingState(scenario);
  const result = await inOwnTurn(() => run(scenario, { faults: [crash({ node: 'a', at: '2s', for: '500ms' })] }));
  expect(result.status).toBe('violated');
});

const property = (scenario) =>
  fc.assert(
    fc.property(faultSchedules(scenario), (own) => void run(scenario, { faults: own })),
    { numRuns: 5 },
  );

const SEARCHES = [
  ['explore', (scenario) => [...explore(scenario, { seed: '1', count: 5, profile: profileNamed('crashes') })]],
  ['fast-check', property],
];

test.each(SEARCHES)('%s detects state that changes only in the first run', async (_, search) => {
  let isFirst = true;
  const main = (node) => {
    node.send('sink', 'id', isFirst ? Math.random() : -Math.random());
    isFirst = false;
  };
  await expect(inOwnTurn(() => search(scenarioOf(main, UNIQUE_IDS)))).rejects.toThrow(/state outlives a run/);
});

test.each(SEARCHES)('%s accepts an inline function that only reads or writes outer variables', async (_, search) => {
  const log = [];
  const period = 200;
  const main = (node) => void setInterval(() => (log.push(0), node.send('sink', 'id', crypto.randomUUID())), period);
  await inOwnTurn(() => search(scenarioOf(main, UNIQUE_IDS)));
  expect(log.length).toBeGreaterThan(100);
});

test('an asynchronous property works, with a turn for each run', () => {
  const scenario = scenarioOf((node) => node.send('sink', 'id', Math.random()), UNIQUE_IDS);
  const holds = async (own) => expect((await inOwnTurn(() => run(scenario, { faults: own }))).error).toBeUndefined();
  return fc.assert(fc.asyncProperty(faultSchedules(scenario), holds), { numRuns: 10 });
});
