/** The actor that runs a program on a node. */
import {
  defineModel,
  SIMULATION_GAP,
  START_UP_FAILURE,
  type Actor,
  type Context,
  type ReportsGaps,
  type ReportsStartUp,
  SET_UP_PROBLEMS,
  type ReportsSetUp,
} from '../../../sim/internal.ts';
import { SEGMENT_KINDS, type Segment } from '../network/segment.ts';
import { Incarnation, WAKE, type ProgramWorld } from './incarnation.ts';
import type { ProgramProtocol, ProgramState } from './state.ts';

type Ctx = Context<ProgramState>;

const fresh = (): ProgramState => ({
  exitCode: null,
  output: [],
  ports: [],
  connections: [],
  files: {},
  facts: {},
  digest: 0,
});

export function programActor(
  cluster: ProgramWorld,
  machine: string,
): Actor<ProgramState, ProgramProtocol> & ReportsStartUp & ReportsGaps & ReportsSetUp {
  const hosted = (ctx: Ctx): Incarnation => cluster.running.get(ctx.self.id) as Incarnation;
  const take = (state: ProgramState, segment: Segment, ctx: Ctx): void => {
    const life = hosted(ctx);
    if (segment.data !== undefined) life.refusals.communicated(life.now());
    life.step(state, (own) => own.receive(segment));
  };
  const actor = defineModel<ProgramState, ProgramProtocol>({
    role: 'program',
    init: fresh,
    // The program recovers its own state from its files.
    recover: fresh,
    start(state, ctx) {
      if (!begun.has(cluster.world)) beginRun(cluster);
      if (cluster.running.size === 0) cluster.world.cleanUps.push(() => releaseProcesses(cluster));
      const life = new Incarnation(cluster, ctx);
      cluster.running.set(ctx.self.id, life);
      life.start(state);
    },
    process: {
      signal: (state, name, ctx) => hosted(ctx).signal(state, name),
      start: (state, ctx) => hosted(ctx).start(state),
      resetConnections: (state, isAffected, ctx) => hosted(ctx).resetConnections(state, isAffected),
      closeConnection: (state, isAffected, ctx) => hosted(ctx).closeConnection(state, isAffected),
    },
    on: Object.fromEntries(SEGMENT_KINDS.map((kind) => [kind, take])),
    timers: { [WAKE]: (state, ctx) => hosted(ctx).wake(state) },
    inventory: ({ ports, connections, files }) => ({
      ports: ports.map(String),
      connections: [...connections],
      files: Object.entries(files).map(([name, size]) => `${name} (${size} bytes)`),
      ...cluster.running.get(machine)?.exits.inventory,
    }),
    phase: ({ exitCode, signal }) => (exitCode === null && signal === undefined ? 'program' : 'ended'),
  });
  return {
    ...actor,
    [START_UP_FAILURE]: (node, now) => cluster.running.get(node)?.startUps.failure(now),
    [SIMULATION_GAP]: () => cluster.running.get(machine)?.gap,
    [SET_UP_PROBLEMS]: () => cluster.running.get(machine)?.setUpProblems,
  };
}

function releaseProcesses({ running }: ProgramWorld): void {
  for (const { machine } of running.values()) machine.process?.release?.();
}

const begun = new WeakSet<object>();

/**
 * The machines of the last run stay reachable until the next run ends. V8 discards the optimised code of Node's library
 * whenever it collects garbage and finds no copy that uses it.
 */
const lastRun: ProgramWorld[] = [];

function beginRun(cluster: ProgramWorld): void {
  const { world } = cluster;
  begun.add(world);
  world.cleanUps.push(...cluster.runtime.prepare(), () => void (lastRun[0] = cluster));
}
