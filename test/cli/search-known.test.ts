import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { SearchFile } from '../../harness/search/search-file.ts';
import { acceptanceOf } from '../../reports/search/known-texts.ts';
import { SCRIPTED_EXPERIMENTS } from '../support/scripted-experiments.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const root = temporaryFolder('known');

/** Creates a project whose scenario files are in a folder below its known findings. */
function project(name: string, files: Record<string, string>) {
  const cwd = join(root, name);
  mkdirSync(join(cwd, 'src'), { recursive: true });
  for (const [path, text] of Object.entries(files)) writeFileSync(join(cwd, 'src', path), text);
  const accepted = new Set<string>();
  return {
    orrery(line: string) {
      const args = [...line.split(' '), '--json', '--pages', 'quick'];
      const { status, stdout, stderr } = runOrrery(args, { cwd });
      return { status, stderr, file: JSON.parse(stdout || '{}') as SearchFile };
    },
    accept(file: SearchFile, reason = 'T-1') {
      for (const line of acceptanceOf(file.findings.slice(0, 1), file)!.lines) accepted.add(line);
      writeFileSync(
        join(cwd, 'orrery.known.yaml'),
        [...accepted].join('\n').replaceAll('reason: ""', `reason: "${reason}"`),
      );
    },
  };
}

const triggersOf = ({ findings }: SearchFile) => findings.flatMap(({ identities = [] }) => identities[0]?.faults ?? []);

// Both the API and the database are single points of failure.
const DESIGN = `question: Does the shop stay available?
duration: 20s
components:
  customers: { type: clients, rate: 10/s, calls: { api: { timeout: 300ms } } }
  api: { type: service, calls: db }
  db: { type: sql database }
checks:
  availability: at least 99%
`;

test('a design with two bugs behind one check fails until both are accepted, also in shards @slow @long', () => {
  const { orrery, accept } = project('design', { 'shop.yaml': DESIGN });
  const search = 'search src/shop.yaml --seed 1 --profile crashes --schedules 8 --budget 10';
  const first = orrery(`${search} --jobs 1 --bail`).file;
  accept(first, '');
  expect(orrery(search)).toMatchObject({ status: 2, stderr: expect.stringContaining('orrery.known.yaml:1: reason') });
  accept(first);
  const { status, file: second } = orrery(`${search} --jobs 2`);
  expect(status).toBe(1);
  expect([...triggersOf(first), ...triggersOf(second)].sort()).toEqual(['any fault on api', 'any fault on db']);

  for (const shard of [1, 2]) orrery(`${search} --jobs 1 --shard ${shard}/2 --out shards`);
  const merged = orrery('merge shards/shop-1-crashes-1of2.search.json shards/shop-1-crashes-2of2.search.json').file;
  expect([merged.known, merged.violated, triggersOf(merged)]).toEqual([
    second.known,
    second.violated,
    triggersOf(second),
  ]);

  accept(second);
  expect(orrery(`${search} --jobs 1 --resume`)).toMatchObject({ status: 2, stderr: expect.stringContaining('known') });
  expect(orrery(`${search} --jobs 1 --bail`)).toMatchObject({ status: 0, file: { schedules: 8, findings: [] } });
  expect(orrery(`${search} --jobs 1 --bail --no-known`).status).toBe(1);
}, 240_000);

// The client sends a job again if its connection breaks, and also if the store is slow to answer.
const PROGRAM = {
  'jobs.ts': `import { always, defineScenario, holds } from 'orrery';
import { machines } from 'orrery/programs';
export default defineScenario({
  name: 'jobs', question: 'Is each job stored once?', duration: '8s', recovery: false, expect: holds(),
  build: ({ world }) => machines(world, { store: { main: 'store.cjs' }, app: { main: 'app.cjs' } }),
  checks: () => [always('once', ({ nodes }) => nodes.every(({ state }) => !state?.facts?.twice) || 'a job is stored twice')],
  nemesis: { profiles: ['network', 'pauses'], limits: { kinds: ['connection-reset', 'pause'] } },
});`,
  'store.cjs': `const seen = new Set();
require('node:net').createServer((socket) => socket.on('error', () => {}).on('data', (job) => {
  if (seen.has(String(job))) orrery.publish({ twice: true });
  seen.add(String(job));
  setTimeout(() => socket.end('ok'), 150);
})).listen(80);`,
  'app.cjs': `function send(job) {
  const socket = require('node:net').connect(80, 'store', () => socket.write(String(job)));
  const slow = setTimeout(() => { socket.destroy(); send(job); }, 500);
  socket.on('error', () => { clearTimeout(slow); setTimeout(send, 50, job); });
  socket.on('data', () => { clearTimeout(slow); socket.destroy(); send(job + 1); });
}
setTimeout(send, 200, 1);`,
};

