/** Default checks apply beside listed ones, and a gap cannot pass. An entry that accepts a warning accepts them too. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';

const newFolder = temporaryFolders('added-checks');
const RUN = 'run scenario.mjs';
const SEARCH = 'search scenario.mjs --seed 1 --jobs 1 --pages quick --schedules';

function resultOf(name, command, entry) {
  const cwd = newFolder();
  cpSync(join('test/fixtures/added-checks', name), cwd, { recursive: true });
  const entries = [{ scenario: name, ...entry, reason: 'It is known.' }];
  if (entry !== undefined) writeFileSync(join(cwd, 'orrery.known.yaml'), JSON.stringify(entries));
  const { status, stdout } = runOrrery(command.split(' '), { cwd });
  return { status, text: stdout.replaceAll(/\s+/g, ' ') };
}

describe.each([
  ['crash-beside-check', 1, 'default-check', 'crashes', 'defaultChecks: { crashes: false }'],
  ['all-500', 1, 'server-error', 'POST /orders', "intended: { 'server-error POST /orders'"],
  ['hang-beside-check', 1, 'hanging-operation', 'save', 'longPoll: true'],
  ['late-hang', 1, 'hanging-operation', 'query', 'longPoll: true'],
  ['page-error', 1, 'async-api', 'tab: an uncaught error', 'preventDefault()'],
  ['caught-refusal', 3, 'unsupported-feature', 'app', "intended: { 'unsupported-feature app (true)'"],
  ['unknown-host', 3, 'unknown-host', 'app', "intended: { 'unknown-host app (payments)'"],
  ['missing-stub', 3, 'missing-stub', 'app', "intended: { 'missing-stub app (api.payments.test)'"],
  ['missing-response', 3, 'missing-response', 'payments', "intended: { 'missing-response payments (POST /charges)'"],
])('%s', (name, status, warning, subject, line) => {
  const commands = [RUN, `${SEARCH} 2 --profile none`];
  oneIn(2, status === 1 ? commands : commands.toReversed())(
    '%s does not pass until it is accepted @slow',
    (command) => {
      expect(resultOf(name, command)).toEqual({ status, text: expect.stringContaining(line) });
      expect(resultOf(name, command, { warning, subject }).status).toBe(0);
    },
  );
});

oneIn(2, [
  ['race-beside-check', 'tolerated-difference', 'POST /deposits'],
  ['race-with-expiry', 'harmless-difference', 'balance'],
])('the proven race of %s fails until it is accepted @slow', (name, warning, subject) => {
  expect(resultOf(name, `${SEARCH} 0`).status).toBe(1);
  expect(resultOf(name, `${SEARCH} 0`, { warning, subject }).status).toBe(0);
  expect(resultOf(name, `${SEARCH} 0`, { warning, subject: 'other' }).status).toBe(1);
});

test('a lock that a fault leaves behind is harmless if it expires @slow', () => {
  expect(resultOf('expiring-lock', `${SEARCH} 0`)).toEqual({
    status: 0,
    text: expect.stringContaining('[expiring-lock]'),
  });
});

test.each([
  [undefined, 1],
  [{ warning: 'server-error', subject: 'POST /orders' }, 0],
  [{ check: 'no server error without a fault', violation: 'server error: POST /orders' }, 0],
  [{ check: 'no server error without a fault', violation: 'server error: POST /carts' }, 1],
])('a server error that only the exploration meets, with the entry %j @slow', (entry, status) => {
  expect(resultOf('explored-error', `${SEARCH} 0`, entry).status).toBe(status);
});
