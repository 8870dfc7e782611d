/** A run that cannot write its files. A file size limit simulates a full disk. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { ORRERY } from '../support/command.ts';
import { makeFolder } from '../support/folders.ts';

test.each(['1', '2'])('verdicts are still printed when the disk is full (threads: %s) @slow', (jobs) => {
  const folder = makeFolder('full');
  const command = `trap '' XFSZ; ulimit -f 1; exec "$0" "$@"`;
  const args = ['run', 'lease-drift*', '--reporter', 'list', '--reporter', 'html', '--out', folder, '--jobs', jobs];
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const { status, stdout, stderr } = spawnSync('bash', ['-c', command, process.execPath, ORRERY, ...args], {
    encoding: 'utf8',
    env,
  });
  rmSync(folder, { recursive: true });
  expect(stdout).toContain('2 runs: 2 as expected');
  expect(stderr).toMatch(/orrery: output: got .*, expected a writable path \(EFBIG.* \(and \d+ more\)/);
  expect(status).toBe(2);
});
