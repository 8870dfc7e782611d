/** The repro of another release never passes silently, and a pinned test of a fixed bug stays green. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, jest, test } from '@jest/globals';
import { loadFile } from '../../cli/load/load-scenario.ts';
import { assertHolds } from '../../entries/test.ts';
import { hasSameFiles } from '../../harness/load/old-repros.ts';
import { crash, defineActor, defineScenario, finalState, holds, reproOf, run, VERSION } from '../../sim/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const folderWith = temporaryFolders('old-repros');

/** Unless it waits for its fsync, the store loses a confirmed write in a crash just after 1 s. */
const source = ({ waits = false, id = 'a' } = {}) => `
import { defineActor, defineScenario, finalState, holds, flag } from 'orrery';
const store = (waits) => defineActor({
  role: 'store',
  init: () => ({ ids: [] }),
  recover: (disk) => ({ ids: [...(disk.read('ids') ?? [])] }),
  on: {
    put(state, { id }, ctx) {
      const { sender } = ctx;
      state.ids.push(id);
      ctx.disk.write('ids', state.ids);
      if (!waits) ctx.send(sender, 'stored', { id });
      ctx.spawn(function* () {
        yield* ctx.disk.fsync('ids');
        if (waits) ctx.send(sender, 'stored', { id });
      });
    },
  },
});
const writer = (to) => defineActor({
  role: 'client',
  init: () => ({ confirmed: [] }),
  start: (_state, ctx) => ctx.setTimer('put', '1s'),
  timers: { put: (_state, ctx) => ctx.send(to, 'put', { id: '${id}' }) },
  on: { stored: (state, { id }) => void state.confirmed.push(id) },
});
export default defineScenario({
  name: 'receipts',
  question: 'Is a confirmed write kept?',
  duration: '3s',
  params: { waits: flag(${waits}, 'Whether the store confirms only synced writes.') },
  nemesis: { limits: { kinds: ['crash'], mustHeal: ['crash'] } },
  build({ world, params }) {
    const target = world.node('store', { actor: store(params.waits) });
    return { target, source: world.node('writer', { actor: writer(target) }) };
  },
  checks: ({ target, source }) => [
    finalState('kept', (view) => view.state(source).confirmed.every((id) => view.state(target).ids.includes(id))),
  ],
  expect: holds(),
});`;

const FILE = 'receipts.orrery.mjs';
const CRASH = { kind: 'crash', id: 'F1', at: '2s', for: '3ms', node: 'store' };
const AT_THE_STEP = { ...CRASH, at: undefined, after: { node: 'store', sends: 'stored', delay: '1us' } };

/** Writes a repro that claims a failure of `before`, but whose crash comes too late, and then changes the code to `now`. */
async function project(before, now, engine = '0.9.0') {
  const cwd = folderWith({ [FILE]: before });
  const orrery = (command) => runOrrery([...command.split(' '), '--json'], { cwd });
  const [{ code }] = await loadFile(join(cwd, FILE));
  const finding = { check: 'kept', params: [], steps: [AT_THE_STEP] };
  const outcome = { status: 'violated', violated: ['kept'], operations: 0, digest: '0'.repeat(16), finding };
  const repro = { schemaVersion: 2, scenario: 'receipts', file: FILE, params: {}, seed: '1', schedule: [CRASH] };
  writeFileSync(join(cwd, 'old.repro.json'), JSON.stringify({ ...repro, ...outcome, engine, code }));
  writeFileSync(join(cwd, FILE), now);
  const outcomeOf = (command) => {
    const { status, stdout } = orrery(command);
    const json = JSON.parse(stdout);
    const { report } = json.runs?.[0] ?? json;
    const codes = [...report.warnings, ...report.untested].map((one) => one.code);
    return [status, report.status, codes.filter((one) => ['old-repro', 'stale-repro'].includes(one))];
  };
  return { cwd, outcomeOf };
}

const RUN = `run ${FILE} --faults old.repro.json`;
const REPLAY = 'replay old.repro.json';
const SEARCH = `search ${FILE} --from old.repro.json --seed 1 --jobs 1 --pages quick`;
const BROKEN = source();
const FIXED = source({ waits: true });

