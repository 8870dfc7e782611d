/** Runs Maelstrom tests in a worker thread that has Node's internals. */
import { parentPort } from 'node:worker_threads';
import { inOwnTurn, maelstromIn } from '../../entries/programs.ts';
import { exploreOrders, minimise, pct, profileNamed, run, SearchSpace } from '../../sim/index.ts';

const scenarioOf = ({ mode, ...options }) =>
  maelstromIn('test/maelstrom')({ bin: 'cluster-node.js', args: mode === undefined ? [] : [mode], ...options });

const ACTIONS = {
  run: (scenario, options) => run(scenario, { seed: '1', ...options }),
  /** Returns the faults of the first schedules under each profile of the scenario. */
  schedules: (scenario, { count }) =>
    scenario.nemesis.profiles.flatMap((name) => {
      const space = new SearchSpace(scenario, { seed: '1', profile: profileNamed(name) });
      return Array.from({ length: count }, (_, index) => space.trial(index).faults);
    }),
  orders: (scenario, { runs, ...options }) =>
    exploreOrders(scenario, pct({ runs }), { seed: '1', minimiseRuns: 0, ...options }),
  shrink: (scenario, { faults, property }) => minimise(scenario, { seed: '1', params: {}, faults }, { property }),
};

parentPort.on('message', ({ action, test, options }) =>
  inOwnTurn(() => ACTIONS[action](scenarioOf(test), options)).then(
    (result) => parentPort.postMessage({ result }),
    (error) => parentPort.postMessage({ error: error.stack }),
  ),
);
