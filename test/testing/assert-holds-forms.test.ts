/** Both forms of `assertHolds` give a scenario the same verdict, and name their options in errors. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { assertHolds } from '../../entries/test.ts';
import { searchText } from '../../reports/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { ConfigError, explore, profileNamed } from '../../sim/index.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('assert-holds-forms');
const doubleCharge = bundledScenarios.find(({ name }) => name === 'double-charge');
const FLAG = /(^|[\s(])--[a-z]/;

test.each([
  ['schedules', -1],
  ['schedules', 'many'],
  ['seed', ''],
  ['time', 'soon'],
  ['timeout', '0s'],
  ['profile', 'crash'],
  ['profile', ['crashes', 'crashes']],
  ['profile', ['crashes', 'none']],
  ['strategy', 'clever'],
  ['jobs', 0],
  ['jobs', 1e6],
  ['out', 5],
  ['from', [null]],
  ['params', { 'a=b': 1 }],
])('rejects %s: %j before any search', (name, value) => {
  for (const scenario of [doubleCharge, 'examples/own-suite/store.ts'])
    expect(() => assertHolds(scenario, { [name]: value })).toThrow(
      expect.objectContaining({ constructor: ConfigError, field: `assertHolds.${name}` }),
    );
});

const built = (path) => JSON.stringify(pathToFileURL(join('dist', path)).href);

/** Returns the error messages of both forms, or null for a pass. A process of its own has the folder as its working directory. */
function messagesOf(fields, options = {}, files = {}) {
  const cwd = newFolder();
  const scenario = (orrery) => `import { always, defineScenario, holds } from ${orrery};
    let shared = 0;
    const node = (actor) => ({ world }) => void world.node('n', { actor: { role: 'r', init: () => ({ isLost: false }), ...actor } });
    export default defineScenario({
      name: 'mine', question: 'Does it hold?', duration: '1s', recovery: false, expect: holds(),
      build: node({}), checks: () => [always('it is kept', (view) => !view.state('n')?.isLost)], ${fields}
    });`;
  const main = `import { assertHolds } from ${built('programs/test-entry.js')};
    import scenario from './object.mjs';
    console.log(JSON.stringify([scenario, 'file.mjs'].map((one) => {
      try { assertHolds(one, ${JSON.stringify({ seed: '1', schedules: 6, ...options })}); } catch (error) { return error.message; }
    })));`;
  mkdirSync(join(cwd, 'empty'));
  const all = { 'object.mjs': scenario(built('sim/index.js')), 'file.mjs': scenario("'orrery'"), 'main.mjs': main };
  for (const [name, text] of Object.entries({ ...all, ...files })) writeFileSync(join(cwd, name), text);
  return JSON.parse(spawnSync(process.execPath, ['main.mjs'], { cwd, encoding: 'utf8' }).stdout);
}

const withoutCommands = (message) => message.replaceAll(/npx orrery .*/g, '');

test.each([
  ['assertHolds.schedules', '', { schedules: 0 }],
  ['assertHolds.schedules', '', { schedules: 0, strategy: 'random' }],
  ['assertHolds.from', '', { from: 'empty' }],
  ['assertHolds.out', '', { out: 'main.mjs/out' }],
  ['assertHolds.profile', 'nemesis: { profiles: [] }', { strategy: 'storm' }],
])('names %s in an error that depends on the scenario or on files @slow', (option, fields, options) => {
  for (const message of messagesOf(fields, options)) {
    expect(message).toContain(option);
    expect(message).not.toMatch(FLAG);
  }
});

const LOGS = 'build: node({ start: () => void Promise.resolve().then(() => {}) })';
const ACCEPTED = {
  'orrery.known.yaml': '- { scenario: mine, warning: host-async, subject: a promise, reason: It only logs. }',
};
const TICKS = 'build: node({ start: (state) => void setInterval(() => (state.count = shared++), 100) })';
const STARTS_LOST = 'build: node({ init: () => ({ isLost: true }) })';
const FORGETS = 'build: node({ init: () => ({}), recover: () => ({ isLost: true }) })';

test.each([
  ['a correct scenario', null, '', {}],
  ['a lost value', /does not hold/, FORGETS, { profile: 'crashes' }],
  ['a bug that needs a fault, without profiles', null, `${FORGETS}, nemesis: { profiles: [] }`, {}],
  ['a bug that needs no fault, without profiles', /does not hold/, `${STARTS_LOST}, nemesis: { profiles: [] }`, {}],
  ['a promise in an actor', /is undecided/, LOGS, {}],
  ['an accepted promise', null, LOGS, {}, ACCEPTED],
  ['a variable that survives a crash', /variable shared/, TICKS, { profile: 'crashes' }],
  [
    'a profile whose faults apply to no node',
    /applies to/,
    'nemesis: { limits: { families: [] } }',
    { profile: 'crashes' },
  ],
])('%s has one verdict, and no advice about flags @slow', (...[, verdict, fields, options, files]) => {
  const messages = messagesOf(fields, options, files);
  expect(messages).toEqual(Array(2).fill(verdict && expect.stringMatching(verdict)));
  expect(withoutCommands(messages.join('\n'))).not.toMatch(FLAG);
});

test('the report of a search has advice about flags only outside a test', () => {
  const search = explore(doubleCharge, {
    seed: '1',
    profile: profileNamed('network'),
    count: 20,
    bail: true,
    minimiseRuns: 5,
  });
  let step = search.next();
  while (!step.done) step = search.next();
  const [found] = step.value.findings;
  const regression = { faults: [], params: { retries: 2 } };
  const summary = { ...step.value, notReproduced: [1], findings: [{ ...found, regression }] };
  for (const isCompose of [false, true]) {
    const entry = { summary, findings: [{ finding: summary.findings[0], replayCommand: '', isCompose }] };
    expect(searchText(entry)).toMatch(/--budget[^]*--param[^]*--check-determinism/);
    expect(searchText({ ...entry, isForTest: true })).not.toMatch(FLAG);
  }
});
