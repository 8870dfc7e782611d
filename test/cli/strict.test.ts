/** Every command fails for the same lost work, and passes if it is accepted. `--strict` fails for advice too. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';

const root = temporaryFolder('strict');

const LAGGING = `question: Does the store fail over?
duration: 10s
components:
  writers: { type: clients, rate: 15/s, reads: 0%, calls: { rows: { timeout: 1s, retries: 2 } } }
  rows: { type: kv store, replicas: 1, replication lag: 700ms, failover: 500ms }
faults: [{ crash: rows.1, at: 4s }]
checks: { recovery: within 3s }
`;

function project(design, known?) {
  const folder = mkdtempSync(join(root, 'project-'));
  writeFileSync(join(folder, 'store.yaml'), design);
  if (known !== undefined) writeFileSync(join(folder, 'orrery.known.yaml'), known);
  return join(folder, 'store.yaml');
}

const entry = (subject) => `- { scenario: store, warning: lost-work, subject: ${subject}, reason: Only drafts. }\n`;
const OUT = ['--out', root];

oneIn(2, [
  ['run', OUT],
  ['search', ['--seed', '1', '--schedules', '12', '--profile', 'crashes', '--jobs', '1', ...OUT]],
  ['weak-points', ['--no-pairs', '--jobs', '1']],
])('%s fails for lost work @slow', async (command, flags) => {
  const invoke = (known, ...more) => attempt([command, project(LAGGING, known), ...flags, ...more]);
  const plain = await invoke(undefined);
  expect(plain.code).toBe(1);
  expect([plain.out, plain.err].join()).toContain('lost-work');
  expect((await invoke(entry('other'))).code).toBe(1);
  expect((await invoke(entry('rows'), '--strict')).code).toBe(0);
});

test('`--strict` passes without a warning, and applies to a scenario of actors @slow', async () => {
  const healthy = project(LAGGING.replace('replicas: 1, replication lag: 700ms', 'replicas: "2, semi-sync"'));
  expect((await attempt(['run', healthy, '--strict', ...OUT])).code).toBe(0);
  const file = join(root, 'idle.ts');
  writeFileSync(
    file,
    `import { defineActor, defineScenario, holds } from 'orrery';
export default defineScenario({ name: 'idle', question: 'q', duration: '1s', expect: holds(),
  build: ({ world }) => ({ node: world.node('n', { actor: defineActor({ role: 'server', init: () => ({}) }) }) }), warnings: () => ['gap'] });`,
  );
  expect((await attempt(['run', file, ...OUT])).code).toBe(0);
  expect((await attempt(['run', file, '--strict', ...OUT])).code).toBe(1);
});

test('an accepted warning needs a reason', async () => {
  const { code, err } = await attempt([
    'run',
    project(LAGGING, '- { scenario: store, warning: lost-work, subject: rows }'),
  ]);
  expect([code, err]).toEqual([2, expect.stringContaining('reason')]);
});

test('a design over the request limit reports the duration that fits, and runs with a shorter one @slow', async () => {
  const file = project(`question: q
duration: 2h
components:
  users: { type: clients, rate: 1000/s, calls: api }
  api: { type: server, cores: 8 }
checks: { availability: 99% }`);
  const { code, err } = await attempt(['run', file]);
  const [seconds, advised] = err
    .match(/\d+(?=s\b)/g)
    .slice(-2)
    .map(Number);
  expect([code, seconds, advised]).toEqual([2, 5002, 7]);
  expect((await attempt(['run', file, '-p', `duration=${seconds + 1}s`])).code).toBe(2);
  expect((await attempt(['run', file, '-p', 'duration=3s'])).code).toBe(0);
});
