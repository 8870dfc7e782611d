/** The worker thread of simulate.ts. */
import { parentPort } from 'node:worker_threads';
import { inOwnTurn, machinesIn } from '../../programs/index.ts';
import { defineScenario, holds, run } from '../../sim/index.ts';

function simulate({ folder, programs, settings, duration = '5s', ...options }) {
  let nodes = [];
  const scenario = defineScenario({
    name: 'programs',
    question: 'What do the programs do?',
    duration,
    recovery: false,
    build({ world }) {
      ({ nodes } = world);
      return machinesIn(folder)(world, programs, settings);
    },
    checks: () => [],
    expect: holds(),
  });
  const result = run(scenario, { seed: '1', ...options });
  return { ...result, states: Object.fromEntries(nodes.map(({ id, state }) => [id, state])) };
}

parentPort.on('message', (request) => {
  inOwnTurn(() => simulate(request)).then(
    (result) => parentPort.postMessage({ result }),
    (error) => parentPort.postMessage({ error: error.stack }),
  );
});
