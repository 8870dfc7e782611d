/** The evaluator starts the same commands as a real shell, in the same folders and with the same variables. */
import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from '../project.ts';
import { FILES, generatedCase, STUBS, withEvaluator, withRealShell } from './generated-scripts.ts';

const folder = temporaryProjects()({ ...FILES, ...STUBS });
const COUNT = Number(process.env.ORRERY_SHELL_SCRIPTS ?? 100);
const installed = ['dash', 'bash'].filter((shell) => spawnSync(shell, ['-c', ':']).status === 0);

for (const dialect of installed)
  test(`generated entry scripts run as in ${dialect} @slow`, () => {
    for (const name of Object.keys(STUBS)) chmodSync(`${folder}/${name}`, 0o755);
    for (let seed = 0; seed < COUNT; seed++) {
      const given = generatedCase(seed, dialect);
      writeFileSync(`${folder}/entry.sh`, given.script);
      const { assumesFailure, ...result } = withEvaluator(dialect, folder, given);
      const real = withRealShell(dialect, folder, given);
      // Every stub succeeds. If the script then fails, the evaluator may assume that a stub fails, and reports that.
      if (assumesFailure && !real.succeeds) continue;
      expect({ seed, ...given, ...result }).toEqual({ seed, ...given, ...real });
    }
  }, 600_000);
