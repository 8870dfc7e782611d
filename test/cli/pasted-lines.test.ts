/** Nothing that a command offers for pasting weakens a gate. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const root = temporaryFolder('pasted');

function invoke(command, { design, known = '' }, ...flags) {
  const folder = mkdtempSync(join(root, 'project-'));
  writeFileSync(join(folder, 'shop.yaml'), design);
  writeFileSync(join(folder, 'orrery.known.yaml'), known);
  return attempt([command, join(folder, 'shop.yaml'), '--strict', '--out', folder, ...flags]);
}

const quorums = (size, check) => `question: q
duration: 10s
components:
  users: { type: clients, users: 1, think time: 50ms, reads: 50%, keys: 2, calls: db }
  db: { type: quorum store, read quorum: ${size}, write quorum: ${size} }
faults: [{ pause: db.1, at: 300ms, for: 200ms }]
checks: { reads: never stale, ${check} }
`;

test.each([
  ['availability: 50%', '1/storm2/+1s-load', true],
  ['availability: 50%', '1/r2/+1s-load', false],
  ['recovery: within 2s', '1/r2/+3s-load', true],
  ['writes: never lost', '1/storm2', false],
])('with "%s", the seed %s leaves the run undecided: %s @slow', async (check, seed, isSkipped) => {
  const { code, out } = await invoke('run', { design: quorums(2, check) }, '--seed', seed);
  expect([code, out.join().includes('skipped-check')]).toEqual([isSkipped ? 3 : 0, isSkipped]);
});

test('the finding of a storm offers no seed that skips an SLO @slow @long', async () => {
  const flags = ['--seed=1', '--strategy=storm', '--profile=network', '--bail', '--budget=40', '--jobs=1', '--json'];
  const { out } = await invoke('search', { design: quorums(1, 'availability: 99%') }, ...flags);
  const [{ seed, regression }] = JSON.parse(out).findings;
  expect([seed, regression?.seed ?? ''].map((one) => one.includes('storm'))).toEqual([true, false]);
});

test('the printed line for lost work accepts only its cause, and an entry without a cause shows what it hides @slow', async () => {
  const design = `question: q
duration: 12s
components:
  users: { type: clients, rate: 20/s, reads: 0%, calls: api }
  api: { type: server, calls: { writer: { async: yes, timeout: 5s } } }
  writer: { type: server, calls: { db: { timeout: 300ms, retries: 10, backoff: 200ms } } }
  db: { type: kv store, replicas: 1, replication lag: 200ms, failover: 500ms }
faults: [{ crash: db.1, at: 3s, for: 2s }]
checks: [availability: 90%]
`;
  const failing = '--param=writer.error-rate=60%';
  const printed = (await invoke('run', { design })).out.join(' ').replaceAll(/\s+/g, ' ');
  const [line] = /intended: \{.*?\}/.exec(printed);
  // Users commit this key.
  expect(line).toContain("'lost-work db (missing-from db)'");
  expect((await invoke('run', { design: design + line })).code).toBe(0);
  expect((await invoke('run', { design: design + line }, failing)).code).toBe(1);
  const known = '- { scenario: shop, warning: lost-work, subject: db, reason: Only drafts. }';
  const broad = await invoke('run', { design, known }, failing);
  expect([broad.code, broad.out.join()]).toEqual([0, expect.stringContaining('async-call error writer')]);
});
