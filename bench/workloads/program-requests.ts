/**
 * Measures the CPU time of HTTP requests between the same client and server, alternately simulated and over loopback.
 * workloads/programs.ts starts it with the Node flags that programs need, and the arguments `rounds` and `requests`. It
 * prints the nanoseconds per request for each round.
 */
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pathToFileURL } from 'node:url';
import { inPackage } from '../../harness/host/package-paths.ts';
import { inOwnTurn, machinesIn } from '../../entries/programs.ts';
import { defineScenario, holds, run, s } from '../../sim/index.ts';

export interface RequestCosts {
  readonly simulated: readonly number[];
  readonly real: readonly number[];
}

const [rounds = 0, requests = 0] = process.argv.slice(2).map(Number);
const FOLDER = inPackage('bench/programs');

const load = <T>(name: string): Promise<T> => import(pathToFileURL(`${FOLDER}/${name}.js`).href) as Promise<T>;
const { ask } = await load<{ ask: (host: string, port: number, requests: number) => Promise<void> }>('client');
const { server } = await load<{ server: Server }>('server');

const scenario = defineScenario({
  name: 'requests',
  question: 'What does a simulated request cost?',
  duration: s(60),
  recovery: false,
  build: ({ world }) =>
    machinesIn(FOLDER)(world, {
      server: { main: 'server.js', env: { PORT: '80' } },
      client: { main: 'client.js', env: { SERVER: 'server', REQUESTS: String(requests) } },
    }),
  checks: () => [],
  expect: holds(),
});

/** Returns the nanoseconds per request. */
async function costOf(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return ((user + system) * 1_000) / requests;
}

await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', () => listening()));
const { port } = server.address() as AddressInfo;
const costs: { simulated: number[]; real: number[] } = { simulated: [], real: [] };
for (let round = 0; round < rounds; round++) {
  const simulated = await costOf(() => inOwnTurn(() => run(scenario, { seed: String(round) })));
  const real = await costOf(() => ask('127.0.0.1', port, requests));
  costs.simulated.push(simulated);
  costs.real.push(real);
}
process.stdout.write(JSON.stringify(costs satisfies RequestCosts));
process.exit();
