/** A part of Node that no list names never reaches the host. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/node-flags.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('fail-closed');

test('while a machine is current, the host’s files, sockets and processes are refused, and so is an unlisted binding @slow', () => {
  const args = [...NODE_FLAGS, 'test/fixtures/host/leaked-modules.mjs', folder];
  expect(JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }))).toEqual({
    ...Object.fromEntries(['file', 'socket', 'process', 'binding'].map((key) => [key, 'ERR_ORRERY_UNSUPPORTED'])),
    afterwards: 'allowed',
  });
  expect(readdirSync(folder)).toEqual(['afterwards']);
});
