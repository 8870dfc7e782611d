/**
 * Compares the CPU time of HTTP requests between two simulated machines with the same requests over loopback. Each run
 * evaluates Node's library again, and V8 recompiles it until the code fits every copy. Only the first runs of a process
 * pay for that.
 */
import { execFileSync } from 'node:child_process';
import { inPackage } from '../../harness/host/package-paths.ts';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import type { RequestCosts } from './program-requests.ts';
import type { Line, Row } from '../base/row.ts';
import { perRound, spreadOf } from '../base/statistics.ts';

const REQUESTS = 1_000;
/** The warm-up rounds after which real and simulated requests stop getting faster. */
const REAL_WARM_UP = 2;
const WARM_UP = 20;

function lineOf(costs: RequestCosts, from: number, rounds: number): Line {
  const simulated = costs.simulated.slice(from, from + rounds);
  const real = costs.real.slice(from, from + rounds);
  return {
    work: `HTTP request between simulated machines, runs ${from + 1} to ${from + rounds}, to a real one`,
    cost: spreadOf(simulated),
    reference: spreadOf(real),
    figure: spreadOf(perRound(simulated, real, (ours, theirs) => ours / theirs)),
    unit: '×',
    budget: { sense: 'at most', limit: 1.25 },
  };
}

export const programs: Row = {
  name: 'programs',
  measure({ rounds, size }): readonly Line[] {
    const all = WARM_UP + 4 * rounds;
    const args = [
      ...NODE_FLAGS,
      inPackage('dist/bench/workloads/program-requests.js'),
      String(all),
      String(Math.round(REQUESTS * size)),
    ];
    const costs = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as RequestCosts;
    return [lineOf(costs, 0, all), lineOf(costs, REAL_WARM_UP, rounds), lineOf(costs, WARM_UP, all - WARM_UP)];
  },
};
