/** Runs async nodes in the tests. */
import { always, asyncNodes, defineScenario, holds, inOwnTurn, run } from '../../sim/index.ts';
import { orAborted } from '../../sim/run/aborted-run.ts';
import { SetUpError } from '../../sim/base/errors.ts';

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** The virtual time in whole milliseconds, which a reboot does not reset. */
export const now = () => Date.now() - Date.UTC(2030, 0, 1);

export const scenarioOf = (main, { ids = ['a'], duration = '5s', checks, options, around = () => {} } = {}) =>
  defineScenario({
    name: 'probe',
    question: 'What do the nodes do?',
    duration,
    recovery: false,
    build({ world }) {
      const nodes = asyncNodes(world, 'peer', ids, main, options);
      around(world, nodes);
      return { nodes };
    },
    checks: checks ?? (() => [always('nothing', () => true)]),
    expect: holds(),
  });

/** Returns the result of a run, also if an exception has ended it. */
export const play = (main, { faults = [], seed = '1', record = false, ...setting } = {}) =>
  inOwnTurn(() => orAborted(() => run(scenarioOf(main, setting), { faults, seed, record })));

/** Returns the message of the set-up error that ends a run. */
export const refusalOf = (playing) =>
  playing.then(
    ({ status }) => `the run is ${status}`,
    (error) => (error instanceof SetUpError ? error.message : Promise.reject(error)),
  );

/** Returns the values that the nodes have passed to `note`, the second argument of `main`. */
export async function notesOf(main, setting = {}) {
  const notes = [];
  const result = await play((node) => main(node, (value) => void notes.push(value)), setting);
  if (result.status === 'violated' || result.actorWarnings !== undefined) throw new Error(result.verdicts[0].message);
  return notes;
}
