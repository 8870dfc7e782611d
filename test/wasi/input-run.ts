/** Prints the results of giving text to a program that `hasInput`. After its `main` comes its argument for each run. */
import { inOwnTurn } from '../../entries/programs.ts';
import { programActor } from '../../programs/os/machine/actor.ts';
import { settingsFrom } from '../../programs/machines-options.ts';
import { startOf } from '../../programs/node/project/program.ts';
import { defineScenario, holds, run } from '../../sim/index.ts';
import { runtime } from '../../programs/node/launch.ts';

const [main, ...modes] = process.argv.slice(2);
let piped;
let program;
let cluster;
const onStdout = (line) => piped.push([Math.floor(cluster.world.now / 1e5), line]);
const INPUT = { '500ms': 'é \u001b[1m', '600ms': 'x\n', '1500ms': 'y\nz\n' };

const scenario = defineScenario({
  name: 'input',
  question: 'Does the program read its input?',
  duration: '2s',
  recovery: false,
  build({ world }) {
    const addresses = { a: '10.0.0.1' };
    const settings = settingsFrom({}, new Map(), new Map());
    cluster = {
      world,
      programs: { a: program },
      addresses,
      nodes: {},
      settings,
      runtime,
      running: new Map(),
      watcherOf() {},
    };
    const actor = programActor(cluster, 'a');
    const give = (text) => (state) => cluster.running.get('a').step(state, (machine) => machine.input(text));
    const timers = Object.fromEntries(Object.entries(INPUT).map(([at, text]) => [at, give(text)]));
    const start = (state, ctx) => {
      for (const at of Object.keys(INPUT)) ctx.setTimer(at, at);
      actor.start(state, ctx);
    };
    return world.node('a', { actor: { ...actor, start, timers: { ...actor.timers, ...timers } } });
  },
  checks: () => [],
  expect: holds(),
});

const results = [];
for (const mode of modes) {
  piped = [];
  program = { ...startOf({ main, args: [mode] }, 'a', 'test/wasi'), records: [], hasInput: true, onStdout };
  const { output } = await inOwnTurn(() => run(scenario, { seed: '1' }));
  const log = output?.lines.map(({ text }) => text) ?? [];
  results.push({ piped, log, exitCode: cluster.world.named('a').state.exitCode });
}
console.log(JSON.stringify(results));