describe('the repro of another release, which no longer fails, @slow', () => {
  test('is undecided if the code is unchanged', async () => {
    const { outcomeOf } = await project(FIXED, FIXED);
    for (const command of [RUN, REPLAY, SEARCH]) expect(outcomeOf(command)).toEqual([3, 'undecided', ['stale-repro']]);
  });

  test('fails if the code has changed, and a neighbour still has the bug', async () => {
    const { outcomeOf } = await project(BROKEN, source({ id: 'b' }));
    for (const command of [RUN, REPLAY, SEARCH]) expect(outcomeOf(command)).toEqual([1, 'failed', []]);
  });

  test('passes with a warning after a fix, even with --strict', async () => {
    const { outcomeOf } = await project(BROKEN, FIXED);
    expect(outcomeOf(`${RUN} --strict`)).toEqual([0, 'passed', ['old-repro']]);
    expect(outcomeOf(`${SEARCH} --strict`)).toEqual([0, 'passed', ['old-repro']]);
    expect(outcomeOf(REPLAY)).toEqual([5, 'passed', ['old-repro']]);
  });

  test('takes another value of a parameter for a change, and the same value for none @long', async () => {
    const { outcomeOf } = await project(BROKEN, BROKEN);
    expect(outcomeOf(`${RUN} -p waits=true`)).toEqual([0, 'passed', ['old-repro']]);
    expect(outcomeOf(`${SEARCH} -p waits=true`)).toEqual([0, 'passed', ['old-repro']]);
    expect(outcomeOf(`${RUN} -p waits=false`)).toEqual([3, 'undecided', ['stale-repro']]);
  });

  test('fails a test of the same file, but not one of the fixed file', async () => {
    const pin = ({ cwd }) =>
      assertHolds(pathToFileURL(join(cwd, FILE)), {
        from: cwd,
        seed: '1',
        schedules: 2,
        jobs: 1,
        out: join(cwd, 'out'),
      });
    const unchanged = await project(FIXED, FIXED);
    expect(() => pin(unchanged)).toThrow('is undecided');
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => undefined);
    pin(await project(BROKEN, FIXED));
    expect(warn.mock.calls).toEqual([[expect.stringContaining('0.9.0')]]);
    warn.mockRestore();
  });
});

test('the passing repro of this release needs no search @slow', async () => {
  const { outcomeOf } = await project(BROKEN, FIXED, VERSION);
  expect(outcomeOf(RUN)).toEqual([0, 'passed', []]);
});

test('a test of a fixed scenario object stays green, with a warning', () => {
  const keeping = (recovered) =>
    defineScenario({
      name: 'forgetful',
      question: 'Does the value survive?',
      duration: '1s',
      nemesis: { limits: { kinds: ['crash'], mustHeal: ['crash'] } },
      build: ({ world }) => ({
        node: world.node('n1', {
          actor: defineActor({ role: 'store', init: () => ({ value: 1 }), recover: () => ({ value: recovered }) }),
        }),
      }),
      checks: ({ node }) => [finalState('kept', (view) => view.state(node)?.value === 1)],
      expect: holds(),
    });
  const failure = run(keeping(0), { faults: [crash({ node: 'n1', at: '100ms', for: '10ms' })] });
  const from = folderWith({ 'old.repro.json': JSON.stringify({ ...reproOf(failure), engine: '0.9.0' }) });
  const options = { from, seed: '1', schedules: 2, out: join(from, 'out') };
  expect(() => assertHolds(keeping(0), options)).toThrow('does not hold');
  const warn = jest.spyOn(console, 'warn').mockImplementation(() => undefined);
  assertHolds(keeping(1), options);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('0.9.0')]]);
  warn.mockRestore();
});

const [A, B] = ['a', 'b'].map((digit) => digit.repeat(16));

test.each([
  ['another version of Node', { Node: '26.1.0', 'api.js': A }, true],
  ['an upgrade of Orrery', { Node: '20.1.0', 'api.js': A, '../package-lock.json': B }, true],
  ['an edited file', { Node: '20.1.0', 'api.js': B }, false],
  ['a new migration', { Node: '20.1.0', 'api.js': A, '002.sql': B }, false],
  ['a deleted file', { Node: '20.1.0' }, false],
])('%s: the files of programs are the same: %j is %s', (_, uses, isSame) => {
  expect(hasSameFiles({ uses: { Node: '20.1.0', 'api.js': A } }, uses)).toBe(isSame);
});
