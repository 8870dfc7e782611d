/** Measures the rate of race experiments on a Compose project, and how their cost grows with rows that they do not touch. */
import { execFileSync } from 'node:child_process';
import { inPackage } from '../../harness/host/package-paths.ts';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { findBinaries } from '../../services/postgres/cluster/binaries.ts';
import type { Line, Row } from '../base/row.ts';
import { perRound, spreadOf } from '../base/statistics.ts';
import type { RaceCosts, RaceRound } from './race-batches.ts';

const ROW_COUNTS = [10_000, 100_000];
const RATE = { work: 'race interleavings', unit: '/s', budget: { sense: 'at least', limit: 5 } } as const;

export function raceLines(rounds: readonly RaceRound[]): Line[] {
  const small = rounds.map(([costs]) => costs);
  const large = rounds.map(([, costs]) => costs);
  const rate = (count: 'interleavings' | 'executions'): Pick<Line, 'cost' | 'figure'> => ({
    cost: spreadOf(small.map((costs) => costs.time / costs[count])),
    figure: spreadOf(small.map((costs) => (1e9 * costs[count]) / costs.time)),
  });
  const growth = (timeOf: (costs: RaceCosts) => number): Pick<Line, 'cost' | 'reference' | 'figure' | 'unit'> => {
    const costOf = (costs: RaceCosts): number => timeOf(costs) / costs.interleavings;
    const ratios = perRound(large.map(costOf), small.map(costOf), (ours, theirs) => ours / theirs);
    return {
      cost: spreadOf(large.map(costOf)),
      reference: spreadOf(small.map(costOf)),
      figure: spreadOf(ratios),
      unit: '×',
    };
  };
  const { interleavings, executions } = small[0] as RaceCosts;
  return [
    { ...RATE, work: `${RATE.work} (${interleavings})`, ...rate('interleavings') },
    { work: `executions of their batches (${executions})`, unit: '/s', ...rate('executions') },
    {
      work: 'an interleaving with 100,000 untouched rows, to 10,000',
      budget: { sense: 'at most', limit: 1.25 },
      ...growth(({ time }) => time),
    },
    { work: 'the same without the start of each batch', ...growth(({ time, starts }) => time - starts) },
  ];
}

export const races: Row = {
  name: 'races',
  measure({ rounds, size, project = inPackage('examples/polls/compose.yaml') }): readonly Line[] {
    if (process.platform !== 'linux' || findBinaries() === undefined)
      return [{ ...RATE, skipped: 'needs Linux and PostgreSQL' }];
    const program = inPackage('dist/bench/workloads/race-batches.js');
    const args = [...NODE_FLAGS, program, project, ...[Math.ceil(rounds * size), ...ROW_COUNTS].map(String)];
    return raceLines(JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as RaceRound[]);
  },
};
