/** Builds the scenario of a Maelstrom test. */
import {
  ConfigError,
  defineScenario,
  holds,
  RandomStream,
  type NodeRef,
  type Scenario,
  type World,
} from '../../sim/internal.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import type { ProgramProtocol, ProgramState } from '../os/machine/state.ts';
import { startOf } from '../node/project/program.ts';
import type { Program } from '../os/base/program.ts';
import { checksOf } from './checks.ts';
import { Clients, OTHER_PHASES } from './clients.ts';
import { metricsOf, type Test } from './metrics.ts';
import { faultsOf, limitsOf, profilesOf } from './nemesis.ts';
import { CLIENTS, MaelstromNetwork } from './network.ts';
import { TestedNode } from './node.ts';
import type { MaelstromOptions } from './options.ts';
import { planOf, START, type Plan } from './plan.ts';
import { serviceActor } from './service-actor.ts';
import { SERVICES } from './services/index.ts';
import { runtime } from '../node/launch.ts';

const EPOCH = Date.UTC(2030, 0) * 1_000;

/** Returns a `maelstrom` function that resolves `bin` against `folder`. */
export const maelstromIn =
  (folder: string) =>
  (options: MaelstromOptions): Scenario => {
    const plan = planOf(options);
    let program: Program | undefined;
    return defineScenario({
      name: options.name ?? `maelstrom-${options.workload}`,
      question: `Does the node pass Maelstrom's ${options.workload} workload?`,
      tags: ['maelstrom'],
      needs: { search: 'workload', report: 'maelstrom', optionalNodes: Object.keys(SERVICES) },
      duration: START + plan.timeLimit + OTHER_PHASES,
      build({ world }) {
        (world as World).guards.releaseHost();
        program ??= programOf(options, folder);
        return { test: place(world as World, plan, program), random: world.random('nemesis') };
      },
      ...(options.seed === undefined ? {} : { seed: options.seed }),
      faults: options.faults ?? (({ random }) => faultsOf(plan, new RandomStream(random.seed, random.name))),
      checks: ({ test }) => checksOf(test),
      expect: holds(),
      recovery: false,
      nemesis: { profiles: profilesOf(plan), limits: ({ duration }) => limitsOf(plan, duration) },
    });
  };

/**
 * Creates a scenario that tests a Maelstrom node: `maelstrom({ workload: 'echo', bin: 'echo.js', nodeCount: 1 })`. The path
 * is relative to the scenario file if the command line loaded it, and otherwise to the working directory.
 * @throws ConfigError if an option is invalid.
 */
export const maelstrom = (options: MaelstromOptions): Scenario => maelstromIn(process.cwd())(options);

function programOf({ bin, args = [] }: MaelstromOptions, folder: string): Program {
  try {
    return { ...startOf({ main: bin, args }, 'maelstrom', folder), records: [], hasInput: true };
  } catch (error) {
    if (!(error instanceof ConfigError) || error.field !== 'maelstrom.main') throw error;
    throw new ConfigError('maelstrom.bin', String(bin), error.expected);
  }
}

function place(world: World, plan: Plan, program: Program): Test {
  const network = new MaelstromNetwork(world, plan);
  const clients = new Clients(world, plan, network);
  const test: Test = { plan, network, clients };
  world.node(CLIENTS, { actor: clients.actor((operations) => metricsOf(test, operations)) });
  const byNode = <T>(valueOf: (id: string, i: number) => T): Record<string, T> =>
    Object.fromEntries(plan.nodes.map((id, i) => [id, valueOf(id, i)]));
  const isAbandoned = (): boolean => network.abort !== undefined;
  const cluster: ProgramWorld = {
    world,
    programs: byNode((id): Program => ({ ...program, onStdout: (line) => nodes[id]?.printed(line), isAbandoned })),
    addresses: byNode((_, i) => `10.0.0.${i + 1}`),
    nodes: byNode((id): NodeRef<ProgramProtocol> => world.ref(id)),
    settings: { epoch: EPOCH, names: new Map(), idleTimeouts: new Map() },
    runtime,
    running: new Map(),
    watcherOf: () => undefined,
  };
  const nodes = byNode((id) => new TestedNode(id, cluster, network));
  for (const [id, node] of Object.entries(nodes)) {
    world.node<ProgramState, ProgramProtocol>(id, { actor: node.actor(), bootTime: '1ms' });
    world.named(id).watched = true;
  }
  world.observers.push({
    handled({ id, state, isStopping }) {
      const { exitCode = null } = (state ?? {}) as Partial<ProgramState>;
      if (exitCode !== null && !isStopping) nodes[id]?.exited(state as ProgramState);
    },
  });
  for (const [id, create] of Object.entries(SERVICES))
    world.node(id, { actor: serviceActor(network, create, world.random(id)) });
  return test;
}
