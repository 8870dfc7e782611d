/** Puts the load generators of a `machines()` call on their machines, and measures the servers that they drive. */
import type { Actor, Context, World } from '../../../sim/internal.ts';
import type { ProgramProtocol, ProgramState } from '../../os/machine/state.ts';
import type { Program } from '../../os/base/program.ts';
import type { Thread } from '../../node/runtime/thread.ts';
import { Generator, type Progress } from './generator.ts';
import type { LoadDriver, LoadGenerator } from './options.ts';
import { APP } from '../../os/base/system.ts';
import { Mounts } from '../../os/base/mounts.ts';

type ProgramActor = Actor<ProgramState, ProgramProtocol>;

/** What runs on one machine. */
export interface Placement {
  readonly program: Program;
  /** Adapts the actor that runs programs to this machine. */
  readonly adapt: (actor: ProgramActor) => ProgramActor;
}

export const isLoadGenerator = (given: unknown): given is LoadGenerator =>
  typeof (given as Partial<LoadGenerator> | undefined)?.prepare === 'function';

/** Returns an actor that passes the context of each boot to `booted`. */
export const withContext = (actor: ProgramActor, booted: (ctx: Context<ProgramState>) => void): ProgramActor => ({
  ...actor,
  start(state, ctx) {
    booted(ctx);
    actor.start?.(state, ctx);
  },
});

/** Returns a program that consists of the simulator's own code. */
export const builtInProgram = (folder: string, name: string, builtIn: (thread: Thread) => void): Program => ({
  main: `${APP}/${name}`,
  args: [],
  execArgv: [],
  env: {},
  files: {},
  alias: {},
  records: [],
  cwd: APP,
  root: APP,
  mounts: new Mounts(folder),
  seenFrom: folder,
  builtIn,
});

export function placeGenerator(options: LoadGenerator, folder: string, world: World, machine: string): Placement {
  const prepared = options.prepare(folder);
  const progress: Progress = { sent: 0, gaps: 0, backlog: [] };
  const driver: LoadDriver =
    'driver' in prepared
      ? prepared.driver(world, machine)
      : {
          reports: {},
          start(thread, own) {
            // Other requests would disturb an experiment.
            if (world.experiment !== undefined) return thread.loop.hold(progress, true);
            new Generator(options, thread, own, prepared(thread), progress).start();
          },
        };
  let ctx: Context<unknown>;
  return {
    program: builtInProgram(folder, 'load-generator', (thread) => driver.start(thread, ctx)),
    adapt: (actor) => ({
      ...withContext(actor, (own) => (ctx = own as Context<unknown>)),
      ...driver.reports,
      role: 'client',
      ...(options.workload.kind === 'open' ? { waiting: () => progress.backlog } : {}),
    }),
  };
}

/** Makes a program count its responses as the servers of designs do, so that reports show it as a component. */
export function placeServer(program: Program): Placement {
  let ctx: Context<ProgramState>;
  return {
    program: { ...program, onResponse: (isError) => ctx.count(isError ? 'failed' : 'served') },
    adapt: (actor) => withContext(actor, (own) => (ctx = own)),
  };
}
