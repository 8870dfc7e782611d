/** Runs the built command line in a temporary folder. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';

export function temporaryCommandLine() {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'orrery-maelstrom-')));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const orrery = (args, cwd = folder) => {
    const words = [...NODE_FLAGS, resolve('dist/cli/orrery.js'), ...args];
    const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, env, encoding: 'utf8' });
    return { code: status, out: stdout, err: stderr };
  };
  return { folder, orrery };
}
