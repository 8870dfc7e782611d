/** Runs the programs of a compatibility test. */
import { fileURLToPath } from 'node:url';
import { expect } from '@jest/globals';
import { crash } from '../../sim/index.ts';
import { simulate } from '../programs/simulate.ts';

/**
 * Runs programs from a folder of this suite twice, with a crash of the machine `node` from 2 s to 3 s, and expects equal
 * digests and output. The other options are those of `simulate`; the run lasts 6 s. It returns the first result, whose
 * `before(node)` and `after(node)` are the lines that a machine printed before the crash and after the restart.
 */
export async function throughCrash(folder, programs, node, { faults = [], ...options } = {}) {
  const path = fileURLToPath(new URL(folder, import.meta.url));
  const all = { duration: '6s', ...options, faults: [crash({ node, at: '2s', for: '1s' }), ...faults] };
  const first = await simulate(path, programs, all);
  const second = await simulate(path, programs, all);
  expect(second.lines()).toEqual(first.lines());
  expect(second.digest).toBe(first.digest);
  const linesWhen = (isWanted) => (name) =>
    (first.output?.lines ?? []).flatMap((line) => (line.node === name && isWanted(line.at) ? line.text : []));
  return { ...first, before: linesWhen((at) => at < 2e6), after: linesWhen((at) => at >= 3e6) };
}
