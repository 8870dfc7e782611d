/** Runs the built command line in a temporary folder. */
import { spawnSync } from 'node:child_process';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { ORRERY } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

export function temporaryCommandLine() {
  const folder = temporaryFolder('maelstrom');
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const orrery = (args, cwd = folder) => {
    const words = [...NODE_FLAGS, ORRERY, ...args];
    const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, env, encoding: 'utf8' });
    return { code: status, out: stdout, err: stderr };
  };
  return { folder, orrery };
}
