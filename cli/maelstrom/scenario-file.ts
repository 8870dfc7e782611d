/**
 * Writes the options of a test as a scenario file. Worker threads, repros and every other command then treat the test
 * like any scenario.
 */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { textDigest } from '../../sim/internal.ts';
import { checkWritable, writeAtomically } from '../../harness/host/files.ts';
import type { TestOptions } from './test-options.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';

/** Returns the path. It contains a digest of the options, so that other options leave earlier repros valid. */
export function writeScenarioFile(given: TestOptions, folder: string): string {
  checkWritable(folder, '--out');
  const bin = pathFrom(realpathSync(folder), realpathSync(given.bin));
  const options = { ...given, bin };
  const text = [
    '// Written by orrery maelstrom test. The repro files in this folder refer to it.',
    "import { maelstrom } from 'orrery/programs';",
    '',
    'export default maelstrom({',
    ...Object.entries(options).map(([name, value]) => `  ${name}: ${JSON.stringify(value)},`),
    '});',
    '',
  ].join('\n');
  const path = join(folder, `maelstrom-${given.workload}-${textDigest(text).slice(0, 6)}.mjs`);
  writeAtomically(path, text);
  return path;
}
