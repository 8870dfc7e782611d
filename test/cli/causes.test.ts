/** An explanation blames only the faults that matter, and dates a loss when it happens. */
import { expect, test } from '@jest/globals';
import { headline } from '../../explain/facts/headline.ts';
import { stepsOf } from '../../explain/trace/steps.ts';
import { temporaryProjects } from '../programs/project.ts';
import { runOrrery } from '../support/command.ts';

const project = temporaryProjects();

/** Runs all scenarios and designs among `files`, and returns their results. */
function resultsOf(files) {
  const scenarios = Object.keys(files).filter((name) => /\.(ts|yaml)$/.test(name));
  const args = ['run', ...scenarios, '-r', 'json', '--jobs', '1'];
  const { stdout, stderr } = runOrrery(args, { cwd: project(files), maxBuffer: 1e8 });
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout).runs.map((run) => run.result ?? run);
}

const blamed = (result) => stepsOf(result).flatMap(({ fault }) => fault ?? []);

const design = (check, ...faults) => `question: Which fault matters?
duration: 8s
components:
  shop: { type: clients, rate: 40/s, reads: 0%, keys: 500, calls: { web: { timeout: 300ms } } }
  web: { type: server, calls: { store: { timeout: 150ms } } }
  store: { type: kv store, replicas: '1, async', replication lag: 200ms, failover: 300ms }
faults: [${faults.map((fault) => `{ ${fault} }`)}]
checks: { ${check} }`;

test('a design’s explanation names the needed faults, and one of two that each suffice @slow', () => {
  const split = 'id: split, isolate: store.1, at: 3s, for: 1s';
  const results = resultsOf({
    'a.yaml': design('writes: never lost', split, 'id: blip, crash: web, at: 3950ms, for: 40ms'),
    'b.yaml': design(
      'availability: 99%',
      'id: one, crash: web, at: 3s, for: 1s',
      'id: two, isolate: web, at: 3s, for: 1s',
    ),
    'c.yaml': design(
      'availability: 99%',
      'id: one, crash: web, at: 2s, for: 1s',
      'id: two, crash: web, at: 5s, for: 1s',
    ),
  });
  expect(results.map(blamed)).toEqual([['split'], [expect.any(String)], ['one']]);
  expect(results[0].faults[1]).toMatchObject({ unneeded: true });
  expect(results[2].faults.filter(({ unneeded }) => unneeded)).toEqual([]);
});

test('a program’s write is lost at the crash of its store, or at the command that removes it @slow @long', () => {
  const results = resultsOf({
    'app.mjs': `import { connect } from 'node:net';
      const socket = connect(6379, 'store').on('error', () => {});
      const send = (line) => new Promise((done) => socket.once('data', () => done()).write(line + '\\r\\n'));
      await orrery.operation({ f: 'write', key: 'k', input: 'a' }, () => send('SADD k a'));
      setInterval(() => socket.write('PING\\r\\n'), 10);
      setTimeout(() => send('DEL k'), 3005);`,
    'all.ts': `import { crash, defineScenario, holds, lastWritesKept, noAcknowledgedWriteLost, s } from 'orrery';
      import { machines, redis } from 'orrery/programs';
      const inSet = (store) => noAcknowledgedWriteLost({ survivors: () => store.members('k') });
      const byKey = (store) => lastWritesKept({ values: () => new Map(store.members('k').map((one) => ['k', one])) });
      const cases = [[inSet, 'other', 'store'], [inSet, 'other'], [byKey, 'other', 'store']];
      export default cases.map(([check, ...nodes], n) => defineScenario({
        name: 'loss-' + n, question: 'When is it lost?', duration: s(4), recovery: false, expect: holds(),
        build: ({ world }) => machines(world, { store: redis({ persistence: 'none' }), other: redis(), app: { main: 'app.mjs' } }),
        faults: () => nodes.map((node, i) => crash({ id: node, node, at: s(1 + i), for: '50ms' })),
        checks: ({ store }) => [check(store)] }));`,
  });
  expect(results.map(blamed)).toEqual([['store'], [], ['store']]);
  expect(results.map((result) => headline(result).at / 1e6)).toEqual([2, expect.closeTo(3.005, 2), 2]);
  expect(headline(results[1]).loss.node).toBe('store');
});
