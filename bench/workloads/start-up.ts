/** Measures the start-up time of the command line, relative to an empty Node process. */
import { execFileSync } from 'node:child_process';
import { inPackage } from '../../cli/host/package-paths.ts';
import { contest, type Contestant } from '../base/contest.ts';
import type { Line, Row } from '../base/row.ts';
import { perRound, spreadOf } from '../base/statistics.ts';

const node = (...words: readonly string[]): Contestant => ({
  run() {
    execFileSync(process.execPath, words, { stdio: 'ignore' });
    return 1;
  },
});

const orrery = (...words: readonly string[]): Contestant => node(inPackage('dist/cli/orrery.js'), ...words);

export const startUp: Row = {
  name: 'start-up',
  measure({ rounds }): readonly Line[] {
    const [bare = [], list = [], run = []] = contest(rounds, [
      node('--eval', '0'),
      orrery('list'),
      orrery('run', 'split-brain', '--reporter', 'silent'),
    ]);
    const line = (work: string, times: readonly number[]): Line => ({
      work,
      cost: spreadOf(times),
      reference: spreadOf(bare),
      figure: spreadOf(perRound(times, bare, (ours, theirs) => ours / theirs)),
      unit: '×',
    });
    return [line('orrery list, to a bare node', list), line('orrery run split-brain, to a bare node', run)];
  },
};
