/**
 * Measures the CPU time of resetting PostgreSQL, and of a schedule of examples/double-charge, which starts PGlite in each
 * run. workloads/postgres.ts starts it with the Node flags that programs need, and the argument `rounds`. It prints the
 * nanoseconds of each round.
 */
import { inPackage } from '../../harness/host/package-paths.ts';
import { httpCalls, inOwnTurn, machinesIn, postgres } from '../../entries/programs.ts';
import { defineScenario, holds, run, s, type Scenario } from '../../sim/index.ts';
import { cpuTimeOfTree } from '../base/process-tree.ts';

export interface ResetCosts {
  readonly reset: readonly number[];
  readonly example: readonly number[];
}

/** A reset takes only a few ticks of 10 ms. */
const RESETS_PER_ROUND = 5;

const machines = machinesIn(inPackage('examples/double-charge'));
const common = { question: 'What does it cost?', duration: s(15), recovery: false, expect: holds() } as const;

const example = defineScenario({
  ...common,
  name: 'double-charge',
  build: ({ world }) =>
    machines(world, {
      bank: { main: 'bank.js', env: { IDEMPOTENT: 'no' } },
      shop: { main: 'shop.js', records: [httpCalls()] },
    }),
  checks: () => [],
});

/** The query makes the next run reset the server. Its own cost is included. */
const reset = defineScenario({
  ...common,
  name: 'reset',
  build: ({ world }) => machines(world, { db: postgres({ engine: 'server' }) }),
  checks: ({ db }) => [db.noRows('it responds', 'select where false')],
});

async function costOf(scenario: Scenario, runs: number): Promise<number> {
  const before = cpuTimeOfTree();
  for (let i = 0; i < runs; i++) await inOwnTurn(() => run(scenario, { seed: String(i) }));
  return (cpuTimeOfTree() - before) / runs;
}

await costOf(reset, 2);
await costOf(example, 1);
const costs: { reset: number[]; example: number[] } = { reset: [], example: [] };
for (let round = 0; round < Number(process.argv[2]); round++) {
  costs.reset.push(await costOf(reset, RESETS_PER_ROUND));
  costs.example.push(await costOf(example, 1));
}
process.stdout.write(JSON.stringify(costs satisfies ResetCosts));
process.exit();
