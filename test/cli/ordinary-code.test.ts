/** The command line gives ordinary code in actors the right verdict, whatever the machine. */
import { describe, expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('ordinary');

/** `init` is the source of the state of three nodes, and `holds` that of an invariant on their `states`. */
const scenario = ({ top = '', init, holds = 'true', check = 'always' }) => `${top}
import { ${check}, defineScenario, holds } from 'orrery';
const actor = { role: 'peer', init: () => (${init}) };
export default defineScenario({
  name: 'own', question: 'Does it hold?', duration: '2s', expect: holds(),
  build: ({ world }) => ({ peers: ['a', 'b', 'c'].map((id) => world.node(id, { actor })) }),
  checks: ({ peers }) => [${check}('it holds', (view) => {
    const states = peers.flatMap((peer) => view.state(peer) ?? []);
    return ${holds};
  })],
});`;

function project(parts, files = {}) {
  const cwd = newFolder({ 'own.mjs': scenario(parts), ...files });
  return (command, env = {}) => {
    const { status, stdout, stderr } = runOrrery(command.split(' '), { cwd, env: { ...process.env, ...env } });
    return { status, output: (stdout + stderr).replace(/\s+/g, ' ') };
  };
}

const SEARCH = 'search own.mjs --seed 1 --schedules 6 --pages quick';

describe('the command line @slow', () => {
  test('finds a bug in the timer of a library that has saved setTimeout', () => {
    const top = `const later = setTimeout;
      class Member { leads = false; constructor() { later(() => (this.leads = true), 150); } }`;
    const orrery = project({ top, init: 'new Member()', holds: 'states.filter(({ leads }) => leads).length < 2' });
    const { status, output } = orrery(`${SEARCH} --jobs 1`);
    expect([status, output]).toEqual([1, expect.stringMatching(/setTimeout at own\.mjs:2.*leads: false → true/)]);
    expect(orrery('replay last').status).toBe(0);
  });

  test('gives the top level of a file the date, the zone and the randomness of a run', () => {
    const top = 'const expires = Date.now() + 60_000; const midnight = new Date(2030, 0, 1); const id = Math.random();';
    const init = '{ id, isValid: Date.now() < expires && new Date().getDate() === 1 && Date.now() === +midnight }';
    const orrery = project({ top, init, holds: 'states.every(({ isValid }) => isValid)' });
    const [first, second] = ['America/Los_Angeles', 'Asia/Tokyo'].map((TZ) => orrery('run own.mjs --strict', { TZ }));
    expect(first.status).toBe(0);
    expect(second).toEqual(first);
  });

  test.each([
    ['.unref()', 0],
    ['', 3],
  ])('lets a final check set a timer only without a reference: %j', (suffix, status) => {
    const orrery = project({ init: '{}', check: 'finalState', holds: `Boolean(setTimeout(() => {}, 1)${suffix})` });
    expect(orrery('run own.mjs').status).toBe(status);
  });

  test('is undecided after a dropped callback, unless the known file accepts it', () => {
    const parts = { init: '{ ready: Promise.resolve().then(() => {}) }', check: 'finalState' };
    const dropping = project(parts);
    const undecided = { status: 3, output: expect.stringMatching(/own\.mjs:3: the callback of a promise/) };
    expect(dropping('run own.mjs')).toEqual(undecided);
    expect(dropping(`${SEARCH} --jobs 1`)).toEqual(undecided);
    const entry = '- { scenario: own, warning: host-async, subject: a promise, reason: It only logs. }';
    const accepting = project(parts, { 'orrery.known.yaml': entry });
    expect(accepting('run own.mjs --strict').status).toBe(0);
    expect(accepting(`${SEARCH} --jobs 2 --strict`).status).toBe(0);
    expect(accepting(`${SEARCH} --jobs 1 --no-known`).status).toBe(3);
  });

  test.each([
    ['setTimeout(() => {}, 2_000);', 3],
    ['setInterval(() => {}, 100).unref();', 0],
    ['await new Promise((resolve) => setTimeout(resolve, 1));', 0],
  ])('after %s at the top level, exits with %d', (top, status) => {
    expect(project({ top, init: '{}', check: 'finalState' })('run own.mjs').status).toBe(status);
  });

  test('reports an unhandled rejection in a search as an error of the scenario', () => {
    const orrery = project({ init: "{ timer: setTimeout(async () => { throw new Error('boom'); }, 5) }" });
    expect(orrery(`${SEARCH} --jobs 1`)).toEqual({
      status: 2,
      output: expect.stringMatching(/rejection: Error: boom/),
    });
  });

  test.each(['fs', '* as fs'])('names the remedy if a file writes with import %s', (clause) => {
    const orrery = project({ top: `import ${clause} from 'node:fs';`, init: "{ done: fs.writeFileSync('x', '') }" });
    expect(orrery('run own.mjs')).toEqual({ status: 2, output: expect.stringMatching(/writeFileSync.*machines\(\)/) });
  });

  const HANDLE = 'let next = 0; class Handle { address = ++next; METHOD }';

  test.each([
    ['run own.mjs', 'false'],
    ['search own.mjs --seed 1 --jobs 1 --strategy reactive --schedules 4', 'true'],
    [`${SEARCH} --jobs 1 --strategy random --check-determinism`, 'true'],
  ])('%s names the field that is not deterministic', (command, holds) => {
    const orrery = project({
      top: HANDLE.replace('METHOD', ''),
      init: '{ doc: new Handle(), beat: setInterval(() => {}, 500) }',
      holds,
    });
    expect(orrery(command)).toEqual({ status: 5, output: expect.stringMatching(/a\.doc\.address is \d+ in one run/) });
  });

  test('names a field of the result of toJSON', () => {
    const top = HANDLE.replace('METHOD', 'toJSON() { return { at: this.address }; }');
    const { output } = project({ top, init: '{ doc: new Handle() }', holds: 'false' })('run own.mjs');
    expect(output).toMatch(/a\.doc\.at is \d+ in one run/);
  });

  test('ignores the internals of an object that has toJSON', () => {
    const top = HANDLE.replace('METHOD', 'toJSON() { return 1; }');
    expect(project({ top, init: '{ doc: new Handle() }', holds: 'false' })('run own.mjs').status).toBe(1);
  });
});
