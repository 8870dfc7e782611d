/** Compares the CPU time of resetting PostgreSQL with that of a schedule that starts PGlite on a machine. */
import { execFileSync } from 'node:child_process';
import { inPackage } from '../../harness/host/package-paths.ts';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { findBinaries } from '../../services/postgres/cluster/binaries.ts';
import type { Line, Row } from '../base/row.ts';
import { perRound, spreadOf } from '../base/statistics.ts';
import type { ResetCosts } from './postgres-reset.ts';

const MAX_ROUNDS = 3;

export const postgres: Row = {
  name: 'postgres',
  measure({ rounds }): readonly Line[] {
    const line = {
      work: 'reset of PostgreSQL, to a schedule of examples/double-charge',
      unit: '×',
      budget: { sense: 'at most', limit: 0.1 },
    } as const;
    if (process.platform !== 'linux' || findBinaries() === undefined)
      return [{ ...line, skipped: 'needs Linux and PostgreSQL' }];
    const args = [
      ...NODE_FLAGS,
      inPackage('dist/bench/workloads/postgres-reset.js'),
      String(Math.min(rounds, MAX_ROUNDS)),
    ];
    const { reset, example } = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as ResetCosts;
    const figure = spreadOf(perRound(reset, example, (ours, theirs) => ours / theirs));
    return [{ ...line, cost: spreadOf(reset), reference: spreadOf(example), figure }];
  },
};
