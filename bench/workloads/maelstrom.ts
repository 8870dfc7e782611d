/**
 * Measures how much faster than real time the fixed nodes of examples/broadcast run, in the tests of two Gossip Glomers
 * challenges. A round is a complete run with a new seed, including the start of the nodes and the checks.
 */
import { spawnSync } from 'node:child_process';
import { inPackage } from '../../harness/host/package-paths.ts';
import type { MaelstromOptions } from '../../programs/maelstrom/options.ts';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { run } from '../../sim/index.ts';
import type { Line, Row } from '../base/row.ts';
import { spreadOf } from '../base/statistics.ts';

const CHALLENGES = {
  '3c': { nodeCount: 5, timeLimit: 20, rate: 10, nemesis: ['partition'] },
  '3d': { nodeCount: 25, timeLimit: 20, rate: 100, latency: 100 },
} as const;

/** Returns the virtual seconds per processor second of each round. The first run, which builds the node, is left out. */
async function speedsOf(options: MaelstromOptions, rounds: number): Promise<number[]> {
  // Loaded here, so that it adds nothing to the memory of other rows.
  const { inOwnTurn, maelstromIn } = await import('../../entries/programs.ts');
  const scenario = maelstromIn(inPackage('examples/broadcast'))(options);
  const speeds: number[] = [];
  for (let round = 0; round <= rounds; round++) {
    const before = process.cpuUsage();
    const { status, engine } = await inOwnTurn(() => run(scenario, { seed: String(round) }));
    const { user, system } = process.cpuUsage(before);
    if (status !== 'held') throw new Error(`${String(options.bin)} is ${status} with seed ${round}`);
    speeds.push(engine.reached / (user + system));
  }
  return speeds.slice(1);
}

const hasGo = (): boolean => spawnSync('go', ['version']).status === 0;

const rowOf = (language: 'Go' | 'JavaScript', name: string, bin: string): Row => ({
  name,
  group: 'maelstrom',
  flags: NODE_FLAGS,
  async measure({ rounds }): Promise<readonly Line[]> {
    const lines: Line[] = [];
    for (const [challenge, options] of Object.entries(CHALLENGES)) {
      const line: Line = {
        work: `broadcast in ${language}, ${options.nodeCount} nodes (challenge ${challenge}), per processor second`,
        unit: '× real time',
        ...(language === 'Go' && challenge === '3c' && { budget: { sense: 'at least', limit: 20 } }),
      };
      if (language === 'Go' && !hasGo()) lines.push({ ...line, skipped: 'Go is not installed' });
      else
        lines.push({ ...line, figure: spreadOf(await speedsOf({ workload: 'broadcast', bin, ...options }, rounds)) });
    }
    return lines;
  },
});

export const maelstromNodes: readonly Row[] = [
  rowOf('Go', 'maelstrom-go', 'go/fixed'),
  rowOf('JavaScript', 'maelstrom-js', 'js/fixed.js'),
];
