import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { runFile } from 'orrery/programs';

const SCENARIO = fileURLToPath(new URL('election.scenario.ts', import.meta.url));

/** Searches the possible packet arrival orders. Exit code 1 means that one of them violated the check. */
function searchOrders(...options) {
  const orrery = fileURLToPath(new URL('../cli/orrery.js', import.meta.resolve('orrery')));
  const out = mkdtempSync(join(tmpdir(), 'election-'));
  const search = ['search', SCENARIO, '--order', 'random', '--seed', '1', '--budget', '1', '--out', out];
  return spawnSync(process.execPath, [orrery, ...search, ...options], { encoding: 'utf8' });
}

test('each term has one leader in the default event order', async () => {
  const { status, output } = await runFile(SCENARIO);
  assert.equal(status, 'held');
  assert.match(output.lines[0].text, /^leads in term 1$/);
});

test('liferaft elects two leaders in one term when two vote requests arrive together', () => {
  const { status, stdout } = searchOrders('--bail', '--runs', '500');
  assert.equal(status, 1, stdout);
  assert.match(stdout, /leads in the same term/);
});

test('each term has one leader when votes are persisted and packets are handled one at a time', () => {
  const { status, stdout } = searchOrders('--runs', '20', '--param', 'disk=true');
  assert.equal(status, 0, stdout);
});