test('a program that repeats a job after a reset and after a pause is searched past each of them @slow @long', () => {
  const { orrery, accept } = project('program', PROGRAM);
  const triggers: string[] = [];
  for (;;) {
    const { status, file } = orrery('search src/jobs.ts --seed 2 --schedules 20 --jobs 1 --bail');
    if (status === 0) break;
    expect(triggersOf(file)).toHaveLength(1);
    expect(triggers).not.toContain(triggersOf(file)[0]);
    triggers.push(...triggersOf(file));
    accept(file);
  }
  expect(triggers).toEqual(
    expect.arrayContaining(['connection-reset between app and store', expect.stringMatching(/^pause on/)]),
  );
  const other = orrery('search src/jobs.ts --seed 1 --schedules 18 --jobs 1 --no-shrink');
  expect(other).toMatchObject({ status: 0, file: { findings: [] } });
  expect(other.file.known!.schedules).toBeGreaterThan(0);
}, 240_000);

test('--bail continues past an accepted finding of an experiment @slow @long', () => {
  const { orrery, accept } = project('lab', {
    'lab.ts': SCRIPTED_EXPERIMENTS,
    'app.cjs': 'setInterval(() => {}, 60_000);',
  });
  const search = () => orrery('search src/lab.ts --seed s --schedules 1 --jobs 1 --bail');
  for (const cause of ['stock', 'coupon']) {
    const { status, file } = search();
    expect([status, ...file.findings.map(({ experiment }) => experiment?.cause)]).toEqual([1, cause]);
    accept(file);
  }
  const { status, file } = search();
  expect([status, file.schedules, ...file.known!.entries.map(({ inExperiment }) => inExperiment)]).toEqual([
    0,
    1,
    true,
    true,
  ]);
}, 240_000);

test('a known problem of a default check does not mask another one in the same run @slow @long', () => {
  const { orrery, accept } = project('exits', {
    'exit.cjs': 'setTimeout(() => process.exit(1), Number(process.env.AFTER));',
    'exits.ts': `import { defineScenario, holds } from 'orrery';
import { machines } from 'orrery/programs';
const exit = (AFTER) => ({ main: 'exit.cjs', env: { AFTER } });
export default defineScenario({
  name: 'exits', question: 'Do the programs stay up?', duration: '20s', recovery: false, expect: holds(), checks: () => [],
  build: ({ world }) => machines(world, { early: exit('11000'), late: exit('12000') }, { defaultChecks: { crashes: true } }),
});`,
  });
  const search = () => orrery('search src/exits.ts --seed 1 --schedules 1 --jobs 1 --no-shrink');
  for (const name of ['early', 'late']) {
    const { file } = search();
    expect(file.findings).toMatchObject([{ message: expect.stringContaining(name) }]);
    accept(file);
  }
  expect(search()).toMatchObject({ status: 0, file: { known: { entries: [{ count: 1 }, { count: 1 }] } } });
}, 240_000);

test('each crash of a program needs its own entry, and an entry of 0.5.0 lists them all @slow', () => {
  const { orrery, accept } = project('crashes', {
    'job.cjs': `const fs = require('node:fs');
const Kind = fs.existsSync('/tmp/ran') ? TypeError : RangeError;
fs.writeFileSync('/tmp/ran', '');
setTimeout(() => { throw new Kind('at ' + Date.now()); }, 11_000);`,
    'jobs.ts': `import { defineScenario, holds } from 'orrery';
import { machines } from 'orrery/programs';
export default defineScenario({
  name: 'jobs', question: 'Does the job stay up?', duration: '50s', recovery: false, expect: holds(),
  build: ({ world }) => machines(world, { job: { main: 'job.cjs', node: { supervisor: { first: '1s' } } } }),
});`,
  });
  const search = () => orrery('search src/jobs.ts --seed 1 --schedules 1 --jobs 1 --no-shrink --verbose');
  const matched = ['RangeError', 'TypeError'].flatMap((error) => {
    const { file, stderr } = search();
    expect(stderr).toContain(error);
    expect(file.findings).toMatchObject([
      { identities: [{ violation: `uncaught error: job: Uncaught ${error}: at #` }] },
    ]);
    accept(file);
    return file.findings[0].identities;
  });
  const former = { check: matched[0].check, violation: 'uncaught error', faults: [] };
  accept({ scenario: 'jobs', findings: [{ identities: [former] }] });
  expect(search()).toMatchObject({
    status: 0,
    file: { known: { entries: [{ count: 1 }, { count: 1 }, { count: 1, matched }] } },
  });
}, 240_000);
