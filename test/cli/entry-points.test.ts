/** Scenario files that import from subpaths such as `orrery/models/raft` and `orrery/check`. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('doors');

const FLAT = `import { crash, defineScenario, holds, linearizable, register, s } from 'orrery';
import { client, closedLoop, kvOperations, kvStore } from 'orrery/models';`;

const SUBPATHS = `import { defineScenario, holds, s } from 'orrery';
import { linearizable, register } from 'orrery/check';
import { crash } from 'orrery/faults';
import { client, closedLoop, kvOperations } from 'orrery/models/client';
import { kvStore } from 'orrery/models/storage';`;

/** Relative imports, as in the bundled scenarios. */
const INSIDE = FLAT.replace("'orrery'", "'../sim/index.ts'").replace("'orrery/models'", "'../models/index.ts'");

const REST = `
export default defineScenario({
  name: 'stored',
  question: 'Does the store keep what it acknowledges?',
  duration: s(2),
  recovery: false,
  build({ world }) {
    const store = world.node('store', { actor: kvStore() });
    const workload = closedLoop({ users: 1, think: '20ms' });
    world.node('ann', { actor: client({ target: store, workload, ...kvOperations({ keys: 2, readShare: 0.5 }) }) });
    return { store };
  },
  faults: ({ store }) => [crash({ node: store, at: s(1), for: '200ms' })],
  checks: () => [linearizable(register())],
  expect: holds(),
});
`;

function file(name: string, imports: string): string {
  const path = join(folder, name);
  writeFileSync(path, imports + REST);
  return path;
}

/** Runs the built command line. Only there do the entry points resolve to the running engine. */
function orrery(...args: string[]): string {
  const command = [...args, '--out', folder];
  const { status, stdout, stderr } = runOrrery(command);
  expect(status === 0 ? '' : stderr).toBe('');
  return stdout;
}

const digestOf = (path: string): string | undefined =>
  /"digest": ?"([0-9a-f]{16})"/.exec(orrery('run', path, '--json'))?.[1];

test('a scenario has the same digest whether it imports from the main entry points or from subpaths @slow', () => {
  const digest = digestOf(file('flat.ts', FLAT));
  expect(digest).toMatch(/^[0-9a-f]{16}$/);
  expect(digestOf(file('rooms.ts', SUBPATHS))).toBe(digest);
});

test('a scenario in another copy of the package runs on the invoked engine @slow', () => {
  const copy = join(folder, 'copy');
  for (const room of ['sim', 'models', 'scenarios']) mkdirSync(join(copy, room), { recursive: true });
  copyFileSync('package.json', join(copy, 'package.json'));
  for (const room of ['sim', 'models'])
    writeFileSync(join(copy, room, 'index.ts'), 'throw new Error("a second engine");');
  expect(digestOf(file('copy/scenarios/stored.ts', INSIDE))).toBe(digestOf(file('flat.ts', FLAT)));
});

test('project folders named like Orrery’s own resolve normally @slow', () => {
  mkdirSync(join(folder, 'own/models'), { recursive: true });
  writeFileSync(join(folder, 'own/package.json'), '{ "name": "orrery" }');
  writeFileSync(join(folder, 'own/models/index.ts'), 'console.log("my models"); export {};');
  expect(orrery('run', file('own/stored.ts', `import './models/index.ts';${FLAT}`))).toContain('my models');
});

test('a bundled scenario that was copied elsewhere gets an import hint', async () => {
  mkdirSync(join(folder, 'elsewhere'));
  expect(await attempt(['run', file('elsewhere/copied.ts', INSIDE)])).toMatchObject({
    code: 2,
    err: expect.stringContaining("cannot resolve ../sim/index.ts: outside Orrery's source tree, import from 'orrery'"),
  });
});

test('an error in an imported file is reported with that file’s name', async () => {
  writeFileSync(join(folder, 'helper.ts'), '\n\nexport const = 1;');
  const { err } = await attempt(['run', file('importing.ts', `import './helper.ts';${FLAT}`)]);
  expect(err).toContain('helper.ts:3:14: ');
});

test('the report of a scenario that imports from subpaths includes the simulator @slow', () => {
  orrery('run', file('paged.ts', SUBPATHS), '--reporter', 'html');
  expect(readFileSync(join(folder, 'stored-stored.html'), 'utf8')).toContain('id="engine"');
});

test('a search in worker threads runs a scenario that imports from subpaths @slow', () => {
  const said = orrery('search', file('searched.ts', SUBPATHS), '--seed', '1', '--schedules', '4', '--jobs', '2');
  expect(said).toContain('4 schedules: 4 held');
});

test.each([
  ['orrery/models/rafts', 'cannot resolve orrery/models/rafts: did you mean orrery/models/raft?'],
  ['orrery/models/blockchain', 'cannot resolve orrery/models/blockchain: import from orrery/models/applications, '],
  ['orrery/engine', 'cannot resolve orrery/engine: import from orrery, orrery/faults, '],
])('an import of %s is rejected with the available subpaths', async (door, message) => {
  const path = file('lost.ts', `import '${door}';`);
  expect(await attempt(['run', path])).toMatchObject({ code: 2, err: expect.stringContaining(message) });
});
