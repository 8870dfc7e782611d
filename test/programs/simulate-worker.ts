/** The worker thread of simulate.ts. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parentPort } from 'node:worker_threads';
import { withEvidence } from '../../explain/reruns/passing-run.ts';
import { runExplained } from '../../explain/reruns/service-requests.ts';
import { inOwnTurn, machinesIn } from '../../entries/programs.ts';
import {
  defineScenario,
  exploreOrders,
  holds,
  profileNamed,
  randomOrder,
  run,
  runWithSpans,
  schedule,
  SearchSpace,
} from '../../sim/index.ts';
import { pilotRun } from '../../sim/run/pilot.ts';

function simulate({
  folder,
  programs,
  settings,
  checks = [],
  duration = '5s',
  recovery = false,
  intended,
  generated,
  watch,
  spans,
  explain,
  evidence,
  randomOrders,
  ...options
}) {
  let nodes = [];
  let built;
  const scenario = defineScenario({
    name: 'programs',
    question: 'What do the programs do?',
    duration,
    recovery,
    build({ world }) {
      ({ nodes } = built = world);
      const handles = machinesIn(folder)(world, programs, { defaultChecks: false, ...settings });
      // An experiment lists no checks, but a set-up may take the handles from this call.
      if (options.experiment && typeof checks === 'function') checks(handles);
      return handles;
    },
    checks: (context) => (typeof checks === 'function' ? checks(context) : checks),
    expect: holds(),
    ...(intended && { intended }),
    ...(generated?.limits && { nemesis: { limits: generated.limits } }),
  });
  const space =
    generated &&
    new SearchSpace(scenario, {
      seed: '1',
      profile: profileNamed(generated.profile),
      strategy: generated.strategy ?? 'random',
      freeze: false,
    });
  const pilot = watch && watched(scenario, options);
  const result = (spans ? runWithSpans : explain ? runExplained : run)(scenario, {
    seed: '1',
    ...space?.trial(generated.index),
    ...options,
  });
  return {
    ...(evidence ? withEvidence(result, scenario) : result),
    pilot,
    orders: randomOrders && exploreOrders(scenario, randomOrder({ runs: randomOrders }), { seed: '1' }),
    outcome: generated?.strategy && space.evaluate(generated.index, { needsDigest: true }),
    trail: trailOf(built),
    states: Object.fromEntries(nodes.map(({ id, state }) => [id, state])),
  };
}

/** Returns the steps of a pilot run that injects `faults`, and the digest of its events and machines. */
function watched(scenario, { faults = [], ...options }) {
  const steps = [];
  let world;
  pilotRun(
    scenario,
    { seed: '1', ...options },
    {
      until: Infinity,
      begin(live, started) {
        world = started;
        for (const fault of schedule(faults)) live.add(fault);
      },
      step: ({ at, node, actions }) =>
        steps.push({ at, node: node.id, actions: actions.map(({ verb, name, peer }) => [verb, name, peer?.id]) }),
    },
  );
  return { steps, trail: trailOf(world) };
}

const trailOf = ({ network, queue, nodes }) => [network.sent, queue.pushes, ...nodes.map(({ state }) => state?.digest)];

/** A message cannot carry functions, so `programs` can be `file#name` or `file#name#argument`, whose export returns the programs and checks. The checks can be a function of the machines. */
async function imported({ folder, programs }) {
  if (typeof programs !== 'string') return {};
  const [file, name, argument] = programs.split('#');
  return (await import(pathToFileURL(join(folder, file)).href))[name](argument);
}

parentPort.on('message', (request) => {
  imported(request)
    .then((more) => inOwnTurn(() => simulate({ ...request, ...more })))
    .then(
      (result) => parentPort.postMessage({ result }),
      (error) => parentPort.postMessage({ error: error.stack }),
    );
});
