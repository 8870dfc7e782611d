/**
 * Prints the cost of one request as JSON, for each workload. It runs on the build, because compiling the sources would
 * take longer than the workloads. speed-budget.test.ts starts it with V8's compilers off.
 */
import { readFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { resolve } from 'node:path';
import { GCProfiler, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');

// V8 counts blocks only in code that it loads after this.
const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

const { defineActor, defineScenario, holds, ms, run, s } = await import('orrery');
const { parseDesign, scenarioOf } = await import('orrery/design');
const { inOwnTurn, machinesIn } = await import('orrery/programs');

const DIST = new URL('../../dist/', import.meta.url).href;

const scenarioWith = (build) =>
  defineScenario({
    name: 'costs',
    question: 'What does a request cost?',
    duration: s(60),
    recovery: false,
    build,
    checks: () => [],
    expect: holds(),
  });

/** Runs three tiers at 2,000 requests per second, with an SLO. */
function design(requests) {
  const text = readFileSync('bench/peers/tiers.yaml', 'utf8').replace('62s', `${2_000 + requests / 2}ms`);
  const result = run(scenarioOf(parseDesign(text, 'tiers').design), { seed: 'costs' });
  return { result, served: result.operations.filter(({ outcome }) => outcome === 'ok').length };
}

/** Runs a client that calls a store, which replies at once. */
function actors(requests) {
  let served = 0;
  function* send(ctx, store) {
    for (; served < requests; served++) {
      yield* ctx.call(store, 'put', { value: served }, { timeout: s(1) });
      yield* ctx.sleep(ms(1));
    }
  }
  const scenario = scenarioWith(({ world }) => {
    const on = { put: () => ({}) };
    const store = world.node('store', { actor: defineActor({ role: 'store', init: () => ({}), on }) });
    const start = (_state, ctx) => ctx.spawn(send(ctx, store));
    world.node('client', { actor: defineActor({ role: 'client', init: () => ({}), start }) });
    return {};
  });
  const result = run(scenario, { seed: 'costs' });
  return { result, served };
}

/** Runs two Node programs that share a keep-alive HTTP connection. */
function program(requests) {
  const scenario = scenarioWith(({ world }) =>
    machinesIn(resolve('bench/programs'))(world, {
      server: { main: 'server.js', env: { PORT: '80' } },
      client: { main: 'client.js', env: { SERVER: 'server', REQUESTS: String(requests) } },
    }),
  );
  return { result: run(scenario, { seed: 'costs' }), served: requests };
}

const sum = (values) => values.reduce((total, value) => total + value, 0);

/** Returns how often Orrery's functions, branches and loop bodies have run since the last call. */
async function takeBlocks() {
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const functions = result.filter(({ url }) => url.startsWith(DIST)).flatMap((script) => script.functions);
  return sum(functions.flatMap(({ ranges }) => ranges.map(({ count }) => count)));
}

/** The allocated bytes are the growth of the heap plus all that was collected, if the collector ran. */
function measure(workload, requests) {
  collectGarbage();
  const profiler = new GCProfiler();
  profiler.start();
  const before = getHeapStatistics().used_heap_size;
  const { result, served } = workload(requests);
  const growth = getHeapStatistics().used_heap_size - before;
  const { statistics } = profiler.stop();
  const freed = statistics.map(
    (gc) => gc.beforeGC.heapStatistics.usedHeapSize - gc.afterGC.heapStatistics.usedHeapSize,
  );
  if (!result.expectation.met) throw new Error(`${workload.name} failed: ${JSON.stringify(result.verdicts)}`);
  return { served, events: result.engine.events, bytes: growth + sum(freed) };
}

/** Subtracts a short run from a long one, so that start-up cancels out. A first run loads the code. */
async function costPerRequest(workload, requests) {
  const runs = [];
  for (const size of [requests / 10, requests / 10, requests])
    runs.push({ ...(await inOwnTurn(() => measure(workload, size))), blocks: await takeBlocks() });
  const [, short, long] = runs;
  const cost = (metric) => (long[metric] - short[metric]) / (long.served - short.served);
  return { events: cost('events'), blocks: cost('blocks'), bytes: cost('bytes') };
}

const costs = {
  design: await costPerRequest(design, 2_000),
  actors: await costPerRequest(actors, 4_000),
  program: await costPerRequest(program, 400),
};
process.stdout.write(JSON.stringify(costs));
