/** A program that dies of a feature that Orrery lacks is a gap, and any other death is left to the checks. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runFile } from '../../entries/programs.ts';
import { temporaryProjects } from './project.ts';

const project = temporaryProjects();
const SPAWN = "require('child_process').execSync('node x.js')";
const later = (code, delay = 1500) => `setTimeout(() => { ${code} }, ${delay});`;

async function resultOf(programs, more = '') {
  const entries = Object.keys(programs).map((name) => `${name}: { main: '${name}.cjs' }`);
  const folder = project({
    ...Object.fromEntries(Object.entries(programs).map(([name, code]) => [`${name}.cjs`, code])),
    'a.scenario.ts': `import { always, defineScenario, holds } from 'orrery';
      import { machines, redis } from 'orrery/programs';
      export default defineScenario({
        name: 'gaps', question: 'Does a program exit?', duration: '5s', recovery: false, expect: holds(),
        build: ({ world }) => machines(world, { ${entries}, ${more} }),
        checks: () => [always('no exit', ({ nodes }) => nodes.every(({ state }) => !state?.exitCode))],
      });`,
  });
  return runFile(join(folder, 'a.scenario.ts'), { seed: '1' });
}

const verdictsOf = async (programs, more = '') => (await resultOf(programs, more)).verdicts;
const gapsIn = (verdicts) => verdicts.flatMap(({ gap, witness }) => (gap === undefined ? [] : witness.nodes));

test('a death from an unsupported feature is a gap, however its error ends the program @slow', async () => {
  const dying = {
    starting: SPAWN,
    uncaught: later(SPAWN),
    event: later("require('child_process').fork('x.js')"),
    rejected: later(`Promise.resolve().then(() => ${SPAWN})`),
    logged: later(`try { ${SPAWN} } catch (error) { console.error(error); process.exit(1); }`),
    graceful: `process.on('uncaughtException', () => { ${later('process.exit(1)')} }); ${later(SPAWN)}`,
  };
  // Equal reasons would be reported once.
  const programs = Object.entries(dying).map(([name, code]) => [name, code.replace('x.js', `${name}.js`)]);
  const verdicts = await verdictsOf({ idle: '', ...Object.fromEntries(programs) });
  expect([verdicts[0].status, gapsIn(verdicts)]).toEqual(['undecided', Object.keys(dying)]);
  expect(verdicts.at(-1).gap).toContain('graceful.js');
});

test('a program that survives an unsupported feature and dies of something else violates the check', async () => {
  const after = (code, delay) =>
    later(
      `try { ${SPAWN} } catch (error) { console.error(error); } orrery.publish({ works: true }); ${later(code, delay)}`,
    );
  const verdicts = await verdictsOf({
    throws: after("throw new Error('bug')", 10),
    logs: after("console.error('bug'); process.exit(1)", 10),
    late: after('process.exit(1)', 2000),
  });
  expect([verdicts[0].status, gapsIn(verdicts)]).toEqual(['violated', []]);
});

test("a service's gap and a program's are both reported, and an earlier violation stays @slow", async () => {
  const app = `require('net').connect(6379, 'cache').write('DUMP a\\r\\n');`;
  const verdicts = await verdictsOf(
    { buggy: later('process.exit(1)', 1100), app: later(app, 1200) + later(SPAWN) },
    'cache: redis()',
  );
  expect([verdicts[0].status, gapsIn(verdicts)]).toEqual(['violated', ['cache', 'app']]);
});

const caught = (name) => `try { ${SPAWN.replace('x.js', name)} } catch {}`;
const SERVE = "require('net').createServer((socket) => socket.end('hi')).listen(80);";
const CALL = "require('net').connect(80, 'peer').resume()";

test('a program that catches the rejection of an addon or a child process and then ends is a gap @slow', async () => {
  const ending = {
    silent: caught('a'),
    addon: `require('fs').writeFileSync('/tmp/b.node', ''); try { require('/tmp/b.node'); } catch { throw new Error('no engine'); }`,
    cluster: "try { require('cluster').fork(); } catch {}",
    event: "require('child_process').spawn('d').on('error', () => {});",
    server: `require('net').createServer().listen(80); ${later(`${caught('e')} process.exit(1);`)}`,
    late: caught('f') + later("console.error('giving up'); process.exit(1)", 3000),
    reports: later(caught('g') + CALL),
    fails: later(`${caught('h')} ${CALL}.on('close', () => process.exit(1));`),
    slow: caught('i') + later(CALL),
    publishes: `${caught('j')} orrery.publish({ skipped: true });`,
    stops: caught('k') + SERVE + later('process.exit(0)'),
  };
  const { verdicts } = await resultOf({ peer: SERVE, ...ending });
  expect(verdicts.filter(({ reason }) => reason === 'unsupported-feature')).toEqual([]);
  expect([verdicts[0].status, gapsIn(verdicts).sort()]).toEqual(['undecided', Object.keys(ending).sort()]);
});

test('an exit after a caught rejection leaves the run undecided @slow', async () => {
  const programs = { app: later(`${caught('a')} process.exit(1);`) };
  expect((await resultOf(programs)).status).toBe('undecided');
});

test('a caught rejection leaves the run undecided, and does not hide a later bug @slow', async () => {
  const working = {
    peer: caught('a') + SERVE,
    client: `${caught('b')} orrery.operation({ f: 'read' }, () => void ${CALL});`,
    idle: `${caught('c')} setInterval(() => {}, 1000);`,
  };
  const { verdicts, status } = await resultOf(working);
  const scopes = verdicts.flatMap(({ reason, scope }) => (reason === 'unsupported-feature' ? scope : []));
  expect([status, scopes]).toEqual(['undecided', Object.keys(working)]);
  const failing = {
    peer: working.peer + later('process.exit(1)'),
    worker: caught('e') + later(CALL, 1200) + later('process.exit(1)'),
    job: caught('d') + later('null.bug'),
  };
  expect((await resultOf(failing)).status).toBe('violated');
});
