/** Runs node.cjs with each `[store, workload]` in the argument, and prints the checks that did not hold. It needs Node's internals. */
import { fileURLToPath } from 'node:url';
import { inOwnTurn, maelstrom } from '../../../../entries/programs.ts';
import { run } from '../../../../sim/index.ts';

const bin = fileURLToPath(new URL('node.cjs', import.meta.url));
const results = [];
for (const args of JSON.parse(process.argv[2])) {
  const options = { workload: args[1], bin, args, nodeCount: 2, concurrency: 4, rate: 50, timeLimit: 2, latency: 2 };
  const { verdicts } = await inOwnTurn(() => run(maelstrom(options), { seed: '1' }));
  results.push(verdicts.filter(({ status }) => status !== 'held'));
}
console.log(JSON.stringify(results));
